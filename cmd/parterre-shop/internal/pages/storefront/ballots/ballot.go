package ballots

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// ballotPage has a ballot's form and steps.
type ballotPage struct {
	*ballot.Ballot
	Choices *ballot.Choices
	About   site.About
	IsSent  bool
	IsDemo  bool // the chain is not drand's
}

// namedBallot reads the ballot that a path names.
func namedBallot(v *site.Visit) (*ballot.Ballot, error) {
	b, err := v.Ballots.Named(v.R.Context(), v.R.PathValue("ballot"))
	if err != nil {
		return nil, err
	}
	if b == nil {
		return nil, site.ErrNotFound
	}
	return b, nil
}

// readBallotPage reads a ballot's page. A ballot of drafts is not found. One whose dates are all cancelled has no
// choices.
func readBallotPage(v *site.Visit, b *ballot.Ballot) (*ballotPage, error) {
	choices, err := v.Ballots.Choices(v.R.Context(), b)
	if err != nil {
		return nil, err
	}
	var first *catalog.Event
	if len(choices.Dates) > 0 {
		first = choices.Dates[0]
	} else if all := slices.Concat(b.Cancelled, b.Dates); b.Count == 0 || len(all) == 0 {
		return nil, site.ErrNotFound
	} else if first, err = v.Catalog.Event(v.R.Context(), all[0]); err != nil {
		return nil, err
	}
	p := &ballotPage{
		Ballot: new(*b), Choices: choices, About: site.AboutOf(v.Words, first), IsDemo: v.Ballots.Chain.Key != "",
	}
	for _, at := range []*time.Time{&p.Opens, &p.Closes, &p.Draws} {
		*at = first.InZone(at.UnixMilli())
	}
	if site.IsOnTour(v.Words, &catalog.Production{Event: first, Dates: choices.Dates}) {
		p.About.Where = shows.Place{}
	}
	return p, nil
}

// IsOpen reports whether wishes can be made and changed.
func (p *ballotPage) IsOpen() bool { return p.Phase == ballot.Open && len(p.Choices.Dates) > 0 }

// IsPastEntry reports whether the first of the steps is behind the visitor.
func (p *ballotPage) IsPastEntry() bool { return p.IsClosed() }

// Where returns the venue of a date, if the ballot's dates have several.
func (p *ballotPage) Where(e *catalog.Event) string {
	if place := e.Venue(p.About.Words); place != p.About.Where {
		return cmp.Or(place.Town, place.Name)
	}
	return ""
}

// Category returns the name of a category, with the price of a ticket at some dates.
func (p *ballotPage) Category(dates []*catalog.Event, key string) string {
	name := key
	price := p.dearest(dates, key, func(e *catalog.Event) int64 {
		name = e.NamedIn(p.About.Lang).CategoryName(key)
		return e.PriceWithFees(e.UsualType(false), key)
	})
	return name + ", " + price
}

// Total returns what an order costs at some dates, with all fees.
func (p *ballotPage) Total(dates []*catalog.Event, category string, quantity int) string {
	return p.dearest(dates, category, func(e *catalog.Event) int64 {
		usual := e.UsualType(false)
		return int64(quantity-1)*e.PriceWithFees(usual, category) + e.PriceAlone(e.Price(usual, category))
	})
}

// Fee returns the fees per order at some dates; "" = they have none.
func (p *ballotPage) Fee(dates []*catalog.Event) string {
	if !slices.ContainsFunc(dates, func(e *catalog.Event) bool { return e.OrderFee() > 0 }) {
		return ""
	}
	return p.dearest(dates, "", (*catalog.Event).OrderFee)
}

// dearest returns the highest amount in each currency, of the dates that sell a category; "" = of all dates.
func (p *ballotPage) dearest(dates []*catalog.Event, category string, amount func(*catalog.Event) int64) string {
	sums := map[string][]int64{}
	for _, e := range dates {
		if _, isSold := e.Prices[category]; isSold || category == "" {
			sums[e.Currency] = append(sums[e.Currency], amount(e))
		}
	}
	var texts []string
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		most := slices.Max(sums[currency])
		text := p.About.Money(most, currency)
		if slices.Min(sums[currency]) < most {
			text = p.About.T("lot_up_to", text)
		}
		texts = append(texts, text)
	}
	return cmp.Or(strings.Join(texts, " / "), "–")
}

// Show shows a ballot's page. Its form has all dates ticked.
func Show(v *site.Visit, b *ballot.Ballot) error {
	p, err := readBallotPage(v, b)
	if err != nil {
		return err
	}
	usual := url.Values{"date": p.Dates, "places": {"2"}}
	return pages.Send(v, http.StatusOK, "ballot", &site.View{Title: p.About.Title(), Data: p, Typed: usual})
}

// readWish reads the wish of a form. The service checks it.
func readWish(v *site.Visit) ballot.Wish {
	f := v.R.PostForm
	quantity, _ := strconv.Atoi(f.Get("places")) // 0 is refused
	return ballot.Wish{Dates: f["date"], Quantity: quantity, Category: f.Get("category"), Name: f.Get("name")}
}

// enter takes a ballot's form. It answers the same for new and known addresses.
func enter(v *site.Visit, b *ballot.Ballot) error {
	p, err := readBallotPage(v, b)
	if err != nil {
		return err
	}
	request := &ballot.Request{Wish: readWish(v), Address: v.R.PostFormValue("mail"), Language: v.Lang, Origin: v.Origin()}
	if err := v.Ballots.Enter(v.R.Context(), b, request); err != nil {
		return showRefused(v, err, "ballot", &site.View{Title: p.About.Title(), Data: p, Typed: v.R.PostForm})
	}
	p.IsSent = true // without a redirect, so that the address is in no URL
	return pages.Send(v, http.StatusOK, "ballot", &site.View{Title: p.About.Title(), Data: p, Typed: v.R.PostForm})
}

// showRefused shows a page again, with the reason why the ballot has refused its form. It returns all other errors.
func showRefused(v *site.Visit, err error, page string, shown *site.View) error {
	faults, hasFaults := errors.AsType[ballot.Faults](err)
	refusal, isRefused := errors.AsType[ballot.Refusal](err)
	status := http.StatusConflict
	switch {
	case hasFaults:
		status = http.StatusUnprocessableEntity
	case refusal == ballot.ErrTooMany:
		status = http.StatusTooManyRequests
	case !isRefused:
		return err
	}
	shown.Wrong = map[string]string{"form": v.T(string(refusal))}
	for field, key := range faults {
		shown.Wrong[field] = v.T(key)
	}
	return pages.Send(v, status, page, shown)
}

// sendRecord sends a ballot's public record, which outlasts its dates.
func (a *area) sendRecord(v *site.Visit, b *ballot.Ballot) error {
	if b.Count == 0 { // its dates may be drafts
		if _, err := readBallotPage(v, b); err != nil {
			return err
		}
	}
	name := b.Name + " " + string(b.Phase) // a draw counts at once
	fresh := v.Catalog.Pauses().EventCache
	text, err := a.records.Read(v.R.Context(), name, fresh, func(ctx context.Context) ([]byte, error) {
		record, err := v.Ballots.Record(ctx, b)
		if err != nil {
			return nil, err
		}
		return json.Marshal(record)
	})
	if err == nil {
		v.W.Header().Set("Cache-Control", "public, max-age=60")
		v.W.Header().Set(site.AllowOrigin, "*")
	}
	return v.SendFile("application/json", text, err)
}
