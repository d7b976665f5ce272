package main

import (
	"bytes"
	"log/slog"
	"math"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAShopsFileIsReadAsPeopleWriteIt(t *testing.T) {
	for name, want := range map[string]string{
		"007": "007", "1.10": "1.10", "Th\xe9\xe2tre": "Théâtre",
		"“Zelt”": "“Zelt”",
	} {
		file := filepath.Join(t.TempDir(), "city.yaml")
		text := "name: " + name + "\r\nreturns: 2 days\r\npurchases-per-address: 1'000\r\n" +
			"endpoints:\r\n  - http://127.0.0.1:1\r\n  - http://127.0.0.1:2\r\n" +
			"STRIPE_SECRET_KEY: sk_test_1\r\nSTRIPE_WEBHOOK_SECRET: “whsec_1”\r\n" +
			"PARTERRE_SHOP_MAIL: smtp://127.0.0.1:1\r\n"
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := readShop(file, openFiles{}, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		s.core.Close()
		if s.name != want || s.returns != 48*time.Hour || s.perAddress != 1000 || len(s.endpoints) != 2 ||
			s.provider.(*stripe.Client).WebhookSecret != "whsec_1" {
			t.Error(s.name, s.returns, s.perAddress, s.endpoints, s.provider)
		}
	}
}

// oddHall has names that look like lists, ticket types and quantities, a name as Macs write it, and one in Hebrew.
const oddHall = `{"categories":[{"key":"1"}],
	"areas":[{"key":"2*Steh, A=B","category":"1","capacity":9,"y":9}],"sections":[
	{"key":"Parkett, links","category":"1","rows":[{"key":"1","seats":{"count":9,"dx":1}}]},
	{"key":"Balko\u0301n*=","category":"1","rows":[{"key":"א","seats":{"count":5,"dx":1,"y":2}}]}]}`

// openOddHall puts the event odd on sale in it.
func (s *street) openOddHall(t *testing.T) {
	t.Helper()
	name := "Sonate in B♭"
	_, err := s.core.PutChart(t.Context(), "odd", client.Drawing(oddHall))
	if err == nil {
		_, err = s.core.PutEvent(t.Context(), "odd", client.Settings{
			Chart: "odd", Name: &name, Currency: "CHF", State: "on_sale", Prices: map[string]int64{"1": 100},
			TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child"}},
		})
	}
	if err != nil {
		t.Fatal(err)
	}
}

// soldAt returns how many places of an event are sold.
func (s *street) soldAt(t *testing.T, event string) int64 {
	t.Helper()
	places, err := s.core.Availability(t.Context(), event, client.Strong())
	if err != nil {
		t.Fatal(err)
	}
	return int64(places.Total.Sold)
}

func TestStaffNamePlacesWithCommasAndSignsAndAreWarnedOfLetters(t *testing.T) {
	s := open(t)
	s.openOddHall(t)
	o := s.signIn(t, "/staff/events/odd", s.key(t, "olga", "box_office", "planner"))
	o.sees("cannot show these characters: ♭ א.")
	o.open("/staff/paper?for=odd")
	o.sees("cannot show these characters: ♭ א.")

	o.open("/staff/events/odd/sell")
	o.picks("Parkett, links-1-1, Parkett,\u00a0links-1-2=child\r\nBalkón*=-א-1=child, 3*2*Steh, A=B")
	o.fill("Name", "王小明")
	o.press("Cash")
	o.press("The order")
	o.sees("cannot show these characters: 王 小 明 ♭ א.")
	if sold := s.soldAt(t, "odd"); sold != 6 {
		t.Errorf("%d places are sold", sold)
	}

	o.open("/staff/events/odd/allotments")
	o.fill("Allotment for", "fans")
	o.fill("Rows", "Parkett, links-1")
	o.fill("Seats", "Balkón*=-א-2")
	o.press("Add to the allotment")
	o.sees("<strong>fans</strong>\n<small>8 free")
}

func TestStaffWriteAmountsAndDatesTheirWay(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/new-event", "“"+s.key(t, "paula", "planner")+"”")
	form := func(price, currency, begins string) url.Values {
		return url.Values{
			"name": {"Gala"}, "price": {price}, "currency": {currency}, "starts_at": {begins}, "state": {"draft"},
			"standing": {"1'200"},
		}
	}
	to := s.shop + "/staff/new-event"
	o.isRefused(to, form("1,250", "KWD", ""), http.StatusUnprocessableEntity, "could mean two sums: write 1250 or 1.25")
	o.isRefused(to, form("80", "CHF", "01/03/2037 19:30"), http.StatusUnprocessableEntity, "could mean two days")
	o.take(o.http.PostForm(to, form("Fr. 1'280.-", "CHF", "1.3.2037 19:30")))
	if e, err := s.core.Event(t.Context(), "gala-2037-03-01", client.Strong()); err != nil ||
		e.Prices["standing"] != 128000 {
		t.Errorf("%+v %v", e, err)
	}
}

// fieldHall is a plan of pretix without a stage: its seats lie from 0,0 to 400,200, on both sides of a field.
const fieldHall = `{"name":"Arena","categories":[{"name":"c"}],"zones":[{"name":"Z","position":{"x":0,"y":0},"areas":[
	{"shape":"text","position":{"x":9,"y":9},"text":{"text":"Kiosk"}}],"rows":[
	{"row_number":"1","position":{"x":0,"y":0},"seats":[
		{"seat_number":"1","seat_guid":"a","category":"c","position":{"x":0,"y":0}},
		{"seat_number":"2","seat_guid":"b","category":"c","position":{"x":400,"y":0}}]},
	{"row_number":"2","position":{"x":0,"y":200},"seats":[
		{"seat_number":"1","seat_guid":"c","category":"c","position":{"x":0,"y":0}},
		{"seat_number":"2","seat_guid":"d","category":"c","position":{"x":400,"y":0}}]}]}]}`

// asWindowsSavesIt returns a text in UTF-16.
func asWindowsSavesIt(text string) []byte {
	saved, _ := unicode.UTF16(unicode.LittleEndian,
		unicode.UseBOM).NewEncoder().Bytes([]byte(text)) // it takes any text
	return saved
}

// looksAt checks the focal point of an event's chart.
func (s *street) looksAt(t *testing.T, event string, x, y float64) {
	t.Helper()
	e, err := s.core.Event(t.Context(), event, client.Strong())
	if err != nil {
		t.Fatal(err)
	}
	text, err := s.core.Chart(t.Context(), e.Chart)
	if err != nil {
		t.Fatal(err)
	}
	const near = 5
	if d, err := chart.Parse(text); err != nil || math.Hypot(d.FocalPoint.X-x, d.FocalPoint.Y-y) > near {
		t.Errorf("people do not look at %g,%g: %s %v", x, y, text, err)
	}
}

func TestAHallWithoutAStageIsAskedAboutWithoutScript(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/new-event", s.key(t, "paula", "planner"))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	file, _ := form.CreateFormFile("drawing", "arena.json") // a buffer takes everything
	_, _ = file.Write(asWindowsSavesIt(fieldHall))
	for name, value := range map[string]string{"name": "Match", "price": "30", "currency": "EUR", "state": "draft"} {
		_ = form.WriteField(name, value)
	}
	_ = form.Close()
	o.take(o.http.Post(s.shop+"/staff/new-event", form.FormDataContentType(), &body))
	o.sees("Where do people look?")
	o.press("In the middle")
	o.sees("The event is made. About the drawing: zones[0].areas[0]")
	s.looksAt(t, "match", 200, 100)
}
