package planning

import (
	"bytes"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

func TestTheQuickFormHasAisles(t *testing.T) {
	s := e2e.Open(t)
	o := s.SignIn(t, "/staff/new-event", s.Key(t, "olga", "planner"))
	for typed, why := range map[[3]string]string{
		{"1", "9", "9"}: "cannot follow “9”", {"1", "9", "0"}: "cannot follow “0”", {"1", "9", "2-6"}: "cannot follow “2-6”",
		{"1", "9", "2.6"}: "cannot follow “2.6”", {"", "", "2"}: "Give both", {"14", "", ""}: "Give both",
	} {
		o.IsRefused(s.Shop+"/staff/new-event", url.Values{
			"name": {"Gala"}, "chart": {"hall"}, "price": {"1"}, "currency": {"CHF"},
			"rows": {typed[0]}, "seats": {typed[1]}, "aisles": {typed[2]},
		}, http.StatusUnprocessableEntity, why)
	}
	o.Open("/staff/new-event")
	o.Fills("Name", "Gala", "Rows", "1", "Seats in a row", "9", "Aisles after seat", "5 and 2, 2", "Ticket price", "10")
	o.Press("Put on sale")
	together := func(quantity int) (*client.Hold, error) {
		return s.Core.Hold(t.Context(), "gala", client.HoldRequest{
			BestAvailable: &client.BestAvailable{Quantity: quantity, Together: "require"},
		})
	}
	if _, err := together(5); err == nil {
		t.Error("five seats count as neighbours across an aisle")
	}
	hold, err := together(4)
	e2e.Succeeds(t, err)
	var seats []string
	for _, place := range hold.Places {
		seats = append(seats, place.Seat)
	}
	if !slices.Equal(seats, []string{"1-6", "1-7", "1-8", "1-9"}) {
		t.Errorf("four neighbours are %v", seats)
	}
}

func TestAFileThatIsNoDrawingIsCalledWhatItIs(t *testing.T) {
	s := e2e.Open(t)
	o := s.SignIn(t, "/staff/new-event", s.Key(t, "olga", "planner"))
	for content, want := range map[string]string{
		"%PDF-1.7\n\xe2\xe3": "a document (PDF)", "\x89PNG\r\n\x1a\n": "(PNG)", "\xff\xd8\xff\xe0": "(JPEG)",
		`<?xml version="1.0"?><svg width="9">`: "(SVG)", string(e2e.AsWindowsSavesIt("<svg>")): "(SVG)",
		"": "no seating plan from", "PK\x03\x04": "no seating plan from", "Row;Seat\nA;1": "no seating plan from",
		e2e.FieldHall[:130]: "cut off or damaged in line 2",
	} {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		file, _ := form.CreateFormFile("drawing", "plan.json") // a buffer takes everything
		_, _ = io.WriteString(file, content)
		for name, value := range map[string]string{"name": "Gala", "chart": "hall", "price": "30", "currency": "EUR"} {
			_ = form.WriteField(name, value)
		}
		_ = form.Close()
		answer, err := o.HTTP.Post(s.Shop+"/staff/new-event", form.FormDataContentType(), &body)
		e2e.Succeeds(t, err)
		page, err := io.ReadAll(answer.Body)
		e2e.Succeeds(t, err)
		e2e.Succeeds(t, answer.Body.Close())
		if answer.StatusCode != http.StatusUnprocessableEntity || !strings.Contains(string(page), want) ||
			strings.Contains(string(page), "Choose the file again") {
			t.Errorf("%q gets %d, and not %q", content, answer.StatusCode, want)
		}
	}
}
