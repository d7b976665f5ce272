package ballot

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

const maxNameLetters = 200

// drawable are the places that a ballot offers. The box office sells wheelchair places.
const drawable = catalog.Ordinary | catalog.Restricted | catalog.Standing

// Wish is what a person can change until the closing.
type Wish struct {
	Dates          []string // any one of them will do
	Quantity       int
	Category, Name string
}

// Faults are the wrong fields of a buyer's form, each with the key of the text that says why.
type Faults map[string]string

func (f Faults) Error() string { return fmt.Sprint("ballot: wrong fields: ", map[string]string(f)) }

// Choices are what a wish may have.
type Choices struct {
	Dates      []*catalog.Event // the announced ones, the earliest first
	Categories []string
	MaxPlaces  int
}

// Choices returns what a ballot's form offers.
func (s *Ballots) Choices(ctx context.Context, b *Ballot) (*Choices, error) {
	c := &Choices{}
	for _, key := range b.Dates {
		e, err := s.Post.Tickets.Catalog.Event(ctx, key)
		if err != nil && client.CodeOf(err) != client.CodeUnknownEvent {
			return nil, err
		}
		if err != nil || !e.IsAnnounced() || e.IsCancelled() {
			continue
		}
		limit := min(e.MaxPlacesPerHold, cmp.Or(e.MaxPlacesPerBuyer, e.MaxPlacesPerHold))
		c.Dates, c.MaxPlaces = append(c.Dates, e), min(limit, cmp.Or(c.MaxPlaces, limit))
		for _, category := range e.Categories {
			if sells(e, category.Key) && !slices.Contains(c.Categories, category.Key) {
				c.Categories = append(c.Categories, category.Key)
			}
		}
	}
	return c, nil
}

func sells(e *catalog.Event, category string) bool {
	_, hasPrice := e.Prices[category]
	return hasPrice && e.TraitsIn(category).Has(drawable)
}

// check trims the name of a wish, and returns its faults and its column dates.
func (c *Choices) check(w *Wish) (faults Faults, dates string) {
	faults, dates = Faults{}, " "
	hasCategory := false
	for _, e := range c.Dates {
		if slices.Contains(w.Dates, e.Key()) {
			dates, hasCategory = dates+e.Key()+" ", hasCategory || sells(e, w.Category)
		}
	}
	if len(w.Dates) == 0 || len(w.Dates) != len(strings.Fields(dates)) {
		faults["date"], hasCategory = "entry_bad_date", slices.Contains(c.Categories, w.Category)
	}
	if !hasCategory {
		faults["category"] = "entry_bad_category"
	}
	if w.Quantity < 1 || w.Quantity > c.MaxPlaces {
		faults["places"] = "entry_bad_places"
	}
	w.Name = strings.Join(strings.Fields(w.Name), " ")
	if !strings.ContainsFunc(w.Name, unicode.IsLetter) || utf8.RuneCountInString(w.Name) > maxNameLetters {
		faults["name"] = "entry_bad_name"
	}
	return faults, dates
}
