package seatmap

import (
	"bytes"
	"errors"
	"slices"
	"testing"
)

// A place keeps its own price through every operation, in snapshots and in earlier answers.
func TestAPlaceKeepsItsFare(t *testing.T) {
	a := newAsker(t)
	prices := Config{Prices: []CategoryPrice{{"1", 100}, {"2", 50}}}
	a.ask(Request{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldPrices, Config: prices}})
	id := a.ask(Request{Op: OpHold, Add: Selection{Seats: []string{"A-1-1"}, Areas: []AreaQuantity{{"Floor", 2}}}}).ID
	number, _ := a.m.findHold(id)
	slot, _ := a.m.plan.Slot("A-1-2")
	floor, _ := a.m.plan.Area("Floor")
	fare := a.m.fareNumber(keptFare{Fare: Fare{Price: AmountOf(7)}})
	a.m.applyChange(&Request{}, number, &picks{}, &picks{
		slots: []uint32{slot}, fares: []uint16{fare}, areas: []areaPick{{area: uint32(floor), quantity: 3, fare: fare}}, seats: 1, places: 4,
	})
	total := func(what string, ans *Answer, want int64) {
		t.Helper()
		if ans.Code != CodeOK || ans.Total != want {
			t.Errorf("%s: %s, %d in all, want %d", what, ans.Code, ans.Total, want)
		}
		if err := a.m.Check(); err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	total("held", a.ask(Request{Op: OpGetHold, ID: id}), 100+2*50+4*7)
	remove := Selection{Areas: []AreaQuantity{{"Floor", 4}}}
	total("changed", a.ask(Request{Op: OpChange, ID: id, Remove: remove}), 100+50+7)
	a.now += DefaultHoldTTL * 1000
	a.m.Do(a.now, &Request{Op: OpExpire, Limit: 1}, nil)
	total("paid for late", a.ask(Request{Op: OpConfirm, ID: id, Retake: true}), 100+50+7)
	ans := a.ask(Request{Op: OpCancel, ID: id, Tickets: []uint32{slot}})
	total("cancelled", ans, 100+50)
	if ans.Cancelled[0].Place.Price != 7 {
		t.Errorf("the cancelled ticket cost 7, and is shown as %+v", ans.Cancelled[0])
	}
	if a.m.fareAt(slot) != 0 {
		t.Error("a free seat has a price of its own")
	}
	code := encoded(t, a.m)
	restored := mustRestore(t, a.m.plan, code)
	if !bytes.Equal(encoded(t, restored), code) || restored.Check() != nil {
		t.Error("restored, it is another state")
	}
	var again Answer
	restored.Do(a.now, &Request{Op: OpGetOrder, ID: id}, &again)
	if again.Total != 150 || again.Cancelled[0].Place.Price != 7 {
		t.Errorf("restored, the order is %+v", again)
	}
}

// A later payment uses the price list from when the hold was made, even if the settings have changed.
func TestAHoldKeepsItsPriceList(t *testing.T) {
	a := newAsker(t)
	configure := func(c Config) {
		t.Helper()
		patch := &ConfigPatch{Set: FieldPrices | FieldTicketTypes | FieldFees, Config: c}
		if ans := a.ask(Request{Op: OpConfigure, Patch: patch}); ans.Code != CodeOK {
			t.Fatalf("%s: %s", ans.Field, ans.Reason)
		}
	}
	configure(Config{
		Prices:      []CategoryPrice{{"1", 100}, {"2", 50}},
		TicketTypes: []TicketType{{Key: "adult"}, {Key: "child", Price: AmountOf(10), Prices: []CategoryPrice{{"2", 5}}}},
		Fees:        []Fee{{"booking", FeePerOrder, 7, false}, {"system", FeePerTicket, 1, false}},
	})
	id := a.ask(Request{Op: OpHold, Add: Selection{Seats: []string{"A-1-1"}, Areas: []AreaQuantity{{"Floor", 2}}}}).ID
	configure(Config{Prices: []CategoryPrice{{"1", 900}, {"2", 900}}})
	restored := mustRestore(t, a.m.plan, encoded(t, a.m))
	a.m = restored
	ans := a.ask(Request{Op: OpConfirm, ID: id})
	if fees := []Charge{{"booking", FeePerOrder, 7, 7, false}, {"system", FeePerTicket, 1, 3, false}}; ans.Total != 210 || !slices.Equal(ans.Fees, fees) || ans.Places[0].Type != "adult" {
		t.Errorf("the order is %+v", ans)
	}
	ans = a.ask(Request{Op: OpCancel, ID: id})
	if ans.Total != 0 || ans.Fees[0].Amount != 0 {
		t.Errorf("all is cancelled, and it costs %d and %v", ans.Total, ans.Fees)
	}
}

