package events

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// pricesPage has a row for each category, and a column for each ticket type.
type pricesPage struct {
	*catalog.Event
	Types []client.TicketType // and empty ones, for more
	Rows  []priceRow
	Known string // the ticket types whose names are translated for buyers
}

type priceRow struct {
	catalog.Part
	Prices []string // by type; "" = as the first
}

// feeKeys are the names of fees that are made here, by what they are for.
var feeKeys = []struct{ per, key string }{{"order", "booking"}, {"ticket", "system"}}

// Fee returns the fee for an order or for a ticket, or nil if there is no such fee.
func (p *pricesPage) Fee(per string) *client.Fee {
	if i := feeFor(p.Fees, per); i >= 0 {
		return &p.Fees[i]
	}
	return nil
}

func feeFor(fees []client.Fee, per string) int {
	return slices.IndexFunc(fees, func(f client.Fee) bool { return f.Per == per })
}

func showPrices(v *frame.Visit, e *catalog.Event) error {
	const columns = 2 // at least
	p := &pricesPage{Event: e, Types: append(slices.Clone(e.TicketTypes), client.TicketType{})}
	p.Known = strings.Join(v.TypeKeys(), ", ")
	if len(p.Types) < columns {
		p.Types = make([]client.TicketType, columns)
	}
	for _, c := range e.Categories {
		row := priceRow{Part: c}
		for i := range p.Types {
			row.Prices = append(row.Prices, priceOf(v, e, i, c.Key))
		}
		p.Rows = append(p.Rows, row)
	}
	return v.Show("prices", "Prices", p)
}

// priceOf returns what a ticket type costs in a category; "" = no price is set. The first type costs the event's
// prices.
func priceOf(v *frame.Visit, e *catalog.Event, column int, category string) string {
	if column >= max(1, len(e.TicketTypes)) {
		return ""
	}
	t := client.TicketType{Prices: e.Prices}
	if column > 0 {
		t = e.TicketTypes[column]
	}
	if price, said := t.Prices[category]; said {
		return v.Amount(price, e.Currency)
	}
	if t.Price != nil {
		return v.Amount(*t.Price, e.Currency)
	}
	return ""
}

