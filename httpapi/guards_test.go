package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

// This file tries every way to a place against the guards that depend on the caller, on every kind of route. Package
// actors has such a test for the guards of the log.

// way is a request by which a buyer gets the seat A-1-1 of the allotment fans.
type way struct {
	name string
	op   seatmap.Op
	// body has the request's own fields. TICKET stands for the ticket of the order that it starts from.
	body string
}

var ways = []way{
	{"hold", seatmap.OpHold, `"buyer": "tout", "seats": ["A-1-1"]`},
	{"sale", seatmap.OpSale, `"buyer": "tout", "seats": ["A-1-1"]`},
	{"hold-add", seatmap.OpChange, `"add": ["A-1-1"]`},
	{"hold-exchange", seatmap.OpChange, `"add": ["A-1-1"], "remove": ["A-2-2"]`},
	{"order-add", seatmap.OpChangeOrder, `"add": ["A-1-1"]`},
	{"order-exchange", seatmap.OpChangeOrder, `"add": ["A-1-1"], "remove": ["A-2-2"]`},
	{"swap", seatmap.OpChangeOrder, `"swap": {"A-2-2": "A-1-1"}`},
	{"replace", seatmap.OpChangeOrder, `"replace": [{"ticket": "TICKET", "seat": "A-1-1"}]`},
}

// callerGuard refuses the ways of a caller who has the key, and sends the fields and the pass of a visitor.
type callerGuard struct {
	name    string
	key     access.Key
	fields  string
	visitor string
	code    string
	only    string // the one way that it refuses; "" = all
}

var (
	sellerOfFans  = access.Key{Roles: []string{"seller"}, Allotments: []string{"open", "fans"}}
	partnerOfFans = access.Key{Roles: []string{"seller"}, Allotments: []string{"open", "fans"}, Partner: true}
)

var callerGuards = []callerGuard{
	{name: "none", key: sellerOfFans, visitor: "tout"},
	{name: "pass", key: sellerOfFans, code: codePassRequired},
	{name: "buyer of the pass", key: sellerOfFans, visitor: "ann", code: codePassBorrowed},
	{name: "allotment of the key", key: access.Key{Roles: []string{"seller"}}, visitor: "tout", code: codeNotAllowed},
	{name: "role for overrides", key: sellerOfFans, fields: `, "override": true`, visitor: "tout", code: codeNotAllowed},
	{name: "partner's role for prices", key: partnerOfFans, visitor: "tout", code: codeNotAllowed, only: "replace"},
}

// attempt is a way that is ready to be sent.
type attempt struct {
	op             seatmap.Op
	event          string
	subject        string // the id of the hold or order that it changes
	fields         string
	key, passOfFan string
}

// transports send an attempt, and return the status and the body of its answer.
var transports = map[string]func(h *harness, a attempt) (int, []byte){
	"route": func(h *harness, a attempt) (int, []byte) {
		method, path, _ := strings.Cut(ops.Operations[a.op].Route, " ")
		path = strings.NewReplacer(":event", a.event, ":hold", a.subject, ":order", a.subject).Replace(path)
		headers := []string{asJSON, "Authorization: Bearer " + a.key}
		if a.passOfFan != "" {
			headers = append(headers, headerPass+": "+a.passOfFan)
		}
		r := h.raw(method, path, "{"+a.fields+"}", headers...)
		return r.status, r.body
	},
	"batch": func(h *harness, a attempt) (int, []byte) {
		r := h.raw("POST", batchRoute, `{"operations": [`+a.operation()+`]}`, asJSON, "Authorization: Bearer "+a.key)
		var answer struct{ Results [1]outcome }
		h.ok(json.Unmarshal(r.body, &answer))
		return answer.Results[0].Status, answer.Results[0].Body
	},
	"stream": func(h *harness, a attempt) (int, []byte) {
		r := h.raw("POST", streamRoute, a.operation(`"id": 1`)+"\n", asLines, "Authorization: Bearer "+a.key)
		answer := outcomesOf(h.t, r.body)[0]
		return answer.Status, answer.Body
	},
	"group": func(h *harness, a attempt) (int, []byte) {
		part := strings.TrimPrefix(a.fields, `"buyer": "tout", `) + a.passField()
		body := fmt.Sprintf(`{"buyer": "tout", "events": {%q: {%s}}}`, nameInGroup(a.event), part)
		r := h.raw("POST", "/v1/groups/tour/holds", body, asJSON, "Authorization: Bearer "+a.key)
		return r.status, r.body
	},
}

func (a attempt) passField() string {
	if a.passOfFan == "" {
		return ""
	}
	return fmt.Sprintf(`, "pass": %q`, a.passOfFan)
}

