package bankimport

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// proposer finds the invoices that listed transfers are probably for.
type proposer struct {
	Import
	unpaid []candidate
	// successors has the unpaid invoice for which a purchase was exchanged, also by way of other exchanges.
	successors map[string]*sale.Unpaid
}

// candidate is an unpaid invoice, with what a payer may write of it.
type candidate struct {
	*sale.Unpaid
	number, count string // as plain writes them: the printed number, and its last part
	name          [][2]string
}

func newCandidate(u *sale.Unpaid) candidate {
	number := plain(u.Printed)
	return candidate{u, number, number[strings.LastIndex(number, " ")+1:], nameWords(u.To.Name)}
}

func (im Import) newProposer(ctx context.Context) (*proposer, error) {
	unpaid, err := im.Sale.UnpaidInvoices(ctx)
	if err != nil {
		return nil, err
	}
	p := &proposer{Import: im, successors: map[string]*sale.Unpaid{}}
	for i := range unpaid {
		p.unpaid = append(p.unpaid, newCandidate(&unpaid[i]))
		for id := unpaid[i].Instead; id != "" && p.successors[id] == nil; {
			earlier, err := im.Sale.Find(ctx, id)
			if err != nil {
				return nil, err
			}
			p.successors[id], id = &unpaid[i], earlier.Request.Instead
		}
	}
	return p, nil
}

// propose returns the invoices that a transfer's references name, or else those that its sum and words fit. A
// debit gets none that has not been paid as much.
func (p *proposer) propose(ctx context.Context, t *transfer) (likely []sale.Unpaid, err error) {
	named, hasOthers, err := p.invoicesIn(ctx, t.about.Text)
	if err != nil {
		return nil, err
	}
	if len(named) == 0 && !hasOthers && t.amount > 0 && t.reason != sumOnly && t.reason != otherAccount {
		return bestFit(t, p.unpaid), nil
	}
	var paid int64
	for _, i := range named {
		purchase, err := p.Sale.Find(ctx, i.purchase)
		if err != nil {
			return nil, err
		}
		paid += purchase.Payments.By(sale.Bank)
		if next := p.successors[purchase.ID]; next != nil && purchase.Outstanding <= 0 && t.amount > 0 {
			likely = append(likely, *next)
			continue
		}
		all, err := p.Sale.InvoicesOf(ctx, purchase)
		if err != nil {
			return nil, err
		}
		if len(all) == 0 { // its first invoice is not shown yet
			continue
		}
		payable := all.Payable(all.Last().Number)
		likely = append(likely, sale.Unpaid{Invoice: *payable, Outstanding: max(0, purchase.Outstanding)})
	}
	if t.amount < 0 && paid < -t.amount {
		return nil, nil
	}
	return likely, nil
}

const invoiceWord = `rechnung(?:en|s)?|rechn|rg|re|invoices?|inv|factures?|fact|fattur[ae]`

var (
	// labelled matches the numbers that follow a word for invoice, as in "Rechnung Nr.34/2026" or "invoices 8 and 9".
	labelled = regexp.MustCompile(`(?i)(?:^|\PL)(?:` + invoiceWord + `)[\s.:#-]*` +
		`(?:(?:nummer|number|numéro|nr|no|n°)[\s.:#]*)?` +
		`(\d+(?:[.,:/'-]\d+)*(?:\s*(?:[,+&]|und|and|et)\s*\d+(?:[.,:/'-]\d+)*)*)`)
	// quantity matches a small number that counts tickets, as in "Rechnung: 2 Karten".
	quantity = regexp.MustCompile(`(?i)[\s:][1-9]\d?\s*(x|×|tickets?|\pL*karten?|billet\pL*|bigliett[oi]|` +
		`pl(ä|ae)tze|places?|seats?|person\pL*)(\PL|$)`)
	// standalone matches numbers, with the days and amounts that they may be a part of.
	standalone = regexp.MustCompile(`\d+(?:[.,:/'-]\d+)*`)
	withYear   = regexp.MustCompile(`^20\d\d[/-](\d+)$|^(\d+)[/-](?:20)?\d\d$`)
	isYear     = regexp.MustCompile(`^20\d\d$`)
	pieces     = regexp.MustCompile(`\pL+|\d+`)
)

