package figures

import (
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// task is something that needs the staff, with the link that leads to it.
type task struct{ About, Text, Path, Button string }

// maxTasks is how many tasks of a kind a page shows.
const maxTasks = 5

// shopTasks returns what needs the user in the whole shop.
func shopTasks(v *frame.Visit, events []*catalog.Event) (tasks []task, err error) {
	if v.Has(frame.BoxOffice) {
		if frame.MoneyBadge(v) != "" {
			tasks = append(tasks, task{"", v.T("There are open items."), "/staff/money", v.T("See the open items")})
		}
		mails, err := lostMails(v, events)
		if err != nil {
			return nil, err
		}
		ofServer, err := mailTasks(v, events)
		if err != nil {
			return nil, err
		}
		tasks = slices.Concat(tasks, ofServer, mails)
	}

	ofEvents, err := eventTasks(v, events)
	if err != nil {
		return nil, err
	}
	warnings, err := warningTasks(v)
	if err != nil {
		return nil, err
	}
	ofSetup, err := setupTasks(v)
	if err != nil {
		return nil, err
	}

	return slices.Concat(warnings, tasks, ofEvents, ofSetup), nil
}

// warningTasks returns the warnings about proxies, guarded settings and backups.
func warningTasks(v *frame.Visit) ([]task, error) {
	ofChanges, err := changeTasks(v)
	if err != nil {
		return nil, err
	}
	ofBackup, err := backupTasks(v)
	if err != nil {
		return nil, err
	}
	return slices.Concat(addressTasks(v), ofChanges, ofBackup), nil
}

// showWarnings shows the first page of an admin who may see no events. Without warnings it leads to the page People.
func showWarnings(v *frame.Visit) error {
	warnings, err := warningTasks(v)
	if err != nil {
		return err
	}
	if len(warnings) == 0 {
		return v.GoTo("/staff/people")
	}
	return v.Show("warnings", "Overview", warnings)
}

// backupTasks returns a task for each warning about backups. The tasks have no link, since no page can mend that.
func backupTasks(v *frame.Visit) (tasks []task, _ error) {
	if !setsUp(v) {
		return nil, nil
	}

	warnings, err := v.House.BackupWarnings(v.R.Context())
	if err != nil {
		return nil, err
	}
	for _, warning := range warnings {
		tasks = append(tasks, task{Text: v.Translate(warning)})
	}
	return tasks, nil
}

// changeTasks points a manager to the recent changes of others. A user of an API key or a provider gets no mail.
func changeTasks(v *frame.Visit) ([]task, error) {
	if !v.Has(frame.Manager) {
		return nil, nil
	}

	hasNews, err := v.People.Audit.HasNewsFor(v.R.Context(), v.Me.Key, time.Now().AddDate(0, 0, -7))
	if err != nil {
		return nil, err
	}
	if !hasNews {
		return nil, nil
	}

	text := v.T("Somebody else has changed bank account, payments or email in the last 7 days.")
	return []task{{Text: text, Path: securitylog.Path, Button: v.T("See the security log")}}, nil
}

// lostMails returns a task for each order of a coming event whose address the mail server has refused, if the
// user may open that order.
func lostMails(v *frame.Visit, events []*catalog.Event) (tasks []task, err error) {
	coming := map[string]*catalog.Event{}
	for _, e := range events {
		if !e.IsPast() {
			coming[e.Key()] = e
		}
	}

	isComing := func(event string) bool { return coming[event] != nil }
	ids, err := v.Books.LostMails(v.R.Context(), isComing)
	if err != nil {
		return nil, err
	}

	for i := 0; i < len(ids) && len(tasks) < maxTasks; i++ {
		p, err := v.Sale.Find(v.R.Context(), ids[i])
		if err != nil {
			return nil, err
		}
		if at := slices.IndexFunc(p.Dates(), isComing); at >= 0 && v.Catalog.Events.Covers(p.Events()) {
			tasks = append(tasks, task{
				v.EventName(coming[p.Dates()[at]]), v.T("An email with tickets came back."), "/staff/orders/" + p.ID,
				v.T("Correct the address"),
			})
		}
	}
	return tasks, nil
}

// eventTasks returns what a planner has to do for some events.
func eventTasks(v *frame.Visit, events []*catalog.Event) (tasks []task, err error) {
	if !v.Has(frame.Planner) {
		return nil, nil
	}
	stocks, err := v.Catalog.Stocks(v.R.Context(), "")
	if err != nil {
		return nil, err
	}
	if tasks, err = ballotTasks(v, events); err != nil {
		return nil, err
	}
	for _, e := range events {
		if len(tasks) >= maxTasks {
			break
		}
		if e.IsPast() || e.IsOver() || e.IsCancelled() {
			continue
		}
		t, err := taskOf(v, e, stocks[e.Key()])
		if err != nil {
			return nil, err
		}
		if t.Text != "" {
			t.About, t.Path = v.EventName(e), "/staff/events/"+e.Key()+t.Path
			tasks = append(tasks, t)
		}
	}
	return tasks, nil
}

// ballotTasks returns a task for each ballot of some events that should have been drawn.
func ballotTasks(v *frame.Visit, events []*catalog.Event) (tasks []task, _ error) {
	overdue, err := v.Ballots.Overdue(v.R.Context())
	if err != nil {
		return nil, err
	}

	for _, e := range events {
		if slices.Contains(overdue, e.Key()) {
			text := v.T("The ballot is not drawn, because the random number has not come.")
			tasks = append(tasks, task{e.Title(), text, "/staff/events/" + e.Key() + "/ballot", v.T("Draw by hand")})
		}
	}
	return tasks, nil
}

// taskOf returns an event's most urgent task, whose path is below the event's. A task without a text is none.
func taskOf(v *frame.Visit, e *catalog.Event, stock *catalog.Stock) (task, error) {
	switch {
	case len(e.Prices) == 0:
		return task{Text: v.T("It has no prices yet."), Path: "/prices", Button: v.T("Set the prices")}, nil
	case e.State == "draft" && e.SaleOpensAt != nil:
		return task{
			Text:   v.T("The sale is to begin on %s, but a draft does not go on sale by itself.", v.InSentence(e.SaleOpensAt)),
			Button: v.T("Open the event"),
		}, nil
	case e.State == "paused":
		change, err := v.Planner.ChangeOf(v.R.Context(), e.Key())
		if err != nil {
			return task{}, err
		}
		if change != nil {
			text := v.T("The sale is paused for a change of the seating plan.")
			return task{Text: text, Path: "/hall", Button: v.T("Finish it")}, nil
		}
		return task{Text: v.T("The sale is paused."), Button: v.T("Open the event")}, nil
	case stock.IsSoldOut() && !e.HasBallot:
		return soldOutTask(v, e)
	}
	return task{}, nil
}

func soldOutTask(v *frame.Visit, e *catalog.Event) (task, error) {
	allotments, err := v.Catalog.Allotments(v.R.Context(), e.Key())
	if err != nil {
		return task{}, err
	}
	for _, a := range allotments {
		if a.Allotment != planner.Blocked && a.Allotment != catalog.Waiting && a.Free > 0 && !a.Released {
			return task{
				Text: v.T("It is sold out. Still in the allotment “%s”: %s.", a.Allotment, v.Count(a.Free, "seat")),
				Path: "/allotments", Button: v.T("See the allotments"),
			}, nil
		}
	}
	waiting, err := v.Books.Waiting(v.R.Context(), e.Key())
	if err != nil {
		return task{}, err
	}
	if waiting == 0 {
		return task{}, nil
	}
	return task{
		Text: v.T("It is sold out. On the waiting list: %s.", v.Count(waiting, "person|people")),
		Path: "/dates", Button: v.T("Add a performance"),
	}, nil
}
