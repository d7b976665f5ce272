package record_test

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

func keysOf(t *testing.T, letter string) *store.Keys {
	keys, err := store.ParseKeys([]byte(strings.Repeat(letter, 43) + "="))
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func wholeRecord() *record.Record {
	return &record.Record{
		Stamp:    record.Stamp{Serial: 3, Round: 2, Own: 1, IsSold: true, Reason: "why"},
		Purchase: "P", Language: "de", Payer: "Q", Provider: "Stripe", Payment: "cs_1",
		Amount: 5450, ByStaff: true, Billing: sale.Withheld, PayUntil: 1800000000000, Edition: "E", HasNewCards: true,
		OldCodes: "gala", IsSettledByHand: true, Currency: "CHF", Doubted: 7, DueFor: 8,
		Kinds: map[string]string{"g": "gift_card"},
		Lines: []*record.Line{nil, {
			ID: "L", Event: "tour:one", Hold: "H", IsExtra: true, NoFee: true, Others: 2, Group: "G",
			Season: []string{"S", "tour", "season"}, Rates: []record.Rate{{Category: "1", VAT: 260}},
		}},
		Sums: []record.Sum{{Means: sale.Gift, Ticket: "H-1", Card: "C", Source: "O", Amount: -5, IsOut: true}},
		Invoices: []record.Invoice{{
			Number: 2, Printed: "R-0002", Reference: "RF472", At: 1700000000000, Total: 5450, ToPay: 450,
			Taxes: [][3]int64{{260, 5450, 138}},
		}},
		Exchange: &record.Exchange{
			Instead: "O", Edition: "F", Key: "0,7", Worth: 6000, Credit: 5000, IsSwapping: true, IsSwapped: true,
		},
	}
}

// The fixture never changes.
func TestARecordOfVersion1IsReadOnlyWithItsSignature(t *testing.T) {
	var m client.Metadata
	text, err := os.ReadFile("testdata/record-1.json")
	if err != nil || json.Unmarshal(text, &m) != nil {
		t.Fatal(err)
	}
	if got, err := record.Read(keysOf(t, "A"), m); err != nil || !reflect.DeepEqual(got, wholeRecord()) {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := record.Read(keysOf(t, "E"), m); err != nil || got != nil {
		t.Errorf("another shop reads %+v, %v", got, err)
	}
	m["shop.0"] = strings.ToUpper(m["shop.0"])
	if got, err := record.Read(keysOf(t, "A"), m); err != nil || got != nil {
		t.Errorf("a changed record gives %+v, %v", got, err)
	}
}

func TestALargeRecordKeepsItsLineAndItsNewestInvoice(t *testing.T) {
	r := wholeRecord()
	r.Lines[1].Event = strings.Repeat("x", 128)
	r.Lines, r.Invoices = slices.Repeat(r.Lines[1:], sale.MaxLines), slices.Repeat(r.Invoices, 200)
	r.Invoices[199].Number = 999
	m, err := r.Metadata(keysOf(t, "A"))
	if err != nil || len(m) > record.MaxNames {
		t.Fatal(len(m), err)
	}
	got, _ := record.Read(keysOf(t, "A"), m)
	if len(got.Lines) != sale.MaxLines || got.Lines[r.Own] == nil || got.Invoices[len(got.Invoices)-1].Number != 999 {
		t.Errorf("%+v", got)
	}
}