// operation returns the attempt as a part of a batch or stream.
func (a attempt) operation(extra ...string) string {
	fields := a.fields
	if a.subject != "" {
		fields += fmt.Sprintf(", %q: %q", ops.Operations[a.op].Names, a.subject)
	}
	if a.passOfFan != "" {
		extra = append(extra, strings.TrimPrefix(a.passField(), ", "))
	}
	return op(a.op.String(), a.event, "{"+fields+"}", extra...)
}

func TestEveryWayToAPlaceMeetsTheGuardsOfItsCaller(t *testing.T) {
	h := newHarness(t, 1)
	h.Client = h.with(h.key(access.Key{Name: "organiser", Roles: []string{"box_office", "planner", "operator"}}))
	events := 0

	for i, g := range callerGuards {
		g.key.Name = fmt.Sprint("caller-", i)
		g.key.Account = g.key.Name
		key := h.key(g.key)

		for _, w := range ways {
			for transport, send := range transports {
				if transport == "group" && w.op != seatmap.OpHold { // a group's route changes nothing
					continue
				}

				events++
				a := h.prepareWay(fmt.Sprint("tour:", events), key, &g, &w)
				status, body := send(h, a)

				var answer struct{ Code string }
				h.ok(json.Unmarshal(body, &answer))
				want := g.code
				if g.only != "" && g.only != w.name {
					want = ""
				}
				if answer.Code != want || (want == "") != (status < http.StatusBadRequest) {
					t.Errorf("%s by %s, guard %s: %d %s, want the code %q", w.name, transport, g.name, status, body, want)
				}
			}
		}
	}
}

// prepareWay makes an event with a presale, and the hold or order that a way starts from.
func (h *harness) prepareWay(event, key string, g *callerGuard, w *way) attempt {
	h.t.Helper()
	h.opening(event)
	h.presale(event)
	a := attempt{op: w.op, event: event, key: key, fields: w.body + `, "allotments": ["fans"]` + g.fields}
	if g.visitor != "" {
		a.passOfFan = h.invitedPass(event, client.InviteRequest{Buyer: g.visitor})
	}

	switch w.op {
	case seatmap.OpChange:
		hold, err := h.with(key).Hold(h.ctx(), event, client.HoldRequest{Buyer: "tout", Selection: seats("A-2-2")})
		h.ok(err)
		a.subject = hold.Hold
	case seatmap.OpChangeOrder:
		order, err := h.with(key).Sell(h.ctx(), event, client.SaleRequest{Buyer: "tout", Selection: seats("A-2-2")})
		h.ok(err)
		a.subject = order.Order
		a.fields = strings.ReplaceAll(a.fields, "TICKET", order.Places[0].Ticket)
	}
	return a
}

// presale keeps row 1 of an event for invited fans, who may have four places each.
func (h *harness) presale(event string) {
	h.t.Helper()
	row := client.AllotmentRequest{Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-1"}}}}
	_, err := h.PutAllotment(h.ctx(), event, "fans", row)
	h.ok(err)

	room := client.RoomSettings{
		Mode: "fifo", Join: "invitation", Allotments: []string{"fans"}, MaxPlacesPerBuyer: 4, TargetCommitMS: ptr(0),
	}
	_, err = h.PutRoom(h.ctx(), event, room, inFans)
	h.ok(err)
}

var inFans = client.InRoom("fans")

// invitedPass takes a visitor into the presale with a new invitation.
func (h *harness) invitedPass(event string, r client.InviteRequest) string {
	h.t.Helper()
	r.Lane = "public"
	invitation, err := h.Invite(h.ctx(), event, r, inFans)
	h.ok(err)
	join := client.JoinRequest{Buyer: r.Buyer, Invitation: invitation.Invitation}
	visitor, err := h.JoinRoom(h.ctx(), event, join, inFans)
	h.ok(err)
	inside, err := h.EnterRoom(h.ctx(), event, visitor.Token, inFans)
	h.ok(err)
	return inside.Pass
}

// An operation that can take places fails here until it has a way.
func TestNoWayOfACallerIsMissing(t *testing.T) {
	for number := seatmap.Op(1); number.Valid(); number++ {
		adds := seatmap.Request{Op: number, Add: seatmap.Selection{Seats: []string{"A-1-1"}}}
		hasWay := slices.ContainsFunc(ways, func(w way) bool { return w.op == number })
		if adds.Effects().Has(seatmap.Takes) != hasWay {
			t.Errorf("%v: its effects and the ways disagree", number)
		}
	}
}
