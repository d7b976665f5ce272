package replay

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/parterre/parterre/httpapi/client"
)

// CountPlaces adds up the places of events, by their states.
func CountPlaces(ctx context.Context, core *client.Client, events []*Event) (all client.Counts, err error) {
	for _, e := range events {
		places, err := core.Availability(ctx, e.Name, client.Strong())
		if err != nil {
			return all, err
		}
		all.Free += places.Total.Free
		all.Held += places.Total.Held
		all.Sold += places.Total.Sold
	}
	return all, nil
}

// Verdict returns what a rehearsal has shown: how much was sold, why no more, and whether anything would have broken.
// The verdict is an error if there were problems, or if nobody bought. It names what was not rehearsed.
func (r *Result) Verdict(places client.Counts, problems []string, hadGates bool) (string, error) {
	unsold := places.Free + places.Held
	purchases, nobody := Plural(r.Sold(), "purchase", "purchases"), "nobody had tickets"
	if r.hasTrial {
		purchases += ", including the trial buyer's"
		nobody += " but the trial buyer"
	}
	if r.outcomes[inCart] > 0 {
		nobody += "; " + playLonger
	}
	all := Plural(places.Sold+unsold, "place", "places")
	text := fmt.Sprintf("Sold: %d of %s, in %s.\n", places.Sold, all, purchases)
	if unsold > 0 {
		text += fmt.Sprintf("%s free, and %d still held by people or bots.\n%s\n",
			Plural(places.Free, "place is", "places are"), places.Held, r.whyNoMore())
	}
	switch {
	case len(problems) > 0:
		return text, fmt.Errorf("this would have broken:\n- %s", strings.Join(problems, "\n- "))
	case r.outcomes[sold] == 0: // the purchase of a bot or of Try is not enough
		return text, errors.New("the rehearsal shows nothing: " + nobody)
	case unsold == 0 && hadGates:
		return text + "Nothing would have broken.\n", nil
	}
	text += fmt.Sprintf("Nothing would have broken in the sale of %s.", Plural(places.Sold, "place", "places"))
	if unsold > 0 {
		text += fmt.Sprintf(" The sale of the other %d was not rehearsed.", unsold)
	}
	if !hadGates {
		text += " The gates were not rehearsed."
	}
	return text + "\n", nil
}

// playLonger is the advice if a rehearsal ends while people have carts.
const playLonger = "give more --minutes or a longer --trace, since buyers pay after a median of 90 s by default"

// whyNoMore names the most common reason for which people who wanted tickets got none.
func (r *Result) whyNoMore() string {
	most, why := 0, "Nobody else wanted to buy: rehearse with more visitors or minutes."
	for _, reason := range []struct{ outcome, advice string }{
		{turnedAway, "see whether the waiting room admits enough people, or rehearse more minutes"},
		{refused, "the places that they wanted were sold or in carts at that time"},
		{late, "see whether places are held long enough"},
		{declined, "rehearse with more visitors or minutes"},
		{inCart, playLonger},
	} {
		if n := r.outcomes[reason.outcome]; n > most {
			who := Plural(n, "person "+singular(reason.outcome), "people "+reason.outcome)
			most, why = n, who+": "+reason.advice+"."
		}
	}
	return why
}
