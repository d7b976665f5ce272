package audience

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

const ballotRoute = "/staff/events/{event}/ballot"

// ballotPage has a ballot's settings, figures and groups.
type ballotPage struct {
	*ballot.Ballot // without a phase, if the event has none
	Events         []*catalog.Event
	Entries        map[string]int64 // by state
	Counting       int64
	Total          demand
	Demand         []demand
	Groups         []ballot.Group
	Chain          string // its hash
	DemoNow        int64  // in Unix milliseconds; 0 = ballots follow the real clock
}

// demand compares the places of a category with the wishes, over all dates.
type demand struct {
	Name           string
	Places, Wanted int64
}

// OneIn returns how many places are wanted for each that there is.
func (d demand) OneIn() int64 { return max(1, (d.Wanted+d.Places/2)/max(1, d.Places)) }

// Bars returns the heights, from 2 to 30, of the bars that show when a group's entries came.
func (*ballotPage) Bars(g *ballot.Group) (heights []int64) {
	for _, n := range g.Arrivals {
		heights = append(heights, 2+28*n/max(1, slices.Max(g.Arrivals[:])))
	}
	return heights
}

// readBallot reads the ballot that the path's event has or would join, or the usual settings. A date may have left the
// show since the ballot was saved, so the user's key is checked against the ballot's own dates.
func readBallot(v *frame.Visit) (*ballot.Ballot, error) {
	b, err := v.Ballots.Of(v.R.Context(), v.About.Key())
	if err != nil {
		return nil, err
	}
	if b == nil {
		if b, err = openBallotOfShow(v); err != nil {
			return nil, err
		}
	}

	if b == nil {
		return &ballot.Ballot{Settings: ballot.Settings{OfferHours: 24}}, nil
	}
	if !v.Catalog.Events.Covers(slices.Concat(b.Dates, b.Cancelled)) {
		return nil, frame.ErrOtherEvents
	}
	return b, nil
}

// openBallotOfShow returns a ballot that another date of the show has and that has not closed, or nil.
func openBallotOfShow(v *frame.Visit) (*ballot.Ballot, error) {
	all, err := v.ComingEvents(false)
	if err != nil {
		return nil, err
	}

	for _, e := range catalog.DatesOf(v.About, all) {
		b, err := v.Ballots.Of(v.R.Context(), e.Key())
		if err != nil {
			return nil, err
		}
		if b != nil && !b.IsClosed() {
			return b, nil
		}
	}
	return nil, nil
}

var ballotVersion = frame.VersionWith(readBallot, func(_ *frame.Visit, b *ballot.Ballot) (string, error) {
	return frame.Digest(b.Opens.Unix(), b.Closes.Unix(), b.Draws.Unix(), b.OfferHours, b.IsForMembers), nil
})

func showBallot(v *frame.Visit, b *ballot.Ballot) error {
	ctx, p := v.R.Context(), &ballotPage{Ballot: b, Entries: map[string]int64{}, Chain: beacon.QuicknetHash}
	figures, err := v.Ballots.Figures(ctx, b)
	if err == nil {
		err = p.readDemand(v, figures.Places)
	}
	if err == nil && v.Has(frame.BoxOffice) && b.Phase == ballot.Review {
		p.Groups, err = v.Ballots.Groups(ctx, b)
	}
	if err != nil {
		return err
	}
	for state, count := range figures.Entries {
		p.Entries[string(state)] = count
	}
	p.Counting = figures.Entries[ballot.In] + figures.Entries[ballot.Offered] + figures.Entries[ballot.Bought]
	if v.Ballots.Now != nil {
		p.DemoNow = v.Ballots.Now().UnixMilli()
	}
	return v.Show("ballot", "Ballot", p)
}

