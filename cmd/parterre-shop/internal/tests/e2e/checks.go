package e2e

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/internal/testing/poll"
)

// Francs writes an amount as English pages do.
func Francs(amount string) string { return "CHF\u00a0" + amount }

// SealedValues returns all sealed values in plain text, and checks which key has sealed them.
func SealedValues(t *testing.T, db *store.Store, key byte) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, c := range store.SealedColumns {
		query := fmt.Sprintf(`select %s, %s from %s where length(%[2]s) > 0`, c.Row, c.Column, c.Table)
		for scan := range db.Rows(t.Context(), query) {
			var row string
			var sealed []byte
			Succeeds(t, scan(&row, &sealed))

			text, err := db.Unseal(sealed, c.As, row)
			if err != nil {
				t.Fatalf("%s.%s of %s: %v", c.Table, c.Column, row, err)
			}
			all[c.Table+"."+c.Column+" "+row] = text
			if sealed[0]+1 != key {
				t.Errorf("%s.%s of %s has key %d", c.Table, c.Column, row, sealed[0]+1)
			}
		}
	}
	return all
}

// Succeeds ends the test if there is an error.
func Succeeds(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// HasAll checks that a text has all wanted parts, and none of those that begin with "!".
func HasAll(t *testing.T, what, text string, wanted ...string) {
	t.Helper()
	text = strings.ReplaceAll(text, "\u00a0", " ")
	for _, want := range wanted {
		if want, isWrong := strings.CutPrefix(want, "!"); strings.Contains(text, want) == isWrong {
			t.Errorf("%q is in %s: %v\n%s", want, what, isWrong, text)
		}
	}
}

// WordsOfPDF returns the glyphs of a PDF file as each of its fonts reads them.
func WordsOfPDF(t *testing.T, file []byte) string {
	t.Helper()
	var all strings.Builder
	for _, stream := range regexp.MustCompile(`(?s)stream\r?\n.*?endstream`).FindAll(file, -1) {
		if packed, err := zlib.NewReader(bytes.NewReader(stream[bytes.IndexByte(stream, '\n')+1:])); err == nil {
			_, err = io.Copy(&all, packed)
			Succeeds(t, err)
		}
	}
	var text []rune
	for font := range strings.SplitSeq(all.String(), "endcmap") {
		letters := map[string]rune{}
		for _, m := range regexp.MustCompile(`<(\w\w)> ?<(\w{4})>`).FindAllStringSubmatch(font, -1) {
			letter, _ := strconv.ParseInt(m[2], 16, 32)
			letters[strings.ToLower(m[1])] = rune(letter)
		}
		for _, m := range regexp.MustCompile(`Tm <(\w+)> Tj`).FindAllStringSubmatch(all.String(), -1) {
			for at := 0; at < len(m[1]); at += 2 {
				text = append(text, cmp.Or(letters[m[1][at:at+2]], '?'))
			}
		}
	}
	return string(text)
}

// Unbroken returns a text with the space that pages have in their amounts.
func Unbroken(text string) string { return strings.ReplaceAll(text, "CHF ", "CHF\u00a0") }

// NumberOf returns the number that a query selects.
func NumberOf(t *testing.T, db *store.Store, query string, args ...any) (number int64) {
	t.Helper()
	if err := db.QueryRow(query, args...).Scan(&number); err != nil {
		t.Fatal(err)
	}
	return number
}

// Becomes waits until a query's only value is as wanted.
func (h *House) Becomes(t *testing.T, want int64, query string, args ...any) {
	t.Helper()
	poll.Until(t, func() error {
		var got int64
		err := h.DB.QueryRow(query, args...).Scan(&got)
		return poll.Expect(err == nil && got == want, "%s %v: %d, not %d: %v", query, args, got, want, err)
	})
}
