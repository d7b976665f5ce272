package staff

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// readEvent reads the event that the path names, as it is now. The page leads to all that can be done with it.
func (v *Visit) readEvent() (*catalog.Event, error) {
	e, err := v.Core.Event(v.R.Context(), v.R.PathValue("event"), client.Strong())
	if err != nil {
		return nil, err
	}
	return v.about(v.Catalog.Describe(v.R.Context(), e))
}

// events returns all events that the user may see, in the order of their keys.
func (v *Visit) events() ([]*catalog.Event, error) {
	return v.Catalog.All(v.R.Context())
}

// comingEvents works like events, but leaves out the past events unless they are asked for.
func (v *Visit) comingEvents(withPast bool) ([]*catalog.Event, error) {
	if withPast {
		return v.events()
	}
	return v.Catalog.NotPast(v.R.Context())
}

// eventPath returns the path of a page about the request's event.
func (v *Visit) eventPath(page string) string {
	return "/staff/events/" + v.R.PathValue("event") + page
}

// stateNames are the states of an event in words.
var stateNames = map[string]string{
	"draft": "Draft", "on_sale": "On sale", "paused": "Paused", "closed": "Sale ended", "cancelled": "Cancelled",
}

// State returns an event's state in words.
func (v *Visit) State(state string) string { return v.T(stateNames[state]) }
