package bankimport

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

// sighting is a row of sightings: how one file has written a transfer.
type sighting struct {
	marks
	said
}

// marks tell of nobody, and are kept for ever. Texts are keyed hashes.
type marks struct {
	Print    string    `json:"print"` // of the whole row
	Format   string    `json:"format"`
	Account  string    `json:"account,omitempty"`
	Days     [2]int64  `json:"days"` // of the booking and of the value, since 1970
	Size     int64     `json:"size"` // the amount in thousandths; below 0 = a debit
	Currency string    `json:"currency,omitempty"`
	For      []string  `json:"for,omitempty"` // the purchases that its references name
	Names    []string  `json:"names,omitempty"`
	Batch    string    `json:"batch,omitempty"`
	IsSum    bool      `json:"sum,omitempty"`
	Ends     [2]string `json:"ends,omitzero"`   // the balances before and after its statement, if they differ
	Cells    string    `json:"cells,omitempty"` // of a row of CSV that names a purchase
}

// said has the words of the payer, and those of payer and text, each as a short keyed hash.
type said struct {
	Payer []uint16 `json:"payer,omitempty"`
	Words []uint16 `json:"words,omitempty"`
}

const dayMillis = 24 * 60 * 60 * 1000

func dayOf(at time.Time) int64 { return at.UnixMilli() / dayMillis }

// hash returns a keyed hash of a text; "" has none.
func (im Import) hash(text string) string {
	if text == "" {
		return ""
	}
	const hashBytes = 12
	return hex.EncodeToString(im.Sale.Store.HashAddress(text)[:hashBytes])
}

func (im Import) sight(r *bankfile.Row, account string, purchases []string) *sighting {
	s := &sighting{marks: marks{
		Format: r.Format, Account: im.hash(account), Days: [2]int64{dayOf(r.Day), dayOf(r.Day)}, Size: r.Amount,
		Currency: r.Currency, For: purchases, Batch: im.hash(r.Batch), IsSum: r.IsSum,
	}}
	if !r.ValueDay.IsZero() {
		s.Days[1] = dayOf(r.ValueDay)
	}
	for range 3 - i18n.Decimals(r.Currency) {
		s.Size *= 10
	}
	if r.IsDebit {
		s.Size = -s.Size
	}
	if r.Ends[0] != r.Ends[1] {
		s.Ends = [2]string{im.hash(fmt.Sprint("balance ", r.Ends[0])), im.hash(fmt.Sprint("balance ", r.Ends[1]))}
	}
	if r.Cells != nil && len(purchases) > 0 {
		s.Cells = im.hash(fmt.Sprintf("cells %q", r.Cells))
	}
	for _, name := range r.Names {
		s.Names = append(s.Names, im.hash(name))
	}
	texts := strings.Join([]string{r.Format, r.Account, r.Currency, r.Batch, r.Payer, r.Reference, r.Text}, "\n")
	s.Print = im.hash(fmt.Sprintf("row %d %d %q %s", s.Days[0], s.Size, r.Names[:min(1, len(r.Names))],
		norm.NFC.String(texts)))
	s.Payer = im.addWords(nil, r.Payer)
	s.Words = im.addWords(slices.Clone(s.Payer), r.Text)
	return s
}

// banksWords are written by banks, and tell no payments apart.
var banksWords = strings.Fields(`gutschrift uberweisung zahlung zahlungseingang eingang einzahlung vergutung
	auftraggeber absender mitteilung mitteilungen referenz verwendungszweck von credit transfer payment reference from
	virement paiement versement sepa svwz eref scor notprovided`)

// addWords adds the words of a text to a set. Müller, Mueller and Muller are one word.
func (im Import) addWords(set []uint16, text string) []uint16 {
	const minWordBytes, maxWords = 3, 64
	for _, spellings := range nameindex.Spellings(fmt.Sprintf("%.2000s", text)) {
		word := withoutUmlauts.Replace(spellings[0])
		if len(word) < minWordBytes || len(set) == maxWords || slices.Contains(banksWords, word) {
			continue
		}
		if hash := binary.BigEndian.Uint16(im.Sale.Store.HashName("payer " + word)); !slices.Contains(set, hash) {
			set = append(set, hash)
		}
	}
	return set
}

var withoutUmlauts = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u")

