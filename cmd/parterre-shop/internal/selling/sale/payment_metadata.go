package sale

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// The provider keeps a purchase's holds with its payment, so that a row that a backup lacks can be written again.

// maxMetadataBytes bounds those texts. Stripe has 50 values of 500 characters, and no word is cut.
const maxMetadataBytes = 15_000

// lineMetadata is what the provider keeps of a line besides its parts.
type lineMetadata struct {
	Others  int    `json:"n,omitempty"` // parts after the first
	Group   string `json:"g,omitempty"` // the hold of a group
	IsExtra bool   `json:"x,omitempty"`
	NoFee   bool   `json:"f,omitempty"`

	Evenings []int64 `json:"e,omitempty"` // the prices that its tickets have from a subscription
}

// paymentMetadata returns what the provider keeps with the payment. Parts are written as "event hold", one after the
// other.
func (p *Purchase) paymentMetadata(shop string) pay.About {
	var parts, lines []string
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			parts = append(parts, part.Event, part.Hold)
		}
		metadata := lineMetadata{len(l.Season.Others), l.Season.Hold, l.IsExtra, l.NoFee, l.eveningPrices()}
		word, _ := json.Marshal(metadata) // it has no spaces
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
		parts = append(parts, Part{part[0], part[len(part)-1]})
	}
	return parts
}

// linesOf returns the lines that paymentMetadata wrote. Release 0.3.0 described one line, and all further parts were
// extras.
func linesOf(a *pay.About) (lines []*Line) {
	group, others, _ := strings.Cut(a.Season, " ")
	parts := slices.Concat([]Part{{a.Event, a.Hold}}, readParts(others), readParts(a.Extras))

	for words := strings.Fields(a.Lines); len(parts) > 0; {
		metadata := lineMetadata{IsExtra: true}
		if i := len(lines); i < len(words) {
			metadata = lineMetadata{}
			_ = json.Unmarshal([]byte(words[i]), &metadata) // a word that staff have spoilt leaves a line of one part
		} else if i == 0 {
			metadata = lineMetadata{Others: len(readParts(others)), Group: group}
		}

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
