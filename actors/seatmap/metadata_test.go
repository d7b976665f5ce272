package seatmap

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

func withFields(r Request, namesAndValues ...string) Request {
	for pair := range slices.Chunk(namesAndValues, 2) {
		r.WithBoxOffice().Metadata = append(r.WithBoxOffice().Metadata, MetadataField{pair[0], pair[1]})
	}
	return r
}

// wantMetadata checks an answer's metadata, written as ticket:name=value, and that a snapshot restores the map.
func (k *market) wantMetadata(t *testing.T, ans *Answer, want string) {
	t.Helper()
	var got []string
	for e := range MetadataEntries(ans.Metadata) {
		got = append(got, strings.TrimPrefix(fmt.Sprintf("%d:%s=%s", int32(e.Ticket), e.Name, e.Value), "-1:"))
	}
	if ans.Code != CodeOK || strings.Join(got, " ") != want {
		t.Fatalf("%v %s: has %v, want %s", ans.Code, ans.Reason, got, want)
	}
	if err := k.m.Check(); err != nil {
		t.Fatal(err)
	}
	code := encoded(t, k.m)
	if restored := mustRestore(t, k.m.Plan(), code); !bytes.Equal(encoded(t, restored), code) {
		t.Fatal("the restored map differs")
	}
}

func TestMetadataFollowsItsTicketAndLeavesNoTraceWhenErased(t *testing.T) {
	k := newMarket(t, 1)
	sale := k.ask(withFields(Request{Op: OpSale, Add: Selection{Seats: []string{"A-1-1", "A-1-2"}}}, "crm", "secret-7"))
	k.wantMetadata(t, sale, "crm=secret-7")
	id := sale.ID
	k.wantMetadata(t, k.ask(withFields(Request{Op: OpTicketMetadata, ID: id, Tickets: []uint32{1}}, "meal",
		"secret-fish")),
		"crm=secret-7 1:meal=secret-fish")
	swap := Request{Op: OpChangeOrder, ID: id, BoxOffice: &BoxOfficeRequest{Swap: []Swap{{"A-1-2", "A-1-3"}}}}
	k.wantMetadata(t, k.ask(withFields(swap, "why", "view")), "crm=secret-7 why=view 2:meal=secret-fish")

	k.ask(Request{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldState, Config: Config{State: SalePaused}}})
	k.ask(moveTo(MoveRequest{To: k.m.Plan(), Places: []Swap{{"A-1-3", "A-1-5"}}}))
	k.wantMetadata(t, k.ask(Request{Op: OpGetOrder, ID: id}), "crm=secret-7 why=view 4:meal=secret-fish")

	k.wantMetadata(t, k.ask(withFields(Request{Op: OpOrderMetadata, ID: id}, "", "")), "")
	var again Answer
	k.m.Do(k.now, &k.asked[0].req, &again)
	k.wantMetadata(t, &again, "")
	if !again.Replayed || bytes.Contains(encoded(t, k.m), []byte("secret")) {
		t.Error("the snapshot has erased metadata, or the first answer is lost")
	}
}

func TestASplitCopiesMetadataOnlyForTheSameBuyer(t *testing.T) {
	k := newMarket(t, 1)
	seats := Selection{Seats: []string{"A-1-1", "A-1-2", "A-1-3"}}
	id := k.ask(withFields(Request{Op: OpSale, Buyer: "anna", Add: seats}, "cart", "1")).ID
	for ticket := range uint32(3) {
		k.ask(withFields(Request{Op: OpTicketMetadata, ID: id, Tickets: []uint32{ticket}}, "meal", "fish"))
	}
	k.wantMetadata(t, k.ask(Request{Op: OpSplitOrder, ID: id, Tickets: []uint32{1}, BoxOffice: k.into()}),
		"cart=1 1:meal=fish")
	k.wantMetadata(t,
		k.ask(Request{Op: OpSplitOrder, ID: id, Tickets: []uint32{2}, Buyer: "ben", BoxOffice: k.into()}), "")
}

