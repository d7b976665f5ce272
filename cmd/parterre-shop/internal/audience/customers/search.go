package customers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

const (
	// MostFound is how many customers a search returns.
	MostFound = 20
	// mostCompared is how many candidates of one kind are unsealed.
	mostCompared = 3000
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
}

// Search finds customers by the beginnings of their names, an email, a number, or a telephone's last seven digits.
// Records come first, and whole words before beginnings. Buyers without a record follow, once for each email.
func (r *Records) Search(ctx context.Context, text string) (Found, error) {
	s := &search{Records: r}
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
			return Found{Hits: s.Hits[:MostFound], IsCut: true}, nil
		}
	}
	return s.Found, nil
}

func (s *search) isFull() bool { return len(s.Hits) > MostFound }

func (s *search) add(c *Record) {
	if !s.isFull() && !slices.ContainsFunc(s.Hits, func(h Hit) bool { return h.ID == c.ID }) {
		s.Hits = append(s.Hits, Hit{Record: c})
	}
}

func (s *search) byNumber(ctx context.Context, text string) error {
	c, err := s.WithNumber(ctx, text)
	if c != nil {
		s.add(c)
	}
	return err
}

func (s *search) byPhone(ctx context.Context, text string) error {
	if strings.ContainsFunc(text, unicode.IsLetter) {
		return nil
	}
	found, err := s.withWord(ctx, phoneEnd, lastDigits(text))
	for _, c := range found {
		if c.hasPhone(text) {
			s.add(c)
		}
	}
	return err
}

func (s *search) byWholeWords(ctx context.Context, text string) error {
	wanted := nameindex.WordsOf(text)
	var keys [][]int64
	for _, w := range wanted {
		keys = append(keys, []int64{s.word(wholeWord, w[0]), s.word(wholeWord, w[1])})
	}
	return s.byKeys(ctx, keys, wanted)
}

// byBeginnings asks the index only for the words that are long enough. Shorter ones narrow down what it finds.
func (s *search) byBeginnings(ctx context.Context, text string) error {
	wanted := nameindex.WordsOf(text)
	var keys [][]int64
	for i, w := range wanted {
		if len([]rune(w[0])) < fewestLetters {
			continue
		}
		var either []int64
		for _, spelling := range nameindex.SpellingsAt(wanted, i) {
			if all := beginningsOf(spelling); len(all) > 0 {
				either = append(either, s.word(beginning, all[len(all)-1]))
			}
		}
		keys = append(keys, either)
	}
	return s.byKeys(ctx, keys, wanted)
}

// byKeys adds the records that have a key of each group, and all wanted words in their names.
func (s *search) byKeys(ctx context.Context, keys [][]int64, wanted []nameindex.Word) error {
	if len(keys) == 0 {
		return nil
	}
	var having []string
	var values []any
	for _, either := range keys {
		var marks []string
		for _, key := range either {
			values = append(values, key)
			marks = append(marks, fmt.Sprint("$", len(values)))
		}
		having = append(having, `select distinct customer from customer_words where word in (`+strings.Join(marks, ", ")+`)`)
	}
	compared := 0
	query := selectRecords + fmt.Sprintf(`where customer in (%s limit %d)`, strings.Join(having, " intersect "), mostCompared)
	for row := range s.Store.Rows(ctx, query, values...) {
		c, err := s.scan(row)
		if err != nil || s.isFull() {
			return err
		}
		if nameindex.FitOfName(c.Name, wanted) != nameindex.FitsNot {
			s.add(c)
		}
		compared++
	}
	s.IsCut = s.IsCut || compared == mostCompared
	return nil
}

// buyersByName adds the buyers whose orders name no record.
func (s *search) buyersByName(ctx context.Context, text string) error {
	wanted := nameindex.WordsOf(text)
	if len(wanted) == 0 {
		return nil
	}
	candidates, values := nameindex.Buyers(s.Store.Keys, wanted)
	query := fmt.Sprintf(`select purchase, name, mail from people where purchase in (%s) and customer is null limit %d`,
		candidates, mostCompared)
	var addresses []string
	compared := 0
	for row := range s.Store.Rows(ctx, query, values...) {
		_, d, err := s.scanBuyer(row)
		if err != nil {
			return err
		}
		address := strings.ToLower(d.Mail)
		if address != "" && !slices.Contains(addresses, address) && nameindex.FitOfName(d.Name, wanted) != nameindex.FitsNot {
			addresses = append(addresses, address)
		}
		compared++
		if compared == mostCompared || len(addresses) > MostFound {
			s.IsCut = true
			break
		}
	}
	return s.addAddresses(ctx, addresses)
}

func (s *search) byMail(ctx context.Context, text string) error {
	return s.addAddresses(ctx, mailaddr.Spellings(text))
}

// addAddresses adds the records of each email, or else the buyer of its newest order.
func (s *search) addAddresses(ctx context.Context, addresses []string) error {
	for _, address := range addresses {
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
	row := s.Store.QueryRowContext(ctx, `select p.purchase, name, mail, coalesce(customer, '') from people
		join purchases p on p.purchase = people.purchase where mail_hash = $1 and p.sold_at > 0
		order by p.sold_at desc limit 1`, s.Store.HashMail(address))
	var named string
	purchase, d, err := s.scanBuyer(row.Scan, &named)
	if err != nil {
		return store.Optional(err)
	}
	c, err := s.Find(ctx, named)
	if c != nil {
		s.add(c)
	} else {
		s.Hits = append(s.Hits, Hit{Record: &Record{Details: d}, Purchase: purchase})
	}
	return err
}
