package web

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
)

// freshBallot is how long pages cache a ballot and its record.
const freshBallot = time.Second

// ballotPage has a ballot's form and steps.
type ballotPage struct {
	*ballot.Ballot
	Choices *ballot.Choices
	About   about
	IsSent  bool
	IsDemo  bool // the chain is not drand's
}

// ballotOf returns the cached ballot of an event, or nil.
func (v *visit) ballotOf(e *catalog.Event) (*ballot.Ballot, error) {
	if !e.HasBallot || e.IsCancelled() || !e.IsAnnounced() {
		return nil, nil
	}
	return v.ballots.Read(v.r.Context(), e.Key(), freshBallot, func(ctx context.Context) (*ballot.Ballot, error) {
		return v.Ballots.Of(ctx, e.Key())
	})
}

// pendingBallot returns the ballot that covers all of some dates and is not drawn yet, or nil.
func (v *visit) pendingBallot(dates ...*catalog.Event) (found *ballot.Ballot, _ error) {
	for _, e := range dates {
		if e.IsCancelled() || e.IsOver() {
			continue
		}
		b, err := v.ballotOf(e)
		if b == nil || b.Phase == ballot.Drawn || found != nil && found.Name != b.Name {
			return nil, err
		}
		found = b
	}
	return found, nil
}

// hasAllotment reports whether the visitor's code or membership opens places, which stay on sale during a ballot.
func (v *visit) hasAllotment(e *catalog.Event) bool {
	r, _ := v.rightsAt(e) // the event's own page reports an error
	_, needed, _ := v.reach(e, &r)
	return needed.IsMember || needed.Code != nil
}

// ballotOffer returns what a list says of a date before its draw.
func (v *visit) ballotOffer(b *ballot.Ballot, e *catalog.Event) offer {
	day := v.At(e.Zone).ShortDay
	switch b.Phase {
	case ballot.Planned:
		return offer{State: v.T("lot_state_coming", day(&b.Opens)), chance: comesLater, opens: b.Opens}
	case ballot.Open:
		return offer{State: v.T("lot_state_open", day(&b.Closes)), chance: comesLater}
	}
	return offer{State: v.T("lot_state_closed", day(&b.Draws)), chance: comesLater, opens: b.Draws}
}

// namedBallot reads the ballot that a path names.
func (v *visit) namedBallot() (*ballot.Ballot, error) {
	b, err := v.Ballots.Named(v.r.Context(), v.r.PathValue("ballot"))
	if b == nil {
		return nil, cmp.Or(err, errNotFound)
	}
	return b, err
}

// ballotPage reads a ballot's page. A ballot of drafts is not found. One whose dates are all cancelled has no choices.
func (v *visit) ballotPage(b *ballot.Ballot) (*ballotPage, error) {
	choices, err := v.Ballots.Choices(v.r.Context(), b)
	if err != nil {
		return nil, err
	}
	var first *catalog.Event
	if len(choices.Dates) > 0 {
		first = choices.Dates[0]
	} else if all := slices.Concat(b.Cancelled, b.Dates); b.Count == 0 || len(all) == 0 {
		return nil, errNotFound
	} else if first, err = v.Catalog.Event(v.r.Context(), all[0]); err != nil {
		return nil, err
	}
	v.Words = v.At(first.Zone)
	return &ballotPage{Ballot: b, Choices: choices, About: aboutOf(v.Words, first), IsDemo: v.Ballots.Chain.Key != ""}, nil
}

// IsOpen reports whether wishes can be made and changed.
func (p *ballotPage) IsOpen() bool { return p.Phase == ballot.Open && len(p.Choices.Dates) > 0 }

// IsPastEntry reports whether the first of the steps is behind the visitor.
func (p *ballotPage) IsPastEntry() bool { return p.IsClosed() }

