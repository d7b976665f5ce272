package httpapi

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
)

// allChanges reads pages until there are no more.
func (h *harness) allChanges(event string, after client.After) (changes []client.Change, next string) {
	h.t.Helper()
	for {
		page, err := h.EventChanges(h.ctx(), event, after)
		h.ok(err)
		changes = append(changes, page.Changes...)
		if page.Next == after.Position {
			return changes, page.Next
		}
		after = client.After{Position: page.Next}
	}
}

func typesOf(changes []client.Change) (types []string) {
	for _, c := range changes {
		types = append(types, c.Type)
	}
	return types
}

func TestChangesOfAnEventSayAllThatHappenedToIt(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	floor := client.Selection{Seats: []string{"A-1-1"}, Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 2}}}
	hold, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "b-81", Selection: floor})
	h.ok(err)
	order, err := h.Confirm(h.ctx(), "opening", client.ConfirmRequest{Hold: hold.Hold, Reference: "psp-1"})
	h.ok(err)
	_, err = h.CancelTickets(h.ctx(), "opening", order.Order, []string{order.Places[2].Ticket})
	h.ok(err)
	_, err = h.PatchEvent(h.ctx(), "opening", client.Settings{Name: ptr("Gala"), HoldTTLSeconds: ptr(1)})
	h.ok(err)
	_, err = h.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-2")})
	h.ok(err)
	changes, next := h.allChanges("opening", client.After{Wait: time.Second})
	for len(changes) < 7 { // the second hold expires
		page, err := h.EventChanges(h.ctx(), "opening", client.After{Position: next, Wait: 9 * time.Second})
		h.ok(err)
		changes, next = append(changes, page.Changes...), page.Next
	}
	want := []string{
		"event.created", "hold.created", "order.confirmed", "order.cancelled", "event.changed", "hold.created",
		"hold.expired",
	}
	if diff := cmp.Diff(want, typesOf(changes)); diff != "" {
		t.Fatal(diff)
	}
	for i, c := range changes {
		if c.Revision != uint64(i) || c.Event != "opening" || c.At.IsZero() {
			t.Errorf("change %d: %+v", i, c)
		}
	}
	if c := changes[0]; c.Chart != "arena" || c.Settings.Prices["2"] != 6500 || c.Settings.State != "on_sale" {
		t.Errorf("%+v", c)
	}
	if c := changes[4]; c.Settings.Name != "Gala" {
		t.Errorf("%+v", c)
	}
	sold := []client.ChangedPlace{}
	for _, p := range order.Places {
		sold = append(sold, client.ChangedPlace{Place: p, Was: "held", Is: "sold"})
	}
	confirmed := client.Change{
		Event: "opening", Revision: 2, Type: client.ChangeOrderConfirmed, Order: order.Order, State: "confirmed",
		Buyer: "b-81", Reference: "psp-1", Places: sold, Total: ptr(int64(25000)), Currency: "CHF",
	}
	cancelled := confirmed
	cancelled.Type, cancelled.Revision = client.ChangeOrderCancelled, 3
	cancelled.Total, cancelled.Due = ptr(int64(18500)), ptr(int64(-6500))
	cancelled.Places = []client.ChangedPlace{{Place: order.Places[2], Was: "sold", Is: "free"}}
	noTime := cmpopts.IgnoreFields(client.Change{}, "At")
	if diff := cmp.Diff([]client.Change{confirmed, cancelled}, changes[2:4], noTime); diff != "" {
		t.Error(diff)
	}
}

// A read returns the position to follow from, without gaps or duplicates.
func TestFollowingBeginsWithWhatWasRead(t *testing.T) {
	h := newHarness(t, 3)
	h.opening("opening")
	for i := range 12 {
		var meta client.Meta
		var err error
		if i%2 == 0 {
			_, err = h.At(i%3).SeatMap(h.ctx(), "opening", client.WithMeta(&meta), client.MinRevision(uint64(i)))
		} else {
			_, err = h.At(i%3).Orders(h.ctx(), "opening", client.ListQuery{}, client.WithMeta(&meta))
		}
		h.ok(err)
		_, err = h.Sell(h.ctx(), "opening", client.SaleRequest{Selection: seats(fmt.Sprint("A-1-", i+1))})
		h.ok(err)
		at := h.At((i + 1) % 3)
		page, err := at.EventChanges(h.ctx(), "opening", client.After{Position: meta.Position, Wait: 20 * time.Second})
		h.ok(err)
		if len(page.Changes) != 1 || page.Changes[0].Revision != meta.Revision+1 {
			t.Fatalf("after revision %d at %s: %+v", meta.Revision, meta.Position, page)
		}
		again, err := at.EventChanges(h.ctx(), "opening", client.After{Position: page.Next})
		h.ok(err)
		if len(again.Changes) != 0 {
			t.Fatalf("after %s: %+v", page.Next, again)
		}
	}
}

