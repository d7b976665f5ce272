package ballots

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// entryPage shows what has become of an entry in a ballot.
type entryPage struct {
	*ballotPage
	Entry     *ballot.Entry
	Stage     ballot.State // the entry's state, or else "late", "dateless", "waiting" or "pending"
	Wished    []*catalog.Event
	Offer     *site.OrderPage // nil = no seats are kept
	KeptUntil *time.Time
	notices.Standing
}

// readEntry reads the page of the entry that the request's link names.
func readEntry(v *site.Visit) (*entryPage, error) {
	e, err := v.Ballots.Entry(v.R.Context(), v.R.PathValue("link"))
	if err != nil {
		return nil, err
	}
	if e == nil {
		return nil, site.ErrNotFound
	}

	p := &entryPage{Entry: e, Stage: e.State}
	if p.ballotPage, err = readBallotPage(v, e.Ballot); err != nil {
		return nil, err
	}
	p.Wished = slices.DeleteFunc(slices.Clone(p.Choices.Dates), func(d *catalog.Event) bool {
		return !slices.Contains(e.Dates, d.Key()) || d.IsOver()
	})

	switch hasClosed := p.Phase != ballot.Planned && !p.IsOpen(); {
	case e.State == ballot.Asked && hasClosed:
		p.Stage = "late"
	case e.State == ballot.In && hasClosed && len(p.Wished) == 0:
		p.Stage = ballot.Left
	case e.State == ballot.In && len(p.Wished) == 0:
		p.Stage = "dateless"
	case e.State == ballot.In && e.Rank > 0:
		p.Stage = "waiting"
		p.Standing, err = v.Notify.StandingOf(v.R.Context(), e)
	case e.State == ballot.Offered:
		err = readOffer(v, p)
	}
	return p, err
}

// readOffer reads the seats that are kept for an entry. A paid order gets no link: staff may correct its address.
func readOffer(v *site.Visit, page *entryPage) error {
	p, err := v.Sale.Find(v.R.Context(), page.Entry.Offer)
	switch {
	case err != nil && !errors.Is(err, sale.ErrNotFound):
		return err
	case err == nil && p.SoldAt > 0:
		page.Stage = ballot.Bought
	case err != nil, p.PlaceCount() == 0, sale.GivenUp.Has(p.Step): // the entry will follow
		page.Stage = "pending"
	default:
		if page.Offer, err = site.PageOf(v, p); err == nil {
			page.KeptUntil = new(page.Offer.Event.InZone(p.PayUntil))
		}
		return err
	}
	return nil
}

// IsPastEntry reports whether the entry is confirmed.
func (p *entryPage) IsPastEntry() bool { return p.Entry.Number > 0 }

// KnowsAhead reports whether all people before the entry were counted.
func (p *entryPage) KnowsAhead() bool { return p.Ahead >= 0 && p.Ahead < notices.MaxAhead }

// Dots returns the classes of the dots that picture the line. In a long line, a dot stands for several ranks.
func (p *entryPage) Dots() []string {
	const maxDots = 28 * 12
	each := (p.Count + maxDots - 1) / maxDots
	dots := make([]string, (p.Count+each-1)/each)
	for i := range min(uint64(p.Reached), p.Count) / each {
		dots[i] = "had"
	}
	dots[(p.Entry.Rank-1)/each] = "you"
	return dots
}

func entryView(v *site.Visit, p *entryPage) *site.View {
	e := p.Entry
	wish := url.Values{"date": e.Dates, "places": {strconv.Itoa(e.Quantity)}, "category": {e.Category}, "name": {e.Name}}
	shown := &site.View{Title: v.T("lot_" + string(p.Stage)), Data: p, Typed: wish}
	if p.Stage == "pending" {
		shown.Refresh = site.RefreshLater
	}
	return shown
}

// showEntry changes nothing, since mail scanners open links.
func showEntry(v *site.Visit, p *entryPage) error {
	return pages.Send(v, http.StatusOK, "entry", entryView(v, p))
}

// decideEntry confirms, changes or withdraws an entry.
func decideEntry(v *site.Visit, p *entryPage) (err error) {
	shown, next := entryView(v, p), v.R.URL.Path
	switch ctx := v.R.Context(); v.R.PostFormValue("do") {
	case "confirm":
		err = v.Ballots.Confirm(ctx, p.Entry)
	case "change":
		shown.Typed, err = v.R.PostForm, v.Ballots.Change(ctx, p.Entry, readWish(v))
	case "withdraw":
		err = v.Ballots.Withdraw(ctx, p.Entry)
		if p.Entry.State == ballot.Asked { // it is deleted
			next = "/b/" + p.Name + "?note=lot_deleted"
		}
	}
	if err != nil {
		return showRefused(v, err, "entry", shown)
	}
	return v.GoTo(next)
}