func TestMetadataIsBoundedAndIsForgottenWithItsHold(t *testing.T) {
	k := newMarket(t, 1)
	id := k.ask(Request{Op: OpHold, Add: Selection{Seats: []string{"A-1-1"}}}).ID
	k.ask(Request{Op: OpRelease, ID: id})
	for i := range 400 { // enough garbage for several compactions
		value := strings.Repeat("x", 190) + fmt.Sprint(i)
		k.wantMetadata(t, k.ask(withFields(Request{Op: OpHoldMetadata, ID: id}, "0", value)), "0="+value)
	}
	for i := 1; i <= MaxMetadataNames; i++ {
		ans := k.ask(withFields(Request{Op: OpHoldMetadata, ID: id}, fmt.Sprint(i), "x"))
		if (ans.Code == CodeInvalid) != (i == MaxMetadataNames) {
			t.Fatalf("name %d: %v", i+1, ans.Code)
		}
	}
	k.now += KeyLifeMillis
	if ans := k.ask(Request{Op: OpGetHold, ID: id}); ans.Code != CodeUnknownHold || k.m.metadata.count != 0 {
		t.Errorf("%v, and %d holds have metadata", ans.Code, k.m.metadata.count)
	}
}

func TestRefusalsUseTheirKeyUpByTheLevel(t *testing.T) {
	for level, want := range map[uint8]string{
		feature.FreeKeys - 1: "invalid idempotency_mismatch hold_expired idempotency_mismatch " +
			"hold_expired idempotency_mismatch",
		feature.FreeKeys: "invalid ok hold_expired ok hold_expired idempotency_mismatch",
	} {
		k := newMarket(t, 1)
		k.m.At(level)
		id := k.ask(Request{Op: OpHold, Add: Selection{Seats: []string{"A-1-1"}}}).ID
		k.now += 3_600_000
		var got []string
		for _, r := range []Request{
			{Op: OpHold, Key: Key{9}, Fingerprint: 1, ID: ID{9}},
			{Op: OpHold, Key: Key{9}, Fingerprint: 2, ID: ID{9}, Add: Selection{Seats: []string{"A-1-3"}}},
			{Op: OpConfirm, Key: Key{8}, Fingerprint: 3, ID: id},
			{Op: OpConfirm, Key: Key{8}, Fingerprint: 4, ID: id, Retake: true},
			{Op: OpConfirm, Key: Key{8}, Fingerprint: 3, ID: id},
			{Op: OpConfirm, Key: Key{8}, Fingerprint: 5, ID: ID{9}}, // one payment buys one hold
		} {
			var ans Answer
			r.CallerKey = true
			k.m.Do(k.now, &r, &ans)
			got = append(got, ans.Code.String())
		}
		if strings.Join(got, " ") != want {
			t.Errorf("level %d: %v, want %s", level, got, want)
		}
	}
}

func TestAChangeHasTheMoneyOfItsAnswer(t *testing.T) {
	k, r := newMarket(t, 1), &Recorder{}
	k.ask(Request{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldFees, Config: Config{
		Fees: []Fee{{"booking", FeePerOrder, 350, true}},
	}}})
	k.m.RecordTo(r)
	ask := func(q Request) ID {
		r.Reset()
		ans := k.ask(q)
		err := eachRecord(r.Bytes(), func(c *Change) error {
			if due := c.Total.Units() - c.TotalBefore.Units(); c.Total != AmountOf(ans.Total) || ans.HasDue && due != ans.Due {
				return fmt.Errorf("the change has %d and %d due, the answer %d and %d", c.Total.Units(), due, ans.Total, ans.Due)
			}
			return nil
		})
		if err != nil || len(r.Bytes()) == 0 {
			t.Fatalf("%v: %v, %v", q.Op, ans.Code, err)
		}
		return ans.ID
	}
	id := ask(Request{Op: OpSale, Add: Selection{Seats: []string{"A-1-1", "A-1-2"}}, BoxOffice: &BoxOfficeRequest{
		MayPrice: true, SeatFares: []Fare{{Price: AmountOf(900)}, {Price: AmountOf(0)}},
	}})
	ask(Request{Op: OpCancel, ID: id, Tickets: []uint32{0}}) // the fee stays with the free ticket
	ask(Request{Op: OpCancel, ID: id})
}
