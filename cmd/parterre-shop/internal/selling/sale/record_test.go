package sale

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

func keysOf(t *testing.T, letter string) *store.Keys {
	keys, err := store.ParseKeys([]byte(strings.Repeat(letter, 43) + "="))
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

func wholeRecord() *record {
	return &record{
		stamp: stamp{3, 2, 1, true, "why"}, Purchase: "P", Language: "de", Payer: "Q", Provider: "Stripe", Payment: "cs_1",
		Amount: 5450, ByStaff: true, Billing: Withheld, PayUntil: 1800000000000, Edition: "E", HasNewCards: true,
		OldCodes: "gala", IsSettledByHand: true, Currency: "CHF", Doubted: 7, DueFor: 8,
		Kinds: map[string]string{"g": "gift_card"},
		Lines: []*recordedLine{
			nil, {"L", "tour:one", "H", true, true, 2, "G", []string{"S", "tour", "season"}, []recordedRate{{"", "1", 260}}},
		},
		Sums:     []recordedSum{{Gift, "H-1", "C", "O", -5, true}},
		Invoices: []recordedInvoice{{2, "R-0002", "RF472", 1700000000000, 5450, 450, [][3]int64{{260, 5450, 138}}}},
		Exchange: &recordedExchange{"O", "F", "0,7", 6000, 5000, true, true},
	}
}

// The fixture never changes.
func TestARecordOfVersion1IsReadOnlyWithItsSignature(t *testing.T) {
	var m client.Metadata
	text, err := os.ReadFile("testdata/record-1.json")
	if err != nil || json.Unmarshal(text, &m) != nil {
		t.Fatal(err)
	}
	if got, err := readRecord(keysOf(t, "A"), m); !reflect.DeepEqual(got, wholeRecord()) {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := readRecord(keysOf(t, "E"), m); got != nil || err != nil {
		t.Errorf("another shop reads %+v, %v", got, err)
	}
	m["shop.0"] = strings.ToUpper(m["shop.0"])
	if got, err := readRecord(keysOf(t, "A"), m); got != nil || err != nil {
		t.Errorf("a changed record gives %+v, %v", got, err)
	}
}

func TestALargeRecordKeepsItsLineAndItsNewestInvoice(t *testing.T) {
	r := wholeRecord()
	r.Lines[1].Event = strings.Repeat("x", 128)
	r.Lines, r.Invoices = slices.Repeat(r.Lines[1:], MostLines), slices.Repeat(r.Invoices, 200)
	r.Invoices[199].Number = 999
	m, err := r.metadata(keysOf(t, "A"))
	if err != nil || len(m) > recordNames {
		t.Fatal(len(m), err)
	}
	got, _ := readRecord(keysOf(t, "A"), m)
	if len(got.Lines) != MostLines || got.Lines[r.Own] == nil || got.Invoices[len(got.Invoices)-1].Number != 999 {
		t.Errorf("%+v", got)
	}
}