// plain returns the runs of letters and of digits in a text, in capitals, without zeros before numbers, and with spaces
// between them.
func plain(text string) string {
	all := pieces.FindAllString(strings.ToUpper(text), -1)
	for i := range all {
		if bare := strings.TrimLeft(all[i], "0"); bare != "" {
			all[i] = bare
		}
	}
	return strings.Join(all, " ")
}

// hints are what a transfer says that may point to an invoice.
type hints struct {
	labelled, bare []string // numbers
	text, digits   string
	words          []string
}

func readHints(t *transfer) *hints {
	h := &hints{text: " " + plain(t.about.Text) + " "}
	h.digits = strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return r
		}
		return -1
	}, t.about.Text)
	for _, list := range labelled.FindAllStringSubmatch(quantity.ReplaceAllString(t.about.Text, " · "), -1) {
		for _, number := range standalone.FindAllString(list[1], -1) {
			if parts := withYear.FindStringSubmatch(number); parts != nil {
				number = parts[1] + parts[2]
			}
			h.labelled = append(h.labelled, plain(number))
		}
	}
	for _, number := range standalone.FindAllString(t.about.Text, -1) {
		h.bare = append(h.bare, plain(number))
	}
	for _, w := range nameWords(t.about.Payer + " " + t.about.Text) {
		h.words = append(h.words, w[:]...)
	}
	return h
}

// names reports whether the text calls an invoice by its number: after a word for invoice, with its prefix, or within
// a reference that is not whole.
func (h *hints) names(c *candidate) bool {
	return slices.Contains(h.labelled, c.count) || c.number != c.count && strings.Contains(h.text, " "+c.number+" ") ||
		remittance.HasShopDigits(c.Reference) && strings.Contains(h.digits, c.Reference[len("RF00"):])
}

// points says how well an invoice fits. A small number among other words, as in "2 tickets", only decides between
// invoices of the payer.
func (h *hints) points(c *candidate, isItsSum bool) (points int) {
	const longNumber = 4
	said := 0
	for _, w := range c.name {
		if slices.Contains(h.words, w[0]) || slices.Contains(h.words, w[1]) {
			said++
		}
	}
	switch isBare := slices.Contains(h.bare, c.count); {
	case h.names(c):
		points = 7
	case isBare && (len(c.count) >= longNumber && !isYear.MatchString(c.count) || h.text == " "+c.count+" "):
		points = 3
	case isBare && said > 0 && said == len(c.name):
		points = 1
	}
	if said > 0 && said == len(c.name) {
		points += 5
	} else if said > 0 {
		points += 2
	}
	if isItsSum {
		points += 2
	}
	return points
}

// bestFit returns several invoices that a transfer names and pays exactly, or else the invoice of which number, sum
// and name fit best.
func bestFit(t *transfer, unpaid []candidate) (likely []sale.Unpaid) {
	h := readHints(t)
	var named []sale.Unpaid
	var namedSum int64
	best, isPaidExactly := 0, false
	for i := range unpaid {
		c := &unpaid[i]
		amount, fits := amountIn(t.amount, t.currency, c.Currency)
		if !fits {
			continue
		}
		if h.names(c) {
			named, namedSum = append(named, *c.Unpaid), namedSum+c.Outstanding
			isPaidExactly = namedSum == amount
		}
		if points := h.points(c, c.Outstanding == amount); points > best {
			best, likely = points, []sale.Unpaid{*c.Unpaid}
		} else if points == best { // a guess between equals would be booked with one click
			likely = nil
		}
	}
	if len(named) > 1 && isPaidExactly {
		return named
	}
	return likely
}

// nameWords returns both spellings of the words of a text that are long enough to tell names apart.
func nameWords(text string) [][2]string {
	const minWordBytes = 4
	return slices.DeleteFunc(nameindex.Spellings(text), func(w [2]string) bool { return len(w[1]) < minWordBytes })
}
