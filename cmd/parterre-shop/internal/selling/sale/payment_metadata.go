package sale

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// This file writes and reads the metadata that the provider keeps with a payment. The metadata names the purchase's
// lines and holds. So if the database is restored from a backup that lacks the purchase, its row can be written again
// from the payment. A part is one hold at one event. A line has one part, or one for each event of a subscription.

// maxMetadataBytes bounds the size of the metadata. Stripe allows 50 values of 500 characters. Some of that room is
// lost, since a long text is divided among values only between words.
const maxMetadataBytes = 15_000

// lineMetadata is what the provider keeps of a line besides its parts.
type lineMetadata struct {
	Others  int    `json:"n,omitempty"` // how many parts follow the line's first part
	Group   string `json:"g,omitempty"` // the ID of the one hold that covers all events of a subscription
	IsExtra bool   `json:"x,omitempty"`
	NoFee   bool   `json:"f,omitempty"`

	// Evenings has the prices of the line's places that were exchanged for a subscription's tickets, and keep the
	// prices of those.
	Evenings []int64 `json:"e,omitempty"`
}

// paymentMetadata returns what the provider keeps with the payment. The first part is in Event and Hold. All further
// parts are in Extras, as "event hold event hold". Lines has one JSON object for each line, with spaces between them.
func (p *Purchase) paymentMetadata(shop string) pay.About {
	var parts, lines []string
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			parts = append(parts, part.Event, part.Hold)
		}
		metadata := lineMetadata{
			Others: len(l.Season.Others), Group: l.Season.Hold, IsExtra: l.IsExtra, NoFee: l.NoFee,
			Evenings: l.eveningPrices(),
		}
		word, _ := json.Marshal(metadata) // it cannot fail, and its result has no spaces
		lines = append(lines, string(word))
	}

	return pay.About{
		Shop: shop, Purchase: p.ID, Event: parts[0], Hold: parts[1], Extras: strings.Join(parts[2:], " "),
		Lines: strings.Join(lines, " "), Gifts: p.writeGiftShares(), Entry: p.Request.Entry,
	}
}

// readParts parses a text of the form "event hold event hold".
func readParts(text string) (parts []Part) {
	for part := range slices.Chunk(strings.Fields(text), 2) {
		// The hold is not read as part[1], which the last pair lacks if the text is damaged.
		parts = append(parts, Part{Event: part[0], Hold: part[len(part)-1]})
	}
	return parts
}

// readLineMetadata parses a text of JSON objects with spaces between them.
func readLineMetadata(text string) (lines []lineMetadata) {
	for word := range strings.FieldsSeq(text) {
		var metadata lineMetadata
		_ = json.Unmarshal([]byte(word), &metadata) // if staff have edited it badly, the line has one part
		lines = append(lines, metadata)
	}
	return lines
}

// linesOf returns the lines that paymentMetadata wrote. Release 0.3.0 described one line, and all further parts were
// extras.
func linesOf(a *pay.About) (lines []*Line) {
	// Only release 0.3.0 wrote a.Season: the hold of the group, and then the subscription's other parts.
	group, others, _ := strings.Cut(a.Season, " ")
	first := Part{Event: a.Event, Hold: a.Hold}
	parts := slices.Concat([]Part{first}, readParts(others), readParts(a.Extras))

	described := readLineMetadata(a.Lines)
	if len(described) == 0 { // the one line of release 0.3.0
		described = []lineMetadata{{Others: len(readParts(others)), Group: group}}
	}

	// Each pass makes one line, and takes that line's parts off the front of the list.
	for len(parts) > 0 {
		metadata := lineMetadata{IsExtra: true} // for a part that nothing describes
		if i := len(lines); i < len(described) {
			metadata = described[i]
		}

		// The line takes its first part and its others. The bounds guard against a count that was edited.
		end := min(1+max(metadata.Others, 0), len(parts))
		lines = append(lines, &Line{
			ID: strconv.Itoa(len(lines)), Event: parts[0].Event, Hold: parts[0].Hold, IsExtra: metadata.IsExtra,
			NoFee: metadata.NoFee, Season: Season{Hold: metadata.Group, Others: parts[1:end]},
			Evenings: eveningsAt(metadata.Evenings),
		})
		parts = parts[end:]
	}
	return lines
}
