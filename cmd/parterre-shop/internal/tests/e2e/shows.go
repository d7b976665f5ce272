package e2e

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// ShowHouse is a shop in Zurich, with a manager who is signed in.
type ShowHouse struct {
	*Street
	*PlainBrowser
	Books *store.Store
}

// FillAll fills in fields, each named before its value.
func (h *ShowHouse) FillAll(fields ...string) {
	h.T.Helper()
	for i := 0; i < len(fields); i += 2 {
		h.Fill(fields[i], fields[i+1])
	}
}

// Sell puts a new event on sale in the hall of the opening night.
func (h *ShowHouse) Sell(name string, fields ...string) {
	h.T.Helper()
	h.Open("/staff/new-event")
	h.FillAll(append([]string{"Name", name, "Seating plan", "hall", "Ticket price", "50"}, fields...)...)
	h.Press("Put on sale")
}

// CopyTo makes more dates of an event. button is what the question's button says.
func (h *ShowHouse) CopyTo(event, days, button string) {
	h.T.Helper()
	h.Open("/staff/events/" + event + "/dates")
	h.Fill("Days and times", days)
	h.Press("Show the performances")
	h.Press(button)
}
