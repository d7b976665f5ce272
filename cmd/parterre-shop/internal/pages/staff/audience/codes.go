package audience

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// codesPage lists the codes that count at an event, or all codes, and makes more.
type codesPage struct {
	ID         string // of the form
	MakeKey    string // the command that the shop needs first; "" = none
	Batches    []*codes.Batch
	Scopes     []catalog.Part
	Types      []string // that are not for everybody
	Allotments []string
	Currency   string // of an amount; "" = the events have several
	names      map[string]string
}

// ScopeName returns what the scope of a code is called.
func (p *codesPage) ScopeName(scope string) string {
	return cmp.Or(p.names[scope], shows.ShowKey(scope))
}

// Link returns the address that gives a browser a code.
func (*codesPage) Link(v *frame.Visit, c *codes.Code) string { return linkOf(v, c) }

func linkOf(v *frame.Visit, c *codes.Code) string {
	return v.Tickets.URL + "/c/" + url.PathEscape(c.Text)
}

// keyCommand returns the command that gives the shop a key for codes and waiting lists, or "" if it has such a key.
func keyCommand(v *frame.Visit) (string, error) {
	key, err := v.Cluster.Me(v.R.Context())
	switch {
	case client.CodeOf(err) == client.CodeKeyRequired: // the cluster needs no keys
		return "", nil
	case err != nil:
		return "", err
	case catalog.MayOverride(key):
		return "", nil
	}
	return catalog.MakeKey, nil
}

// readCodesPage reads the form's choices for an event, or for all coming events if e is nil.
func readCodesPage(v *frame.Visit, e *catalog.Event) (p *codesPage, err error) {
	p = &codesPage{ID: rand.Text(), names: map[string]string{shows.All: v.T("All events")}}
	if p.MakeKey, err = keyCommand(v); err != nil {
		return nil, err
	}
	events := []*catalog.Event{e}
	if e == nil {
		if events, err = v.Catalog.Coming(v.R.Context()); err != nil {
			return nil, err
		}
		offerScope(v, p, shows.All, v.T("All events"))
	}
	var currencies []string
	for _, of := range events {
		offerScopes(v, p, of, e != nil)
		for _, key := range of.Types(true, catalog.HiddenTypes) {
			if catalog.IsHidden(key) || catalog.IsForMembers(key) {
				p.Types = append(p.Types, key)
			}
		}
		currencies = append(currencies, of.Currency)
	}
	p.Types = slices.Compact(slices.Sorted(slices.Values(p.Types)))
	if len(slices.Compact(currencies)) == 1 {
		p.Currency = currencies[0]
	}
	if e == nil {
		return p, nil
	}
	offerScope(v, p, shows.All, v.T("All events"))
	kept, err := v.Core.Allotments(v.R.Context(), e.Key(), client.Strong())
	if err != nil {
		return nil, err
	}
	for i := range kept.Allotments {
		if name := kept.Allotments[i].Allotment; name != planner.Blocked && name != catalog.Waiting && !catalog.IsMark(name) {
			p.Allotments = append(p.Allotments, name)
		}
	}
	return p, nil
}

// offerScopes adds the scopes of an event to a form. Single dates of a show are offered on their own pages only.
func offerScopes(v *frame.Visit, p *codesPage, e *catalog.Event, isOwnPage bool) {
	name := v.EventName(e)
	p.names[e.Key()] = name
	if isOwnPage || e.DateOf == "" && !e.Kind.IsNoEvent() {
		offerScope(v, p, e.Key(), name)
	}
	if e.DateOf != "" {
		offerScope(v, p, e.DateOf, v.T("%s, all performances", e.Title()))
	}
	if group := shows.Group(e.Key()); group != e.Key() {
		offerScope(v, p, group, v.T("All events of the group %s", group))
	}
}

func offerScope(v *frame.Visit, p *codesPage, scope, name string) {
	if !slices.ContainsFunc(p.Scopes, func(o catalog.Part) bool { return o.Key == scope }) && v.Covers(scope) {
		p.Scopes, p.names[scope] = append(p.Scopes, catalog.Part{Key: scope, Name: name}), name
	}
}