func TestTicketTypesAndFeesThatAreRefused(t *testing.T) {
	long := make([]Fee, MaxFees+1)
	for field, c := range map[string]Config{
		"ticket_types":                    {TicketTypes: make([]TicketType, MaxTicketTypes+1)},
		"ticket_types[0].key":             {TicketTypes: []TicketType{{}}},
		"ticket_types[1].key":             {TicketTypes: []TicketType{{Key: "adult"}, {Key: "adult"}}},
		"ticket_types[0].price":           {TicketTypes: []TicketType{{Key: "adult", Price: AmountOf(1)}}},
		"ticket_types[0].box_office_only": {TicketTypes: []TicketType{{Key: "guest", BoxOfficeOnly: true}}},
		"ticket_types[1].prices.9":        {TicketTypes: []TicketType{{Key: "adult"}, {Key: "child", Prices: []CategoryPrice{{"9", 1}}}}},
		"fees":                            {Fees: long},
		"fees[0].per":                     {Fees: []Fee{{Key: "booking"}}},
		"fees[1].amount":                  {Fees: []Fee{{"a", FeePerOrder, 1, false}, {"b", FeePerOrder, -1, false}}},
	} {
		config := DefaultConfig()
		config.TicketTypes, config.Fees = c.TicketTypes, c.Fees
		var wrong *ConfigError
		if _, err := New(smallVenues(t)[0].plan, &config); !errors.As(err, &wrong) || wrong.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
}

// family returns an event with ticket types.
func family(t *testing.T) *asker {
	a := newAsker(t)
	a.ask(Request{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldPrices | FieldTicketTypes, Config: Config{
		Prices: []CategoryPrice{{"1", 100}, {"2", 50}},
		TicketTypes: []TicketType{
			{Key: "adult"}, {Key: "child", Price: AmountOf(10)}, {Key: "guest", Price: AmountOf(0), BoxOfficeOnly: true},
		},
	}}})
	return a
}

// A buyer can change standing places from adult to child tickets even if the area is full.
func TestPlacesOfAFullAreaChangeTheirType(t *testing.T) {
	a := family(t)
	floor := func(quantity int32) Selection { return Selection{Areas: []AreaQuantity{{"Floor", quantity}}} }
	id := a.ask(Request{Op: OpHold, Add: floor(4)}).ID
	a.ask(Request{Op: OpHold, Add: floor(5)})
	ans := a.ask(Request{Op: OpChange, ID: id, Add: floor(3), Remove: floor(3), BoxOffice: &BoxOfficeRequest{
		AreaFares: []Fare{{Type: "child"}}, RemovedTypes: []string{"adult"},
	}})
	if ans.Code != CodeOK || ans.Total != 50+3*10 || len(ans.Places) != 2 {
		t.Fatalf("%+v", ans)
	}
	ans = a.ask(Request{Op: OpChange, ID: id, Remove: floor(2), BoxOffice: &BoxOfficeRequest{RemovedTypes: []string{"child"}}})
	if ans.Code != CodeOK || ans.Total != 50+10 {
		t.Errorf("two children less: %+v", ans)
	}
	if err := a.m.Check(); err != nil {
		t.Error(err)
	}
}
