package figures

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// readyPage is the first page of a shop that is closed.
type readyPage struct {
	Steps  []shopsettings.Step
	Done   int
	Next   int // the first step that is not done; -1 = there is none
	People int
	Tasks  []task
}

// Left returns how many steps are not done.
func (p *readyPage) Left() int { return len(p.Steps) - p.Done }

// setsUp reports whether the user may do some step of the checklist.
func setsUp(v *frame.Visit) bool {
	return (v.Has(frame.Planner) || v.Has(frame.Operator)) && v.Covers(shows.All)
}

func showReady(v *frame.Visit) (err error) {
	p := &readyPage{}
	if p.Steps, err = v.House.Checklist(v.R.Context()); err != nil {
		return err
	}
	p.Next = slices.IndexFunc(p.Steps, func(s shopsettings.Step) bool { return !s.IsDone })
	for _, s := range p.Steps {
		if s.IsDone {
			p.Done++
		}
	}
	if p.People, err = v.People.Count(v.R.Context()); err != nil {
		return err
	}
	if p.Tasks, err = backupTasks(v); err != nil {
		return err
	}
	return v.Show("ready", "Get ready to sell", p)
}

func openShop(v *frame.Visit) error {
	if err := v.House.Open(v.R.Context()); err != nil {
		return err
	}
	v.Log.Info("the shop was opened", "by", v.Me.Key)
	return v.Done("/staff/", "Your shop is open. Customers can buy at %s.", v.Tickets.URL)
}

func preview(v *frame.Visit) error {
	v.SetCookie(cookies.Preview, v.Sessions.Preview(&v.User))
	return v.GoTo("/")
}

// setupTasks returns the missing steps of the checklist that the user may do.
func setupTasks(v *frame.Visit) (tasks []task, _ error) {
	switch {
	case !setsUp(v):
		return nil, nil
	case v.House.IsClosed:
		return []task{{Text: v.T("Your shop is closed"), Path: "/staff/", Button: v.T("Get ready to sell")}}, nil
	}

	steps, err := v.House.Checklist(v.R.Context())
	if err != nil {
		return nil, err
	}
	for _, s := range steps {
		if !s.IsDone && v.Has(s.Role()) {
			tasks = append(tasks, task{v.Translate(s.Name), v.Translate(s.Text), s.Path, v.Translate(s.Button)})
		}
	}
	return tasks, nil
}