// readDemand counts the places that the ballot has kept at its announced dates.
func (p *ballotPage) readDemand(v *frame.Visit, wanted map[string]int64) error {
	choices, err := v.Ballots.Choices(v.R.Context(), p.Ballot)
	if err != nil {
		return err
	}
	p.Events, p.Demand = choices.Dates, make([]demand, len(choices.Categories))
	for i, key := range choices.Categories {
		p.Demand[i] = demand{Name: v.About.CategoryName(key), Wanted: wanted[key]}
		p.Total.Wanted += wanted[key]
	}
	for _, e := range p.Events {
		kept, err := v.Core.Availability(v.R.Context(), e.Key(), client.TakingFrom(catalog.Waiting))
		if client.CodeOf(err) == client.CodeUnknownAllotment { // the places are not kept yet, or no longer
			continue
		} else if err != nil {
			return err
		}
		for _, c := range kept.Categories {
			if i := slices.Index(choices.Categories, c.Category); i >= 0 {
				p.Demand[i].Places += c.Free
				p.Total.Places += c.Free
			}
		}
	}
	return nil
}

func saveBallot(v *frame.Visit, b *ballot.Ballot) (err error) {
	read := func(field, name string, was time.Time) time.Time {
		at, wrong := v.TimeField(field, name)
		switch {
		case v.Field(field) == "":
			wrong = frame.InvalidAt(field, "Enter a day and a time.")
		case v.Field(field) == v.Local(&was): // the form has neither seconds nor an offset
			wrong = nil
		case wrong == nil:
			return *at
		}
		err = cmp.Or(err, wrong)
		return was
	}
	to := ballot.Settings{
		Opens: read("opens", "“Entries open”", b.Opens), Closes: read("closes", "“Entries close”", b.Closes),
		Draws: read("draws", "“The draw”", b.Draws), IsForMembers: v.Field("members_only") != "",
	}
	if err == nil {
		to.OfferHours, err = v.WholeField("offer_hours", "“Hours to pay”")
	}
	if err == nil {
		err = v.Ballots.Save(v.R.Context(), v.About, to, v.IsFor)
	}
	if err != nil {
		return err
	}
	return v.Done(v.EventPath("/ballot"), "The ballot is saved.")
}

// inBallot returns the handler of a form that changes an existing ballot, for planners who have a further role.
func inBallot(role, done string, do func(*frame.Visit, *ballot.Ballot) error) frame.Handler {
	return frame.With(readBallot, func(v *frame.Visit, b *ballot.Ballot) error {
		if err := v.NeedRole(role); err != nil {
			return err
		}
		if b.Phase == "" {
			return frame.Refuse(http.StatusNotFound, "This event has no ballot.")
		}
		if err := do(v, b); err != nil {
			return err
		}
		v.Record(i18n.NewText("Ballot of %s: %s", v.R.PathValue("event"), i18n.Label(done)))
		return v.Done(v.EventPath("/ballot"), done)
	})
}

// countAsOne asks, and then sets all entries of a group aside but one.
func countAsOne(v *frame.Visit, b *ballot.Ballot) error {
	if v.Has(frame.BoxOffice) && b.Phase == ballot.Review && !v.IsSure() {
		return v.Ask(v.T("Count this group as one entry?"), v.T("Yes, count as one"),
			v.T("The lowest entry number stays. All others are set aside, and get an email that says so."))
	}
	return setAside(v)
}

var (
	setAside = inBallot(frame.BoxOffice, "The group counts as one entry.", func(v *frame.Visit, b *ballot.Ballot) error {
		return v.Ballots.CountAsOne(v.R.Context(), b, v.Field("group"), v.Me.Key)
	})
	restoreEntries = inBallot(frame.BoxOffice, "Restored.", func(v *frame.Visit, b *ballot.Ballot) error {
		if group := v.Field("group"); group != "" {
			return v.Ballots.RestoreGroup(v.R.Context(), b, group)
		}
		number, err := v.WholeField("number", "“Entry number”")
		if err != nil {
			return err
		}
		return v.Ballots.Restore(v.R.Context(), b, uint64(max(0, number)))
	})
	pasteSignature = inBallot(frame.Planner, "The ballot is drawn.", func(v *frame.Visit, b *ballot.Ballot) error {
		return v.Ballots.Paste(v.R.Context(), b, v.Field("signature"))
	})
	removeBallot = inBallot(frame.Planner, "The ballot is removed.", func(v *frame.Visit, b *ballot.Ballot) error {
		return v.Ballots.Remove(v.R.Context(), b)
	})
)