// Where returns the venue of a date, if the ballot's dates have several.
func (p *ballotPage) Where(e *catalog.Event) string {
	place := e.Venue(p.About.Words)
	if slices.ContainsFunc(p.Choices.Dates, func(d *catalog.Event) bool { return d.Venue(p.About.Words) != place }) {
		return cmp.Or(place.Town, place.Name)
	}
	return ""
}

// Category returns the name of a category, with the price of a ticket.
func (p *ballotPage) Category(key string) string {
	name := key
	for _, e := range p.Choices.Dates {
		if _, isSold := e.Prices[key]; isSold {
			name = e.NamedIn(p.About.Lang).CategoryName(key)
		}
	}
	return name + ", " + p.Price(key, 1, false)
}

// Price returns what some tickets cost with their fees, at the dearest date. isOrder adds the fees per order.
func (p *ballotPage) Price(category string, quantity int, isOrder bool) string {
	var sums []int64
	for _, e := range p.Choices.Dates {
		usual := e.UsualType(false)
		each := e.PriceWithFees(usual, category)
		if _, isSold := e.Prices[category]; isSold && isOrder {
			sums = append(sums, int64(quantity-1)*each+e.PriceAlone(e.Price(usual, category)))
		} else if isSold {
			sums = append(sums, int64(quantity)*each)
		}
	}
	if len(sums) == 0 {
		return "–"
	}
	most := p.About.Money(slices.Max(sums), p.About.Currency)
	if slices.Min(sums) < slices.Max(sums) {
		return p.About.T("lot_up_to", most)
	}
	return most
}

// showBallot shows a ballot's page. Its form has all dates ticked.
func (v *visit) showBallot(b *ballot.Ballot) error {
	p, err := v.ballotPage(b)
	if err != nil {
		return err
	}
	p.IsSent = v.r.URL.Query().Has("sent")
	usual := url.Values{"date": p.Dates, "places": {"2"}}
	return v.send(http.StatusOK, "ballot", &view{Title: p.About.Title(), Data: p, Typed: usual})
}

// wish reads the wish of a form. The service checks it.
func (v *visit) wish() ballot.Wish {
	f := v.r.PostForm
	quantity, _ := strconv.Atoi(f.Get("places")) // 0 is refused
	return ballot.Wish{Dates: f["date"], Quantity: quantity, Category: f.Get("category"), Name: f.Get("name")}
}

// enter takes a ballot's form. It answers the same for new and known addresses.
func (v *visit) enter(b *ballot.Ballot) error {
	p, err := v.ballotPage(b)
	if err != nil {
		return err
	}
	request := &ballot.Request{Wish: v.wish(), Address: v.r.PostFormValue("mail"), Language: v.Lang, Origin: v.origin()}
	if err := v.Ballots.Enter(v.r.Context(), b, request); err != nil {
		return v.showRefused(err, "ballot", &view{Title: p.About.Title(), Data: p, Typed: v.r.PostForm})
	}
	return v.goTo("/b/" + b.Name + "?sent#dates")
}

// showRefused shows a page again, with the reason why the ballot has refused its form. It returns all other errors.
func (v *visit) showRefused(err error, page string, shown *view) error {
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
	return v.send(status, page, shown)
}

// sendRecord sends a ballot's public record, which outlasts its dates.
func (v *visit) sendRecord(b *ballot.Ballot) error {
	if b.Count == 0 { // its dates may be drafts
		if _, err := v.ballotPage(b); err != nil {
			return err
		}
	}
	name := b.Name + " " + string(b.Phase) // a draw counts at once
	text, err := v.records.Read(v.r.Context(), name, freshBallot, func(ctx context.Context) ([]byte, error) {
		record, err := v.Ballots.Record(ctx, b)
		if err != nil {
			return nil, err
		}
		return json.Marshal(record)
	})
	if err == nil {
		v.w.Header().Set("Cache-Control", "public, max-age=60")
		v.w.Header().Set(allowOrigin, "*")
	}
	return v.sendFile("application/json", text, err)
}