func showCodes(v *frame.Visit, e *catalog.Event) error {
	p, err := readCodesPage(v, e)
	if err != nil {
		return err
	}
	if p.Batches, err = v.Codes.Batches(v.R.Context()); err != nil {
		return err
	}
	p.Batches = slices.DeleteFunc(p.Batches, func(b *codes.Batch) bool {
		return !v.Covers(b.Scope) || e != nil && !b.Covers(e.Key(), &e.Show, e.Currency)
	})
	return v.Show("codes", "Promo codes", p)
}

func makeCodes(v *frame.Visit, e *catalog.Event) error {
	p, err := readCodesPage(v, e)
	if err != nil {
		return err
	}
	if p.MakeKey != "" {
		return frame.Invalid("The shop needs another key first.")
	}
	c := &codes.Code{
		Kind: codes.Plain, Name: v.Field("name"), Batch: v.R.FormValue("id"), Who: v.Me.Key, Scope: v.R.FormValue("for"),
		Types: v.R.PostForm["type"], Allotments: v.R.PostForm["allotment"], Bank: v.R.FormValue("bank") != "",
	}
	if !isFormID(c.Batch) || !slices.ContainsFunc(p.Scopes, func(o catalog.Part) bool { return o.Key == c.Scope }) ||
		!allIn(c.Types, p.Types) || !allIn(c.Allotments, p.Allotments) {
		return frame.ErrIncomplete
	}
	count, err := readName(v, c)
	switch err = cmp.Or(err, readDiscount(v, c, p.Currency), readUses(v, c), readLimit(v, c), readValidity(v, c)); {
	case err != nil:
		return err
	case !c.Reduces() && len(c.Types)+len(c.Allotments) == 0 && !c.Bank && c.PerOrder == 0:
		return frame.InvalidAt("percent", "The code would change nothing. Enter a discount, or tick what it opens.")
	case count > 0:
		if err := v.Codes.MakeMany(v.R.Context(), c, count); err != nil {
			return err
		}
		return v.Done(v.R.URL.Path, "The codes are made. Download them from the list.")
	}
	if err = v.Codes.Make(c); errors.Is(err, codes.ErrTaken) {
		return frame.InvalidAt("name", "This code exists already, or has existed. Choose another one.")
	} else if err != nil {
		return err
	}
	return v.Done(v.R.URL.Path, "The code %s is made.", c.Name)
}

// isFormID reports whether a form's id is long enough to be the seed of codes, and fits into an address.
func isFormID(id string) bool { return len(id) == len(rand.Text()) && codes.Plainest(id) == id }

func allIn(chosen, offered []string) bool {
	return !slices.ContainsFunc(chosen, func(value string) bool { return !slices.Contains(offered, value) })
}

// readName checks a code's name, and returns how many codes are to be generated; 0 = the name is the code.
func readName(v *frame.Visit, c *codes.Code) (count int, err error) {
	count, err = v.WholeField("count", "“Unique codes”")
	switch letters := utf8.RuneCountInString(codes.Plainest(c.Name)); {
	case err != nil:
	case count > codes.MaxBatch:
		err = frame.InvalidAt("count", "At most %d codes can be made at once.", codes.MaxBatch)
	case utf8.RuneCountInString(c.Name) > codes.MaxLength || letters == 0 || letters < codes.MinLength && count == 0:
		err = frame.InvalidAt("name", "A code has %d to %d letters and digits.", codes.MinLength, codes.MaxLength)
	}
	return count, err
}