// shared returns how many values of one set another has.
func shared[T comparable](some, others []T) (count int) {
	for _, value := range some {
		if slices.Contains(others, value) {
			count++
		}
	}
	return count
}

func isWithin(some, others []uint16) bool { return len(some) > 0 && shared(some, others) == len(some) }

// hasOtherPayer reports whether both name a payer, of whom the other has no word.
func (a *said) hasOtherPayer(b *said) bool {
	return len(a.Payer) > 0 && len(b.Payer) > 0 && shared(a.Payer, b.Words)+shared(b.Payer, a.Words) == 0
}

// agrees reports whether one has the other's payer, or all its words.
func (a *said) agrees(b *said) bool {
	return isWithin(a.Payer, b.Words) || isWithin(b.Payer, a.Words) ||
		isWithin(a.Words, b.Words) || isWithin(b.Words, a.Words)
}

// likeness says whether two rows of different statements are one payment.
type likeness int

const (
	apart     likeness = iota // they contradict each other
	unrelated                 // they have no day and no name in common
	unsure
	same
)

// nearDays is how many days may lie between two rows of one payment.
const nearDays = 10

func differ(a, b string) bool { return a != "" && b != "" && a != b }

// adjoins reports whether two rows are equal, but the statement of one begins with the balance with which that of the
// other ends. Some banks hand out only what is new since the last download.
func (a *sighting) adjoins(b *sighting) bool {
	return a.Print == b.Print && a.Ends[0] != "" && (a.Ends[0] == b.Ends[1] || a.Ends[1] == b.Ends[0])
}

// compare compares two rows of the same sum. A bank writes a payment alike in all files of one format, so any change
// is a doubt there. Other formats have other texts and names: day, reference and payer decide.
func (a *sighting) compare(b *sighting) likeness {
	sharesDay, sharesName := shared(a.Days[:], b.Days[:]) > 0, shared(a.Names, b.Names) > 0
	isNear := max(a.Days[0]-b.Days[0], b.Days[0]-a.Days[0]) <= nearDays
	switch {
	case a.Print == b.Print && !a.adjoins(b):
		return same
	case differ(a.Currency, b.Currency), len(a.For) > 0 && len(b.For) > 0 && shared(a.For, b.For) == 0:
		return apart
	case !sharesDay && (!sharesName || !isNear):
		return unrelated
	case a.Format == b.Format:
		hasOtherName := len(a.Names) > 0 && len(b.Names) > 0 && !slices.Contains(b.Names, a.Names[0]) &&
			!slices.Contains(a.Names, b.Names[0])
		// CSV has many layouts, of which some leave out the text. In the other formats a payer comes with it.
		lacksReference := a.Format != "csv" && !sharesName && len(a.Payer) > 0 && len(b.Payer) > 0 &&
			len(a.For) != len(b.For)
		if hasOtherName || lacksReference || differ(a.Account, b.Account) || a.hasOtherPayer(&b.said) {
			return apart
		}
		return unsure
	case !sharesDay, differ(a.Account, b.Account), a.hasOtherPayer(&b.said):
		return unsure
	case sharesName:
		return same
	case a.Days[0] != b.Days[0] || !slices.Equal(a.For, b.For):
		return unsure
	case a.agrees(&b.said), len(a.For) > 0 && (len(a.Words) == 0 || len(b.Words) == 0):
		return same
	}
	return unsure
}

// likeness compares a transfer with the sightings of a payment. The least like pair counts, but a pair that is merely
// unrelated does not outweigh one that is related.
func (t *transfer) likeness(others ...*sighting) likeness {
	least, most := same, apart
	for _, s := range t.sightings {
		for _, other := range others {
			l := other.compare(s)
			least, most = min(least, l), max(most, l)
		}
	}
	if least == unrelated && most > unrelated {
		return unsure
	}
	return least
}

func (t *transfer) namesInvoice() bool {
	return slices.ContainsFunc(t.sightings, func(s *sighting) bool { return len(s.For) > 0 })
}

func (s *sighting) write(transfer string) write {
	return store.Statement(`insert into sightings (sighting, transfer, at, marks, words) values ($1, $2, $3, $4, $5)
		on conflict do nothing`,
		transfer+"/"+s.Print, transfer, s.Days[0]*dayMillis, asJSON(&s.marks), asJSON(&s.said))
}
