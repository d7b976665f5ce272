package events

import (
	"cmp"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// toutsPage has the settings that keep touts out. The route of the prices takes its fields, too.
type toutsPage struct{ *catalog.Event }

func showTouts(v *frame.Visit, e *catalog.Event) error {
	return v.Show("touts", "Against touts", &toutsPage{e})
}

func setTouts(v *frame.Visit, e *catalog.Event) error {
	ticked, err := readAgainstTouts(v, e)
	if err != nil {
		return err
	}
	if err := saveLimits(v, e); err != nil {
		return err
	}
	if err := saveAgainstTouts(v, e, ticked); err != nil {
		return err
	}
	return doneWithLater(v, e, v.EventPath("/touts"), v.T("Saved."), func(_, date *catalog.Event) error {
		return saveLimits(v, date)
	})
}

// saveLimits gives an event the form's limits, if it has others.
func saveLimits(v *frame.Visit, e *catalog.Event) error {
	var limits client.Settings
	if err := readLimits(v, e, &limits); err != nil {
		return err
	}
	if limits.MaxPlacesPerBuyer == nil {
		return nil
	}
	_, err := v.Core.PatchEvent(v.R.Context(), e.Key(), limits)
	return err
}

// readLimits reads how many places a person and an order may have. It sets only what has changed, so later dates keep
// their own limits. A form may lack either field.
func readLimits(v *frame.Visit, e *catalog.Event, to *client.Settings) (err error) {
	perPerson := e.MaxPlacesPerBuyer
	if v.R.PostForm.Has("per_person") {
		if perPerson, err = v.WholeField("per_person", "“Places for each person”"); err != nil {
			return err
		}
	}
	if perPerson < 0 || perPerson > seatmap.MaxPlacesPerBuyer {
		return frame.InvalidAt("per_person", "“Places for each person” must be empty, or 1 to %d.", seatmap.MaxPlacesPerBuyer)
	}

	perOrder := e.MaxPlacesPerHold
	limit := min(cmp.Or(perPerson, seatmap.MaxPlacesPerHold), seatmap.MaxPlacesPerHold)
	if v.R.PostForm.Has("per_order") {
		if perOrder, err = v.LimitField(max(limit, perOrder)); err != nil {
			return err
		}
	}

	if perPerson != e.MaxPlacesPerBuyer {
		to.MaxPlacesPerBuyer = &perPerson
		perOrder = min(perOrder, limit)
	}
	if perOrder != e.MaxPlacesPerHold {
		to.MaxPlacesPerHold = &perOrder
	}
	return nil
}

// CanBind reports whether the page has the box for bound tickets. Without a date, their codes would never come.
func (p *toutsPage) CanBind() bool { return p.IsBound || p.StartsAt != nil && !p.Kind.IsNoEvent() }

// readBound reads whether the tickets of a show stay with their buyer. A box that the user has not touched changes
// nothing, since a colleague may have changed it at another date. People who have bought or entered keep their terms.
func readBound(v *frame.Visit, e *catalog.Event) (isBound bool, _ error) {
	isBound = v.Field("bound") != ""
	if isBound == (v.Field("was_bound") != "") || isBound == e.IsBound || !(&toutsPage{Event: e}).CanBind() {
		return e.IsBound, nil
	}

	if err := frame.CheckShow(v, e); err != nil {
		return false, err
	}
	if !isBound {
		return false, nil
	}

	all, err := v.AllEvents()
	if err != nil {
		return false, err
	}
	for _, date := range catalog.DatesOf(e, all) {
		sold, err := v.Gates.Attendance(v.R.Context(), date.Key())
		if err != nil {
			return false, err
		}
		b, err := v.Ballots.Of(v.R.Context(), date.Key())
		if err != nil {
			return false, err
		}
		if sold.Tickets > 0 || b != nil && b.Count > 0 {
			return false, frame.InvalidAt("bound", "Tickets can be bound only until the first sale or entry.")
		}
	}
	return true, nil
}

// readKnownPayers reads whether the limits of a show leave out the payment methods that name no payer. As in readBound,
// an untouched box changes nothing.
func readKnownPayers(v *frame.Visit, e *catalog.Event) (areNeeded bool, _ error) {
	areNeeded = v.Field("known_payers") != ""
	if areNeeded == (v.Field("had_known_payers") != "") || areNeeded == e.NeedsKnownPayers {
		return e.NeedsKnownPayers, nil
	}
	return areNeeded, frame.CheckShow(v, e)
}

// readAgainstTouts reads the two boxes.
func readAgainstTouts(v *frame.Visit, e *catalog.Event) (ticked shows.Show, err error) {
	if ticked.IsBound, err = readBound(v, e); err == nil {
		ticked.NeedsKnownPayers, err = readKnownPayers(v, e)
	}
	return ticked, err
}

// saveAgainstTouts saves those of the two boxes that differ from the event's.
func saveAgainstTouts(v *frame.Visit, e *catalog.Event, ticked shows.Show) error {
	var changed []shows.Column
	if ticked.IsBound != e.IsBound {
		changed = append(changed, shows.BoundColumn)
	}
	if ticked.NeedsKnownPayers != e.NeedsKnownPayers {
		changed = append(changed, shows.KnownPayersColumn)
	}
	if changed == nil {
		return nil
	}
	return v.Settings.SaveShow(ticked, e.ShowScope(), changed[0], changed[1:]...)
}
