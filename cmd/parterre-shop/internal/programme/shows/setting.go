// Package shows stores an organiser's settings for events that the cluster does not know: a show's texts, pictures,
// place, time zone and length, the look of printed tickets, the VAT in prices, and the share of visitors for whom a
// sale is open.
//
// A setting has a scope: an event, a show ("/cats"), a group ("tour" of "tour:zurich"), or all events. An event takes a
// value that it lacks from these scopes, in this order. Only its kind and its share are always its own.
package shows

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// All is the scope of what holds for all events.
const All = ""

// Group returns the scope of an event's group, or the event's own scope if it has no group.
func Group(event string) string {
	group, _, _ := strings.Cut(event, ":")
	return group
}

// Layout is how tickets look on paper.
type Layout struct {
	Colour  string // as #14532d; "" = black
	Picture []byte // JPEG; nil = none
	Terms   string // of the house
	Sponsor string
	// TillPaper is A4 if no scope sets it. Its tag keeps the versions of forms from earlier releases valid.
	TillPaper Paper `json:",omitempty"`
}

// LayoutOf returns the layout of an event's tickets. Missing values come from its wider scopes.
func (t Tables) LayoutOf(ctx context.Context, event string) (*Layout, error) {
	return readLayout(ctx, t.Store, inScopes+nearestFirst, scopesOf(event)...)
}

// ReadLayout returns the layout that is set for exactly this scope.
func (t Tables) ReadLayout(ctx context.Context, scope string) (*Layout, error) {
	return readLayout(ctx, t.Store, isScope, scope)
}

func readLayout(ctx context.Context, s *store.Store, which string, scopes ...any) (*Layout, error) {
	l := &Layout{}
	for scan := range s.Rows(ctx, `select `+layoutColumns+` from shows where `+which, scopes...) {
		wider := Layout{}
		if err := scan(&wider.Colour, &wider.Picture, &wider.Terms, &wider.Sponsor, &wider.TillPaper); err != nil {
			return nil, err
		}
		l.Colour, l.Terms = cmp.Or(l.Colour, wider.Colour), cmp.Or(l.Terms, wider.Terms)
		l.Sponsor, l.TillPaper = cmp.Or(l.Sponsor, wider.Sponsor), cmp.Or(l.TillPaper, wider.TillPaper)
		if l.Picture == nil {
			l.Picture = wider.Picture
		}
	}
	return l, nil
}

// Limits of what stands on a ticket.
const (
	maxTerms   = 2000
	maxSponsor = 200
)

var colour = regexp.MustCompile(`^#[0-9a-fA-F]{6}$`)

// IsColour reports whether a text is a colour such as #14532d.
func IsColour(text string) bool { return colour.MatchString(text) }

// Check returns an error if the layout is invalid.
func (l *Layout) Check() error {
	switch {
	case l.Colour != "" && !IsColour(l.Colour):
		return i18n.NewText("the colour %s is not a hex code such as #14532d", strconv.Quote(l.Colour))
	case utf8.RuneCountInString(l.Terms) > maxTerms:
		return i18n.NewText("the terms have more than %s characters", maxTerms)
	case utf8.RuneCountInString(l.Sponsor) > maxSponsor:
		return i18n.NewText("the sponsor's line has more than %s characters", maxSponsor)
	}
	return nil
}

// SaveLayout replaces the layout and the rates of a scope.
func (t Tables) SaveLayout(l *Layout, scope string, vat Rates) error {
	return change(t.Store, func(st *statements) {
		st.run(`insert into shows (scope, colour, picture, terms, sponsor, till_paper) values ($1, $2, $3, $4, $5, $6)
			on conflict (scope) do update set colour = excluded.colour, picture = excluded.picture, terms = excluded.terms,
			sponsor = excluded.sponsor, till_paper = excluded.till_paper`,
			scope, l.Colour, l.Picture, l.Terms, l.Sponsor, string(l.TillPaper))
		st.replaceRates(scope, vat)
	})
}

// SaveRates replaces the rates of a scope, and leaves its layout as it is.
func (t Tables) SaveRates(scope string, vat Rates) error {
	return change(t.Store, func(st *statements) {
		st.lock(scope)
		st.replaceRates(scope, vat)
	})
}

func (s *statements) replaceRates(scope string, vat Rates) {
	s.run(`delete from vat_rates where scope = $1`, scope)
	for category, rate := range vat {
		s.run(`insert into vat_rates (scope, category, rate) values ($1, $2, $3)`, scope, category, rate)
	}
}

// Rates are rates of VAT by category, in hundredths of a percent. The rate of "" is for all others, and for fees.
type Rates map[string]int

// Of returns the rate of a category.
func (r Rates) Of(category string) int {
	if rate, found := r[category]; found {
		return rate
	}
	return r[""]
}

// RatesOf returns the rates of an event. Missing rates come from its wider scopes. A donation has no VAT, and the
// VAT of a gift card is due when it is used.
func RatesOf(ctx context.Context, s *store.Store, event string) (Rates, error) {
	const isTaxed = ` and not exists (select 1 from shows where shows.scope = $1 and kind in ($4, $5))`
	return readRates(ctx, s, inScopes+isTaxed+nearestFirst, append(scopesOf(event), string(Donation), string(GiftCard))...)
}

// ReadRates returns the rates that are set for exactly this scope.
func (t Tables) ReadRates(ctx context.Context, scope string) (Rates, error) {
	return readRates(ctx, t.Store, isScope, scope)
}

func readRates(ctx context.Context, s *store.Store, which string, scopes ...any) (Rates, error) {
	rates := Rates{}
	for scan := range s.Rows(ctx, `select category, rate from vat_rates where `+which, scopes...) {
		var category string
		var rate int
		if err := scan(&category, &rate); err != nil {
			return nil, err
		}
		if _, isNearer := rates[category]; !isNearer {
			rates[category] = rate
		}
	}
	return rates, nil
}

// hundred percent, in hundredths of a percent.
const hundred = 100_00

// ParseRate reads a rate in percent, as 8.1, 8,1 or 19 %.
func ParseRate(text string) (int, error) {
	n, isNumber := typed.ReadNumber(strings.Trim(typed.Trim(text), "%％٪"))
	if rate, fits := n.Scaled(2); isNumber && fits && rate < hundred {
		return int(rate), nil
	}
	return 0, fmt.Errorf("the VAT %q is not a percentage with at most two decimals, such as 8.1", text)
}

// FormatRate writes a rate in percent.
func FormatRate(rate int) string { return strconv.FormatFloat(float64(rate)/100, 'f', -1, 64) }

// VATIn returns how much VAT of a rate an amount contains.
func VATIn(amount int64, rate int) int64 {
	whole := int64(hundred + rate)
	return (amount*int64(rate) + whole/2) / whole
}
