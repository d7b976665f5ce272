package audience

import (
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// waitingPage is an event's waiting list. Planners set it, and only the box office sees who is waiting.
type waitingPage struct {
	*catalog.Event
	*notices.Line
	Named   *linePart // nil = the user sees only First
	First   []notices.Waiter
	MakeKey string // the command that the shop needs first; "" = none
	Minutes int64  // for which places are kept; 0 = there is no list
	IsOver  bool   // it is set, and cannot keep places any more
}

// Begins returns when the list begins if the event stays sold out.
func (p *waitingPage) Begins() int64 { return p.SoldOutAt + notices.CartTime(p.Event).Milliseconds() }

// Also returns what a wish says besides its number and category.
func (p *waitingPage) Also(v *frame.Visit, w notices.Wish) string { return wishText(v, w) }

func showWaiting(v *frame.Visit, e *catalog.Event) (err error) {
	p := &waitingPage{Event: e, Minutes: max(0, int64(e.Keep/time.Minute)), IsOver: e.Keep > 0 && !notices.HasList(e)}
	if v.Has(frame.Planner) {
		if p.MakeKey, err = keyCommand(v); err != nil {
			return err
		}
	}
	if v.FormVersion == "" { // the routes of the box office change no setting, and so have none
		if v.FormVersion, err = readWaitingVersion(v, e); err != nil {
			return err
		}
	}
	if p.Line, err = v.Notify.ReadLine(v.R.Context(), e.Key()); err != nil {
		return err
	}
	if v.Has(frame.BoxOffice) {
		p.Named, err = readLine(v, e)
	} else {
		p.First, _, err = v.Notify.ReadWaiters(v.R.Context(), e.Key(), notices.Filter{InLine: true})
	}
	if err != nil {
		return err
	}
	return v.Show("waiting", "Waiting list", p)
}

func readWaitingVersion(v *frame.Visit, e *catalog.Event) (string, error) {
	show, err := v.Settings.ReadShow(v.R.Context(), e.ShowScope())
	if err != nil {
		return "", err
	}
	return frame.Digest(e.Keep, show.Keep), nil
}

func setWaiting(v *frame.Visit, e *catalog.Event) error {
	const minMinutes, maxMinutes = 5, 24 * 60
	if e.HasBallot {
		return frame.Invalid("The ballot sets this list. Its entries come before the people who are counted here.")
	}
	minutes, err := v.WholeField("keep", "“Minutes”")
	if err != nil {
		return err
	}
	if minutes != 0 && (minutes < minMinutes || minutes > maxMinutes) {
		return frame.InvalidAt("keep", "Seats can be kept for %d to %d minutes.", minMinutes, maxMinutes)
	}
	if command, err := keyCommand(v); err != nil {
		return err
	} else if command != "" && minutes > 0 {
		return frame.Invalid("The shop needs another key first.")
	}
	keep := shows.Show{Keep: time.Duration(minutes) * time.Minute}
	if minutes == 0 {
		keep.Keep = -time.Minute // so that a wider scope does not count
	}
	scope := e.Key()
	if v.R.FormValue("all") != "" && e.DateOf != "" {
		if err := frame.CheckShow(v, e); err != nil {
			return err
		}
		scope = e.DateOf
		if err := v.Settings.SaveShow(shows.Show{}, e.Key(), shows.KeepColumn); err != nil {
			return err
		}
	}
	if err := v.Settings.SaveShow(keep, scope, shows.KeepColumn); err != nil {
		return err
	}
	if err := v.Notify.LookAt(scope); err != nil {
		return err
	}
	return v.Done(v.EventPath("/waiting"), "The waiting list is set.")
}