func setPrices(v *frame.Visit, e *catalog.Event) error {
	version, err := v.SeenVersion()
	if err != nil {
		return err
	}
	settings := client.Settings{IfVersion: version}
	if settings.Prices, settings.TicketTypes, err = readTypes(v, e); err != nil {
		return err
	}
	if settings.Fees, err = readFees(v, e); err != nil {
		return err
	}
	if err = readLimits(v, e, &settings); err != nil {
		return err
	}
	ticked, err := readAgainstTouts(v, e)
	if err != nil {
		return err
	}
	if err := e.CheckPrices(&settings); err != nil {
		return err
	}
	advice, err := checkSeasons(v, e, settings.TicketTypes)
	if err != nil {
		return err
	}
	var later []*catalog.Event
	if isForLater(v) {
		if later, err = laterDates(v, e); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(append(later, e), func(date *catalog.Event) bool {
		return !maps.Equal(date.Prices, settings.Prices) && slices.ContainsFunc(date.TicketTypes, isPricedSeason)
	}) {
		advice += " " + v.T("Subscriptions keep their prices. Change them here, or under “Marketing”, “Subscriptions”.")
	}
	receipt, err := v.Core.PatchEvent(v.R.Context(), e.Key(), settings)
	if err != nil {
		return err
	}
	advice += warningText(v, receipt.Warnings)
	if err := saveAgainstTouts(v, e, ticked); err != nil {
		return err
	}
	note := v.T("The prices are set. Seats that are in a cart already cost what they did.") + advice
	return doneWithLater(v, e, v.EventPath("/prices"), note, func(model, date *catalog.Event) error {
		return v.Planner.CopyPrices(v.R.Context(), model, date.Key(), &settings)
	})
}

// warningText returns the cluster's warnings about a change in words. Each sentence begins with a space.
func warningText(v *frame.Visit, warnings []string) (text string) {
	if slices.Contains(warnings, "reduced_above_full_price") {
		text += " " + v.T("A reduced ticket type now costs more than the full price. Check the page “Prices”.")
	}
	if slices.Contains(warnings, "allotments_lost") {
		text += " " + v.T("Some blocked or allotted places have other names in the new seating plan, "+
			"or are gone. Check the page “Allotments”.")
	}
	return text
}

// isPricedSeason reports whether a ticket type is of a season, and has prices that do not follow its event's.
func isPricedSeason(t client.TicketType) bool {
	return catalog.IsSeason(t.Key) && (t.Price != nil || len(t.Prices) > 0)
}

// checkSeasons refuses a new ticket type of a season that could never be sold. For other new types of seasons, it
// returns a sentence about the dates that need them, too.
func checkSeasons(v *frame.Visit, e *catalog.Event, types []client.TicketType) (advice string, err error) {
	for _, t := range types {
		isKnown := slices.ContainsFunc(e.TicketTypes, func(had client.TicketType) bool { return had.Key == t.Key })
		if isKnown || !catalog.IsSeason(t.Key) {
			continue
		}
		all, err := v.Settings.ReadSubscriptions(v.R.Context())
		if err != nil {
			return "", err
		}
		stored := all.Owner(t.Key)
		if stored == nil && shows.Group(e.Key()) == e.Key() || stored != nil && !slices.Contains(stored.Events, e.Key()) {
			column := slices.IndexFunc(v.R.PostForm["type"], func(name string) bool { return strings.TrimSpace(name) == t.Key })
			return "", frame.InvalidAt("type#"+strconv.Itoa(column),
				"The name %s is for a subscription. Choose its performances under “Marketing”, “Subscriptions”.", t.Key)
		}
		advice = " " + v.T("The type %s is not copied. Add it to each other performance of its subscription.", t.Key)
	}
	return advice, nil
}

// readTypes reads the table: as many fields "type" as there are columns, and as many of each category. The first column
// has the event's prices, and needs a name only if there are others.
func readTypes(v *frame.Visit, e *catalog.Event) (prices map[string]int64, types []client.TicketType, err error) {
	types = []client.TicketType{}
	for column, name := range v.R.PostForm["type"] {
		t := client.TicketType{
			Key: strings.TrimSpace(name), BoxOfficeOnly: slices.Contains(v.R.PostForm["only"], strconv.Itoa(column)),
		}
		whom := ""
		if all := v.R.PostForm["whom"]; column < len(all) {
			whom = all[column]
		}
		if column == 0 && (whom != "" || t.BoxOfficeOnly) { // only a type with a name can have such a rule
			t.Key = cmp.Or(t.Key, "adult")
		}
		t.Key = typeKey(t.Key, whom)
		if t.Prices, err = readColumn(v, e, column); err != nil {
			return nil, nil, err
		}
		if column == 0 {
			prices, t.Prices = t.Prices, nil
		}
		switch {
		case t.Key != "" || column == 0:
			types = append(types, t)
		case len(t.Prices) > 0 && column >= len(e.TicketTypes): // else the type is to go
			return nil, nil, frame.InvalidAt("type#"+strconv.Itoa(column), "A ticket type has prices and no name.")
		}
	}
	if len(types) > 0 && types[0].Key == "" {
		types[0].Key = "adult"
		if len(types) == 1 {
			types = types[:0]
		}
	}
	return prices, types, nil
}

// readColumn reads the prices of a ticket type. The first type needs a price in every category, so that nothing is
// given away by mistake.
func readColumn(v *frame.Visit, e *catalog.Event, column int) (map[string]int64, error) {
	prices := map[string]int64{}
	for _, c := range e.Categories {
		text, name := "", cmp.Or(c.Name, c.Key)
		if texts := v.R.PostForm["price:"+c.Key]; column < len(texts) {
			text = strings.TrimSpace(texts[column])
		}
		if text == "" && column > 0 {
			continue
		}
		price, err := i18n.ReadAmount(text, e.Currency)
		if err != nil {
			return nil, frame.InvalidAt("price:"+c.Key+"#"+strconv.Itoa(column),
				"The price of %s %s. Enter 0 for free tickets.", name, err)
		}
		prices[c.Key] = price
	}
	return prices, nil
}

// readFees reads what an order and a ticket cost besides, unless they are free. Further fees stay as they are.
func readFees(v *frame.Visit, e *catalog.Event) ([]client.Fee, error) {
	fees := append([]client.Fee{}, e.Fees...)
	for _, f := range feeKeys {
		amount, err := i18n.ReadAmount(cmp.Or(strings.TrimSpace(v.R.FormValue("fee:"+f.per)), "0"), e.Currency)
		if err != nil {
			return nil, frame.InvalidAt("fee:"+f.per, "The booking fee %s.", err)
		}
		switch i := feeFor(fees, f.per); {
		case i >= 0 && amount == 0:
			fees = slices.Delete(fees, i, i+1)
		case i >= 0:
			fees[i].Amount, fees[i].PaidOnly = amount, true
		case amount > 0:
			fees = append(fees, client.Fee{Key: f.key, Per: f.per, Amount: amount, PaidOnly: true})
		}
	}
	return fees, nil
}

const forMembers = catalog.MemberTypes + "-"

// Whom returns the value of the choice “For whom” of a ticket type.
func (*pricesPage) Whom(key string) string {
	switch {
	case catalog.IsHidden(key):
		return "code"
	case catalog.IsForMembers(key):
		return "members"
	}
	return ""
}

// TypeName returns a ticket type's key without the beginning that typeKey adds again.
func (p *pricesPage) TypeName(key string) string {
	for _, beginning := range []string{catalog.HiddenTypes, forMembers} {
		if name, found := strings.CutPrefix(key, beginning); found && typeKey(name, p.Whom(key)) == key {
			return name
		}
	}
	return key
}

// typeKey returns the key of a ticket type. A name that has such a beginning already keeps it.
func typeKey(name, whom string) string {
	switch {
	case name == "":
	case whom == "code" && !catalog.IsHidden(name):
		return catalog.HiddenTypes + name
	case whom == "members" && !catalog.IsForMembers(name):
		return forMembers + name
	}
	return name
}
