package ticket

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/qrcode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

const name = "01MADPD9J5E4M971KBRSFWS2HG-1093"

func newKey(t *testing.T) ed25519.PrivateKey {
	t.Helper()
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestACodeIsReadByWhoeverHasThePublicKey(t *testing.T) {
	key := newKey(t)
	public := key.Public().(ed25519.PublicKey)
	code := Code(key, "opening", name)
	if got, err := Read(public, "opening", code); err != nil || got != name {
		t.Error(got, err)
	}
	if _, err := Read(public, "matinee", code); !errors.Is(err, ErrOtherEvent) {
		t.Error(err)
	}
	for _, text := range []string{
		"", "/", "x", name, strings.Replace(code, "1093", "1094", 1), code[:len(code)-1], code + "A", code + ":::",
		Code(newKey(t), "opening", name),
	} {
		if _, err := Read(public, "opening", text); !errors.Is(err, ErrForged) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// Larger codes are not read from a phone with a cracked screen.
func TestACodeIsSmall(t *testing.T) {
	if size := encoded(t, Code(newKey(t), "opening", name+"00")).Size; size > 41 {
		t.Errorf("%d modules", size)
	}
}

func encoded(t *testing.T, text string) *qrcode.Code {
	t.Helper()
	code, err := qrcode.Encode(text)
	if err != nil {
		t.Fatal(err)
	}
	return code
}

func onPaper(t *testing.T, ticket *stub) []byte {
	t.Helper()
	s := newSheets(nil, pdf.About{})
	if err := s.drawStub(ticket); err != nil {
		t.Fatal(err)
	}
	return s.Bytes()
}

func TestTheSameTicketsGiveTheSamePDF(t *testing.T) {
	ticket := &stub{Facts: Facts{Title: "Così fan tutte", When: "Łódź"}, Code: encoded(t, name)}
	if first := onPaper(t, ticket); !bytes.Equal(first, onPaper(t, ticket)) {
		t.Error("it differs")
	}
}

// No name may keep a buyer's tickets from being printed, or push them out of their panel.
func TestAnyNameCanBePrinted(t *testing.T) {
	code := encoded(t, name)
	for _, text := range []string{"🎄 Gala", "🎄", "\xf0", strings.Repeat("Donaudampfschifffahrt ", 40)} {
		parts := slices.Repeat([]catalog.PlacePart{{Label: text, Value: text}}, 3)
		file := onPaper(t, &stub{Facts: Facts{Title: text}, Seat: catalog.Place{Parts: parts}, Holder: text, Code: code})
		if !bytes.Contains(file, []byte("/Count 1 ")) {
			t.Errorf("%q takes several pages", text)
		}
	}
}

func TestAReceiptNamesSeatsAndMeansOfPayment(t *testing.T) {
	gala := catalog.Forgotten("gala")
	seat := sale.Ticket{Event: "gala", Kind: "seat", Category: "1", Type: "adult", Price: 4000}
	shirt := sale.Ticket{Event: "gala", Kind: "area", Category: "S", Price: 900}
	o := &Order{
		Words: i18n.In("en", time.UTC), events: map[string]*catalog.Event{"gala": gala},
		Tickets: []Ticket{
			{Ticket: seat, Title: "Row F · Seat 6"}, // two more were passed on
			{Ticket: shirt, Title: "Shirt, small"}, {Ticket: shirt, Title: "Shirt, large"}, {Ticket: shirt, Title: "Shirt, small"},
		},
		Purchase: &sale.Purchase{
			Event: "gala", Captured: 2000,
			Bill: sale.Bill{
				{Event: "gala", Quantity: 1, Price: 300},
				{Event: "gala", Category: "1", Type: "adult", Quantity: 3, Price: 4000},
				{Event: "gala", Category: "S", Quantity: 3, Price: 900},
			},
			Payments: sale.Payments{
				{ID: "a", Means: sale.Gift, Amount: 5000},
				{ID: "b", Means: sale.Cash, Amount: 5300},
				{ID: "c", Means: sale.Cash, Amount: -5300, Corrects: "b"},
				{ID: "d", Means: sale.Terminal, Amount: 5300, Corrects: "b"},
				{ID: "e", Means: sale.Gift, Amount: -100},
			},
		},
	}
	var got []string
	for _, item := range slices.Concat(o.Items(o.Tickets), o.Paid()) {
		got = append(got, strings.Join(item.Name, "")+" "+o.Words.Amount(item.Amount, "CHF"))
	}
	want := []string{
		"Row F · Seat 6 · Adult 40.00", "2 × Shirt, small 18.00", "Shirt, large 9.00", "2 × 1 · Adult 80.00", "Fees 3.00",
		"Paid by gift card 50.00", "Paid online 20.00", "Paid by card 53.00",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAReceiptHasTheCashThatChangedHands(t *testing.T) {
	o := &Order{Words: i18n.In("en", time.UTC), Purchase: &sale.Purchase{Currency: "CHF", Payments: sale.Payments{
		{ID: "a", Means: sale.Cash, Amount: 1233, Rounding: 2},
		{ID: "b", Means: sale.Cash, Amount: -611, Rounding: -4},
	}}}
	want := []Item{{[]string{"Cash rounding"}, -2}, {[]string{"Paid in cash"}, 1235}}
	if !reflect.DeepEqual(o.Paid(), want) || !strings.Contains(o.MoneyBack(), "6.15") {
		t.Errorf("paid %v; %s", o.Paid(), o.MoneyBack())
	}
}

func TestACalendarFileHasShortLines(t *testing.T) {
	begins := time.Unix(0, 0)
	gala := &catalog.Event{
		Event: client.Event{Name: strings.Repeat("Zürich, ", 20), StartsAt: &begins}, Chart: &catalog.Chart{},
	}
	o := &Order{
		Purchase: &sale.Purchase{Event: "gala"}, Words: i18n.In("en", time.UTC),
		events: map[string]*catalog.Event{"gala": gala},
	}
	for line := range bytes.SplitSeq(o.Calendar(), []byte("\r\n")) {
		if len(line) > 75 {
			t.Errorf("%d bytes: %s", len(line), line)
		}
	}
}

func TestAReceiptTellsARefundFromAnExchange(t *testing.T) {
	o := &Order{Words: i18n.In("en", time.UTC), Purchase: &sale.Purchase{
		Currency: "CHF", Captured: 300_00, Refunded: 116_00,
		Payments: sale.Payments{{Purchase: "old", Source: "old", Means: sale.Credit, Amount: -100_00}},
	}}
	const want = "We have refunded CHF\u00a0116.00 of your payment. CHF\u00a0100.00 has gone towards your new tickets."
	if got := o.goneSince(); got != want {
		t.Errorf("the receipt says %q", got)
	}
}
