package main

import (
	"bytes"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestTheQuickFormHasAisles(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/new-event", s.key(t, "olga", "planner"))
	for typed, why := range map[[3]string]string{
		{"1", "9", "9"}: "cannot follow “9”", {"1", "9", "0"}: "cannot follow “0”", {"1", "9", "2-6"}: "cannot follow “2-6”",
		{"1", "9", "2.6"}: "cannot follow “2.6”", {"", "", "2"}: "Give both", {"14", "", ""}: "Give both",
	} {
		o.isRefused(s.shop+"/staff/new-event", url.Values{
			"name": {"Gala"}, "chart": {"hall"}, "price": {"1"}, "currency": {"CHF"},
			"rows": {typed[0]}, "seats": {typed[1]}, "aisles": {typed[2]},
		}, http.StatusUnprocessableEntity, why)
	}
	o.open("/staff/new-event")
	o.fills("Name", "Gala", "Rows", "1", "Seats in a row", "9", "Aisles after seat", "5 and 2, 2", "Ticket price", "10")
	o.press("Put on sale")
	together := func(quantity int) (*client.Hold, error) {
		return s.core.Hold(t.Context(), "gala", client.HoldRequest{
			BestAvailable: &client.BestAvailable{Quantity: quantity, Together: "require"},
		})
	}
	if _, err := together(5); err == nil {
		t.Error("five seats count as neighbours across an aisle")
	}
	hold, err := together(4)
	succeeds(t, err)
	var seats []string
	for _, place := range hold.Places {
		seats = append(seats, place.Seat)
	}
	if !slices.Equal(seats, []string{"1-6", "1-7", "1-8", "1-9"}) {
		t.Errorf("four neighbours are %v", seats)
	}
}

func TestAFileThatIsNoDrawingIsCalledWhatItIs(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/new-event", s.key(t, "olga", "planner"))
	for content, want := range map[string]string{
		"%PDF-1.7\n\xe2\xe3": "a document (PDF)", "\x89PNG\r\n\x1a\n": "(PNG)", "\xff\xd8\xff\xe0": "(JPEG)",
		`<?xml version="1.0"?><svg width="9">`: "(SVG)", string(asWindowsSavesIt("<svg>")): "(SVG)",
		"": "no seating plan from", "PK\x03\x04": "no seating plan from", "Row;Seat\nA;1": "no seating plan from",
		fieldHall[:130]: "cut off or damaged in line 2",
	} {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		file, _ := form.CreateFormFile("drawing", "plan.json") // a buffer takes everything
		_, _ = io.WriteString(file, content)
		for name, value := range map[string]string{"name": "Gala", "chart": "hall", "price": "30", "currency": "EUR"} {
			_ = form.WriteField(name, value)
		}
		_ = form.Close()
		answer, err := o.http.Post(s.shop+"/staff/new-event", form.FormDataContentType(), &body)
		succeeds(t, err)
		page, err := io.ReadAll(answer.Body)
		succeeds(t, err)
		succeeds(t, answer.Body.Close())
		if answer.StatusCode != http.StatusUnprocessableEntity || !strings.Contains(string(page), want) ||
			strings.Contains(string(page), "Choose the file again") {
			t.Errorf("%q gets %d, and not %q", content, answer.StatusCode, want)
		}
	}
}