// The whole partition in pages, in each format.
func TestChangesOfAPartitionAreTheSameInEveryFormat(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	event, err := h.Event(h.ctx(), "opening")
	h.ok(err)
	for i := range 5 {
		_, err := h.Sell(h.ctx(), "opening", client.SaleRequest{Selection: seats(fmt.Sprint("A-1-", i+1))})
		h.ok(err)
	}
	page, err := h.Changes(h.ctx(), int(event.Partition), client.After{})
	h.ok(err)
	if len(page.Changes) != 6 || page.Partitions != 1 || page.Partition != int(event.Partition) {
		t.Fatalf("%+v", page)
	}
	path := fmt.Sprint("/v1/changes?partition=", event.Partition)
	r := h.raw("GET", path, "", "Accept: "+mediaCloudEvents)
	var events []struct {
		ID, Source, Type string
		Data             client.Change
	}
	h.ok(json.Unmarshal(r.body, &events))
	for i, c := range page.Changes {
		e := events[i]
		if diff := cmp.Diff(c, e.Data); diff != "" || e.Type != "parterre."+c.Type || e.ID != fmt.Sprint(c.Revision) {
			t.Errorf("%+v %s", e, diff)
		}
	}
	if r.header.Get(headerPosition) != page.Next {
		t.Errorf("next %s and %s", r.header.Get(headerPosition), page.Next)
	}
	if r := h.raw("GET", path, "", inMsgpack); r.status != http.StatusOK || r.body[0] != 0xde {
		t.Errorf("%d %q", r.status, r.body)
	}
	for query, field := range map[string]string{
		"": "partition", "partition=1": "partition", "partition=0&after=x": "after", "partition=0&after=1-x": "after",
		"partition=0&wait=31": "wait", "partition=0&limit=5": "limit",
	} {
		if p := h.raw("GET", "/v1/changes?"+query, "").problem(t); p.Code != codeInvalid || fieldsOf(p) != field {
			t.Errorf("%s: %s at %q", query, p.Code, fieldsOf(p))
		}
	}
	if r := h.raw("GET", path, "", "Accept: text/html"); r.status != http.StatusNotAcceptable {
		t.Errorf("text/html: %d", r.status)
	}
	_, err = h.EventChanges(h.ctx(), "nowhere", client.After{})
	h.refused(err, client.CodeUnknownEvent)
}

func TestReadersOfChangesSeeNoBuyersAndOnlyTheirEvents(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	h.opening("other:1")
	shop := h.key(access.Key{Name: "shop", Roles: []string{"seller"}})
	page := h.key(access.Key{Name: "page", Roles: []string{"reader"}, Events: []string{"opening"}})
	hold := `{"seats":["A-1-1"],"buyer":"b-81"}`
	for _, event := range []string{"opening", "other:1"} {
		r := h.raw("POST", "/v1/events/"+event+"/holds", hold, asJSON, "Authorization: Bearer "+shop, "X-Request-Id: shop-7")
		if r.status != http.StatusCreated {
			t.Fatalf("%d %s", r.status, r.body)
		}
	}
	read := func(key string) []client.Change {
		r := h.raw("GET", "/v1/changes?partition=0", "", "Authorization: Bearer "+key)
		var page client.ChangePage
		h.ok(json.Unmarshal(r.body, &page))
		return slices.DeleteFunc(page.Changes, func(c client.Change) bool { return c.Type != client.ChangeHoldCreated })
	}
	all, some := read(shop), read(page)
	if len(all) != 2 || all[0].Buyer != "b-81" || all[0].By != "shop" || all[0].RequestID != "shop-7" {
		t.Errorf("a seller sees %+v", all)
	}
	if len(some) != 1 || some[0].Event != "opening" || some[0].Buyer+some[0].By+some[0].RequestID != "" {
		t.Errorf("a reader sees %+v", some)
	}
}

func TestTheCreatorOfAnEventIsNamed(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening") // so that there is a chart
	h.atNewestLevel()
	key := "Authorization: Bearer " + h.key(access.Key{Name: "planner", Roles: []string{"planner", "seller"}})
	r := h.raw("PUT", "/v1/events/gala", `{"chart":"arena","currency":"CHF"}`, asJSON, key, "X-Request-Id: plan-7")
	if r.status != http.StatusCreated {
		t.Fatalf("%d %s", r.status, r.body)
	}
	var page client.ChangePage
	h.ok(json.Unmarshal(h.raw("GET", "/v1/events/gala/changes", "", key).body, &page))
	if c := page.Changes[0]; c.Type != client.ChangeEventCreated || c.By != "planner" || c.RequestID != "plan-7" {
		t.Errorf("%+v", c)
	}
}

// changeStream is an event's changes as they are sent.
type changeStream struct {
	t      *testing.T
	answer *http.Response
	lines  *bufio.Reader
}

