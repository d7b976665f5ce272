package staff

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

var eventPages = []page{
	{anyRole, "GET /staff/{$}", (*Visit).showHome},
	{planner, "GET /staff/new-event", (*Visit).showNewEvent},
	{planner, "POST /staff/new-event", (*Visit).makeEvent},
	{reader, "GET /staff/events/{event}", with((*Visit).readEvent, (*Visit).showSale)},
	{reader, "GET /staff/events/{event}/map.svg", (*Visit).drawMap},
	{reader, "GET /staff/events/{event}/map/{allotment}/v1/{path...}", (*Visit).answerMap},
	{planner, "POST /staff/events/{event}/state", with((*Visit).readEvent, (*Visit).setState)},
	{planner, "GET /staff/events/{event}/prices", with((*Visit).readEvent, (*Visit).showPrices)},
	{planner, "POST /staff/events/{event}/prices", with((*Visit).readEvent, (*Visit).setPrices)},
	{planner, "GET /staff/events/{event}/allotments", with((*Visit).readEvent, (*Visit).showAllotments)},
	{planner, "POST /staff/events/{event}/allotments", with((*Visit).readEvent, (*Visit).setAllotment)},
	{planner, "POST /staff/events/{event}/allotments/{allotment}/open", with((*Visit).readEvent, (*Visit).openAllotment)},
	{planner, "GET /staff/events/{event}/times", with((*Visit).readEvent, (*Visit).showTimes)},
	{planner, "POST /staff/events/{event}/times", with((*Visit).readEvent, (*Visit).setTimes)},
	{planner, "GET /staff/events/{event}/room", with((*Visit).readEvent, (*Visit).showRoom)},
	{planner, "POST /staff/events/{event}/room", with((*Visit).readEvent, (*Visit).setRoom)},
	{planner, "POST /staff/events/{event}/room/pause", (*Visit).pauseRoom},
	{planner, "POST /staff/events/{event}/room/resume", (*Visit).resumeRoom},
	{planner, "POST /staff/events/{event}/share", with((*Visit).readEvent, (*Visit).setShare)},
	{planner, "GET /staff/events/{event}/cancel", with((*Visit).readEvent, (*Visit).showCancel)},
	{planner, "POST /staff/events/{event}/cancel", (*Visit).cancelEvent},
}

// readEvent reads the event that the path names, as it is now. The page leads to all that can be done with it.
func (v *Visit) readEvent() (*catalog.Event, error) {
	e, err := v.Core.Event(v.R.Context(), v.R.PathValue("event"), client.Strong())
	if err != nil {
		return nil, err
	}
	return v.about(v.Tickets.Catalog.Describe(v.R.Context(), e))
}

// events returns all events that the user may see, in the order of their keys.
func (v *Visit) events() ([]*catalog.Event, error) {
	return v.Tickets.Catalog.All(v.R.Context(), v.Core)
}

// comingEvents works like events, but leaves out the past events unless they are asked for.
func (v *Visit) comingEvents(withPast bool) ([]*catalog.Event, error) {
	if withPast {
		return v.events()
	}
	return v.Tickets.Catalog.NotPast(v.R.Context(), v.Core)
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
