package customers

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

const (
	// MaxFound is how many customers a search returns.
	MaxFound = 20
	// maxCompared is how many candidates of one kind are unsealed.
	maxCompared = 3000
)

// Hit is a record, or a buyer who has none.
type Hit struct {
	*Record
	Purchase string // one of the buyer's orders; "" = the hit is a stored record
}

// Found is the result of a search.
type Found struct {
	Hits  []Hit
	IsCut bool // there may be more
}

// search collects the hits for one text.
type search struct {
	*Records
	Found
	isAsked map[string]bool // by emails
}

// Search finds customers by the beginnings of their names, an email, a number, or a telephone's last seven digits.
// Records come first, and whole words before beginnings. Buyers without a record follow, once for each email.
func (r *Records) Search(ctx context.Context, text string) (Found, error) {
	s := &search{Records: r, isAsked: map[string]bool{}}
	ways := []func(context.Context, string) error{s.byNumber, s.byPhone, s.byWholeWords, s.byBeginnings, s.buyersByName}
	if strings.Contains(text, "@") {
		ways = []func(context.Context, string) error{s.byMail}
	}
	for _, find := range ways {
		before := len(s.Hits)
		if err := find(ctx, text); err != nil {
			return Found{}, err
		}
		slices.SortFunc(s.Hits[before:], func(a, b Hit) int { return strings.Compare(a.Title(), b.Title()) })
		if s.isFull() {
			return Found{Hits: s.Hits[:MaxFound], IsCut: true}, nil
		}
	}
	return s.Found, nil
}

func (s *search) isFull() bool { return len(s.Hits) > MaxFound }

func (s *search) add(c *Record) {
	if !s.isFull() && !slices.ContainsFunc(s.Hits, func(h Hit) bool { return h.ID == c.ID }) {
		s.Hits = append(s.Hits, Hit{Record: c})
	}
}

func (s *search) byNumber(ctx context.Context, text string) error {
	c, err := s.WithNumber(ctx, text)
	if err != nil {
		return err
	}
	if c != nil {
		s.add(c)
	}
	return nil
}

func (s *search) byPhone(ctx context.Context, text string) error {
	if strings.ContainsFunc(text, unicode.IsLetter) {
		return nil
	}

	found, err := s.withWord(ctx, phoneEnd, lastDigits(text))
	if err != nil {
		return err
	}
	for _, c := range found {
		if c.hasPhone(text) {
			s.add(c)
		}
	}
	return nil
}

func (s *search) byWholeWords(ctx context.Context, text string) error {
	wanted := nameindex.WordsOf(text)
	var words []wordKeys
	for _, w := range wanted {
		words = append(words, wordKeys{s.word(wholeWord, w[0]), s.word(wholeWord, w[1])})
	}
	return s.byKeys(ctx, words, wanted)
}

func (s *search) byBeginnings(ctx context.Context, text string) error {
	wanted := nameindex.WordsOf(text)
	for _, reading := range readings(wanted) {
		var words []wordKeys
		for _, w := range reading {
			words = append(words, wordKeys{s.longestBeginning(w[0]), s.longestBeginning(w[1])})
		}
		if err := s.byKeys(ctx, words, wanted); err != nil {
			return err
		}
		if s.isFull() {
			return nil
		}
	}
	return nil
}

// longestBeginning returns the most telling key of a word.
func (s *search) longestBeginning(word string) int64 {
	if all := beginningsOf(word); len(all) > 0 {
		word = all[len(all)-1]
	}
	return s.word(beginning, word)
}

// byKeys adds the candidates for some keys that have all wanted words in their names.
func (s *search) byKeys(ctx context.Context, words []wordKeys, wanted []nameindex.Word) error {
	ids, err := s.candidates(ctx, recordsWithBoth, words)
	if err != nil {
		return err
	}
	s.IsCut = s.IsCut || len(ids) == maxCompared

	for batch := range store.Batches(ids) {
		records, err := s.collect(s.Store.Rows(ctx, selectRecords+`where customer`+store.InBatch, batch...))
		if err != nil {
			return err
		}

		for _, c := range records {
			if nameindex.FitOfName(c.Name, wanted) != nameindex.FitsNot {
				s.add(c)
			}
		}
		if s.isFull() {
			return nil
		}
	}
	return nil
}

// buyersByName adds the buyers whose orders name no record.
func (s *search) buyersByName(ctx context.Context, text string) error {
	wanted := nameindex.WordsOf(text)
	asked := readings(wanted)[0]
	if len(asked) == 0 { // the index has short words whole
		asked = wanted
	}
	var words []wordKeys
	for _, w := range asked {
		words = append(words, nameindex.KeysOf(s.Store.Keys, w))
	}

	ids, err := s.candidates(ctx, buyersWithBoth, words)
	if err != nil {
		return err
	}
	s.IsCut = s.IsCut || len(ids) == maxCompared

	for batch := range store.Batches(ids) {
		addresses, err := s.addressesOf(ctx, batch, wanted)
		if err != nil {
			return err
		}
		if err := s.addAddresses(ctx, addresses); err != nil {
			return err
		}
		if s.isFull() {
			return nil
		}
	}
	return nil
}

// addressesOf returns the emails of those buyers in a batch of purchases who have all wanted words in their names.
func (s *search) addressesOf(ctx context.Context, batch []any, wanted []nameindex.Word) (addresses []string, _ error) {
	query := `select purchase, name, mail from people where customer is null and purchase` + store.InBatch
	for row := range s.Store.Rows(ctx, query, batch...) {
		_, d, err := s.scanBuyer(row)
		if err != nil {
			return nil, err
		}
		if d.Mail != "" && nameindex.FitOfName(d.Name, wanted) != nameindex.FitsNot {
			addresses = append(addresses, strings.ToLower(d.Mail))
		}
	}
	return addresses, nil
}

func (s *search) byMail(ctx context.Context, text string) error {
	return s.addAddresses(ctx, mailaddr.Spellings(text))
}

// addAddresses adds the records of each email, or else the buyer of its newest order.
func (s *search) addAddresses(ctx context.Context, addresses []string) error {
	for _, address := range addresses {
		if s.isAsked[address] || s.isFull() {
			continue
		}
		s.isAsked[address] = true
		records, err := s.WithMail(ctx, s.Store.HashMail(address))
		if err == nil && len(records) == 0 {
			err = s.addBuyer(ctx, address)
		}
		if err != nil {
			return err
		}
		for _, c := range records {
			s.add(c)
		}
	}
	return nil
}

// addBuyer adds the buyer of an email's newest order, or the record that this order names.
func (s *search) addBuyer(ctx context.Context, address string) error {
	// Without "+ 0", PostgreSQL walks all purchases in the order of their sale while it has no statistics.
	row := s.Store.QueryRowContext(ctx, `select p.purchase, name, mail, coalesce(customer, '') from people
		join purchases p on p.purchase = people.purchase where mail_hash = $1 and p.sold_at > 0
		order by p.sold_at + 0 desc limit 1`, s.Store.HashMail(address))
	var named string
	purchase, d, err := s.scanBuyer(row.Scan, &named)
	if err != nil {
		return store.Optional(err)
	}

	c, err := s.Find(ctx, named)
	if err != nil {
		return err
	}
	if c != nil {
		s.add(c)
	} else {
		s.Hits = append(s.Hits, Hit{Record: &Record{Details: d}, Purchase: purchase})
	}
	return nil
}