func (h *harness) followChanges(node int, lastID string) *changeStream {
	h.t.Helper()
	r, err := http.NewRequestWithContext(h.ctx(), http.MethodGet, h.urls[node]+"/v1/events/opening/changes", nil)
	h.ok(err)
	r.Header.Set("Accept", mediaEvents)
	if lastID != "" {
		r.Header.Set("Last-Event-ID", lastID)
	}
	answer, err := http.DefaultClient.Do(r)
	h.ok(err)
	h.t.Cleanup(func() {
		_ = answer.Body.Close()
		http.DefaultClient.CloseIdleConnections()
	})
	return &changeStream{h.t, answer, bufio.NewReader(answer.Body)}
}

func (s *changeStream) next() (id string, c client.Change) {
	s.t.Helper()
	for {
		line, err := s.lines.ReadString('\n')
		if err != nil {
			s.t.Fatal(err)
		}
		if text, found := strings.CutPrefix(line, "id:"); found {
			id = strings.TrimSpace(text)
		}
		if data, found := strings.CutPrefix(line, "data:"); found {
			if err := json.Unmarshal([]byte(data), &c); err != nil {
				s.t.Fatal(err)
			}
			return id, c
		}
	}
}

// A browser that loses its connection goes on at any node, also in the middle of an entry.
func TestServerSentChangesGoOnAfterTheLastOne(t *testing.T) {
	leaving := make(chan struct{})
	h := newHarness(t, 3, func(o *Options) { o.Draining = leaving })
	h.opening("opening")
	sale := func(i int) string { return op("sale", "opening", fmt.Sprintf(`{"seats":["A-1-%d"]}`, i+1)) }
	operations := make([]string, 20)
	for i := range operations {
		operations[i] = sale(i)
	}
	h.raw("POST", batchRoute, `{"operations":[`+strings.Join(operations, ",")+`]}`, asJSON)
	last := ""
	for revision := range uint64(21) {
		s := h.followChanges(int(revision)%3, last)
		id, c := s.next()
		if c.Revision != revision {
			t.Fatalf("after %q comes %+v", last, c)
		}
		last = id
		_ = s.answer.Body.Close()
	}
	s := h.followChanges(0, last)
	_, err := h.PatchEvent(h.ctx(), "opening", client.Settings{State: "paused"})
	h.ok(err)
	if _, c := s.next(); c.Revision != 21 || c.Settings.State != "paused" {
		t.Errorf("%+v", c)
	}
	close(leaving)
	if _, err := io.Copy(io.Discard, s.lines); err != nil {
		t.Error(err)
	}
}

func TestANodeThatRecordsNoChangesSaysSo(t *testing.T) {
	none := clustertest.Configure(func(_ int, c *cluster.Config) { c.Limits.ChangesBytes = -1 })
	h := harnessOf(t, clustertest.Start(t, 1, none), 1)
	if p := h.raw("GET", "/v1/changes?partition=0", "").problem(t); p.Code != codeChangesGone {
		t.Errorf("%+v", p)
	}
}

// A follower of a cluster that was founded again or restored must not miss changes silently.
func TestAPositionOfAnotherHistoryIsRefused(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	h.atNewestLevel()
	page, err := h.EventChanges(h.ctx(), "opening", client.After{})
	h.ok(err)
	index, history, named := strings.Cut(page.Next, ".")
	if !named || history != h.cluster.Node(0).History() {
		t.Fatalf("the position is %s", page.Next)
	}
	for after, code := range map[string]string{
		"999999": codeHistoryChanged, "0-5": codeHistoryChanged, index + ".00000000": codeHistoryChanged,
		"0": "", page.Next: "", index: "", // as it was before positions named their history
	} {
		_, err := h.EventChanges(h.ctx(), "opening", client.After{Position: after})
		if client.CodeOf(err) != code {
			t.Errorf("after %s: %v, want %q", after, err, code)
		}
	}
}

// An event may be quiet until its last change is deleted. Its followers must not lose their position.
func TestTheStreamOfAQuietEventGoesOnWithItsPartition(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) { o.Limits.StreamKeepAlive = 10 * time.Millisecond })
	h.opening("opening")
	s := h.followChanges(0, "")
	s.next()
	h.opening("busy")
	page, err := h.EventChanges(h.ctx(), "busy", client.After{})
	h.ok(err)
	want, _ := parsePosition(page.Next)
	for at := (position{}); at.index < want.index; {
		line, err := s.lines.ReadString('\n')
		h.ok(err)
		if id, found := strings.CutPrefix(line, "id:"); found {
			at, _ = parsePosition(strings.TrimSpace(id))
		}
		if strings.HasPrefix(line, "data:") {
			t.Fatalf("a change of another event: %s", line)
		}
	}
}
