package seatmap

import (
	"encoding/binary"
	"strconv"
)

// This file packs the texts of a remembered refusal into one string: field, reason and labels, each with its length
// first. Without a field or a reason, the labels A1 and A2 give 0, 0, 2, "A1", 2, "A2". After a total mismatch, the
// total replaces the field.

// appendRefusal appends the packed texts of a refusal to b.
func appendRefusal(b []byte, code Code, ans *Answer) []byte {
	field := ans.Field
	if code == CodeTotalMismatch {
		field = strconv.FormatInt(ans.Total, 10)
	}

	b = appendText(appendText(b, field), ans.Reason)
	for _, label := range ans.Labels {
		b = appendText(b, label)
	}
	return b
}

// readRefusal puts a refusal's texts back into an answer.
func readRefusal(packed string, code Code, ans *Answer) {
	ans.Field, packed = cutText(packed)
	if code == CodeTotalMismatch {
		ans.Total, _ = strconv.ParseInt(ans.Field, 10, 64)
		ans.Field = ""
	}

	ans.Reason, packed = cutText(packed)
	var label string
	for packed != "" {
		label, packed = cutText(packed)
		ans.Labels = append(ans.Labels, label)
	}
}

// cutText splits the first text off packed, in which each text follows its length. If packed is damaged, which only a
// damaged snapshot causes, it returns the bytes that are there.
func cutText(packed string) (first, rest string) {
	var head [binary.MaxVarintLen32]byte // Uvarint needs bytes, not a string
	copied := copy(head[:], packed)
	length, width := binary.Uvarint(head[:copied])
	if width <= 0 || length > uint64(len(packed)-width) {
		return packed, ""
	}
	return packed[width : width+int(length)], packed[width+int(length):]
}