func readDiscount(v *frame.Visit, c *codes.Code, currency string) (err error) {
	percent, amount := typed.Trim(strings.TrimSuffix(v.Field("percent"), "%")), v.Field("amount")
	switch {
	case percent != "" && amount != "":
		return frame.InvalidAt("amount", "Enter a percentage or an amount, not both.")
	case percent != "":
		n, isNumber := typed.ReadNumber(percent)
		hundredths, fits := n.Scaled(2)
		c.Percent = hundredths
		if !isNumber || !fits || n.Doubt != 0 || c.Percent < 0 || c.Percent > codes.Whole {
			return frame.InvalidAt("percent", "Enter a percentage up to 100, such as 20 or 12.5.")
		}
	case amount != "" && currency == "":
		return frame.ErrIncomplete
	case amount != "":
		c.Amount, err = v.AmountField("amount", "The amount", currency)
		c.Currency = currency
	}
	return err
}

func readUses(v *frame.Visit, c *codes.Code) error {
	uses, err := v.WholeField("uses", "“Tickets for each code”")
	if err != nil {
		return err
	}
	perBuyer, err := v.WholeField("per_buyer", "“Tickets for each customer”")
	if err != nil {
		return err
	}

	c.Uses = int64(uses)
	c.PerBuyer = int64(perBuyer)
	return nil
}

// readLimit reads how many tickets an order with the code may have.
func readLimit(v *frame.Visit, c *codes.Code) error {
	if v.Field("per_order") == "" {
		return nil
	}

	limit, err := v.LimitField(seatmap.MaxPlacesPerHold)
	if err != nil {
		return err
	}
	c.PerOrder = int64(limit)

	// Both came with one feature level, and a code needs the role box_office anyway.
	isKnown, err := v.Cluster.MayWaiveOrderFees(v.R.Context())
	if err != nil {
		return err
	}
	if !isKnown {
		return frame.InvalidAt("per_order", "A code’s own limit needs the cluster’s upgrade to be finished. "+
			"Ask whoever runs the shop.")
	}
	return nil
}

// readPeriod reads the fields “From” and “Until”.
func readPeriod(v *frame.Visit) (since, until *time.Time, err error) {
	since, sinceErr := v.TimeField("since", "“From”")
	until, untilErr := v.TimeField("until", "“Until”")
	return since, until, cmp.Or(sinceErr, untilErr)
}

func readValidity(v *frame.Visit, c *codes.Code) error {
	since, until, err := readPeriod(v)
	if err != nil {
		return err
	}
	c.Since, c.Until = max(0, since.UnixMilli()), max(0, until.UnixMilli())
	if !until.IsZero() && (c.HasEnded() || c.Until <= c.Since) {
		return frame.InvalidAt("until", "“Until” must be in the future, and after “From”.")
	}
	return nil
}

// sendCodes sends the codes of a batch as a file for spreadsheets.
func sendCodes(v *frame.Visit, first *codes.Code) error {
	all, err := v.Codes.OfBatch(v.R.Context(), first.Batch)
	if err != nil {
		return err
	}
	table := &reports.Table{Columns: []any{v.T("Code"), v.T("Link"), v.T("Places")}}
	for _, c := range all {
		table.Rows = append(table.Rows, reports.Row{Cells: []any{c.Text, linkOf(v, c), c.Used}})
	}
	return frame.SendCSV(v, "codes", table)
}

// changeCodes ends the codes of a batch, or changes their number of uses.
func changeCodes(v *frame.Visit, c *codes.Code) error {
	back := strings.TrimSuffix(v.FormPage().Path, "/"+c.Batch) // without a Referer it is the form's own address
	if v.R.FormValue("do") == "end" {
		if !v.IsSure() {
			return v.Ask(v.T("End %s?", c.Name), v.T("End it now"),
				v.T("Nobody can use it any more. Carts and tickets that have it keep it."))
		}
		if err := v.Codes.EndBatch(c.Batch); err != nil {
			return err
		}
		v.Record(i18n.NewText("Promo code %s ended", c.Name))
		return v.Done(back, "%s has ended.", c.Name)
	}
	uses, err := v.WholeField("uses", "“Tickets for each code”")
	if err == nil {
		err = v.Codes.SetUses(c.Batch, int64(uses))
	}
	if err != nil {
		return err
	}
	v.Record(i18n.NewText("Promo code %s: uses set to %s", c.Name, uses))
	return v.Done(back, "%s is changed.", c.Name)
}
