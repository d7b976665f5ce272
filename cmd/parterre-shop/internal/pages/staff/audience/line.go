package audience

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

const lineRoute = "/staff/events/{event}/line"

// linePart has the people on an event's waiting list, for the box office.
type linePart struct {
	*catalog.Event
	Wanted           string // an address
	People           []waiter
	Previous, Onward int // pages, from 1; 0 = there is none
}

// waiter is a person on the list, in words.
type waiter struct {
	notices.Waiter
	Who, Also, State string
}

func readLine(v *frame.Visit, e *catalog.Event) (_ *linePart, err error) {
	const lastPage = 1 << 20
	p := &linePart{Event: e}
	if v.Field("mail") != "" {
		if p.Wanted, err = v.MailField("mail"); err != nil {
			return nil, err
		}
	}
	number, _ := strconv.Atoi(v.Field("part")) // anything else is the first page
	p.Previous = min(max(number, 1), lastPage) - 1
	filter := notices.Filter{Mail: p.Wanted, Page: p.Previous, Addresses: true}
	people, hasMore, err := v.Notify.ReadWaiters(v.R.Context(), e.Key(), filter)
	if err != nil {
		return nil, err
	}
	if hasMore {
		p.Onward = p.Previous + 2
	}
	for i := range people {
		w := &people[i]
		p.People = append(p.People, waiter{*w, nameOf(v, w), wishText(v, w.Wish), stateOf(v, w)})
	}
	return p, nil
}

func nameOf(v *frame.Visit, w *notices.Waiter) string {
	return cmp.Or(w.Mail, v.T("A phone, without an address"))
}

func stateOf(v *frame.Visit, w *notices.Waiter) string {
	switch {
	case !w.IsConfirmed:
		return v.T("Address not confirmed")
	case w.Step == "":
		return v.T("Number %d in line", w.Position)
	case w.Until == 0:
		return v.T("An offer is being made")
	case sale.Paying.Has(w.Step):
		return v.T("Paying for the offer")
	}
	return v.T("Offer until %s", v.When(w.Until))
}

// wishText returns what a wish says besides its number and category.
func wishText(v *frame.Visit, w notices.Wish) string {
	var wheelchairs, also string
	if w.Wheelchairs > 0 {
		wheelchairs = v.T("Wheelchair spaces: %d", w.Wheelchairs)
	}
	var options []string
	for _, o := range w.Options() {
		options = append(options, v.Words.T("wish_"+o.Name))
	}
	if len(options) > 0 {
		also = v.T("Also takes: %s", strings.Join(options, "; "))
	}
	return ticket.Join(" · ", wheelchairs, also)
}

func removeFromLine(v *frame.Visit, e *catalog.Event) error {
	id := v.Field("person")
	if id == "" {
		return frame.ErrIncomplete
	}
	found, _, err := v.Notify.ReadWaiters(v.R.Context(), e.Key(), notices.Filter{ID: id, Addresses: true})
	switch {
	case err != nil:
		return err
	case len(found) == 0: // as after a second click
	case !v.IsSure():
		return v.Ask(v.T("Take %s off the waiting list?", nameOf(v, &found[0])), v.T("Take off the list"),
			v.T("The place in line is lost. No email is sent."),
			v.T("The seats of an open offer go to the next in line, unless they are already paid."))
	default:
		if err := v.Notify.Remove(v.R.Context(), &found[0]); err != nil {
			return err
		}
		v.Record(i18n.NewText("A person was taken off the waiting list of %s.", e.Key()))
	}
	return v.Done(v.EventPath("/line"), "This person is no longer on the list.")
}
