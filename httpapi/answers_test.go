package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
)

// field puts an event on sale whose only area has this name, and a category of the same name.
func (h *harness) field(event, area string) {
	h.t.Helper()
	_, err := h.PutChart(h.ctx(), "field", client.Drawing(fmt.Sprintf(
		`{"categories": [{"key": %q}], "areas": [{"key": %[1]q, "category": %[1]q, "capacity": 100000}]}`, area)))
	h.ok(err)
	_, err = h.PutEvent(h.ctx(), event, client.Settings{
		Chart: "field", Currency: "CHF", Prices: map[string]int64{area: 100}, State: "on_sale", MaxPlacesPerHold: new(1_000),
	})
	h.ok(err)
}

func standing(area string, quantity int) client.Selection {
	return client.Selection{Areas: []client.AreaQuantity{{Area: area, Quantity: quantity}}}
}

// roomForThree gives a batch or stream room for three answers of 40 places.
func roomForThree(o *Options) { o.Limits.AnswerBytes = budgetsPerNode * 12_000 }

func statusesOf(all []outcome) (statuses []int) {
	for _, o := range all {
		statuses = append(statuses, o.Status)
	}
	return statuses
}

func TestLargeAnswersPastTheirShareAreDropped(t *testing.T) {
	h := newHarness(t, 1, roomForThree)
	h.field("e", "F")
	order, err := h.Sell(h.ctx(), "e", client.SaleRequest{Selection: standing("F", 40)})
	h.ok(err)
	for name, send := range map[string]func(...string) []outcome{
		"batch": h.batch,
		"stream": func(operations ...string) []outcome {
			for i, o := range operations {
				operations[i] = fmt.Sprintf(`{"id":%d,%s`, i, o[1:])
			}
			return h.lines(append(operations, "")...)
		},
	} {
		read := op("get_order", "e", fmt.Sprintf(`{"order":%q}`, order.Order))
		sale := func(quantity int, extra ...string) string {
			return op("sale", "e", fmt.Sprintf(`{"areas":[{"area":"F","quantity":%d}]}`, quantity), extra...)
		}
		before := h.revision("e")
		got := send(read, read, read, read, sale(40), sale(2))
		if want := []int{200, 200, 200, 429, 504, 201}; !slices.Equal(statusesOf(got), want) {
			t.Fatalf("%s: %v, want %v", name, statusesOf(got), want)
		}
		if p := got[4].problem(t, codeOutcomeUnknown); p.Detail != answerDroppedDetail {
			t.Errorf("%s: %s", name, p.Detail)
		}
		again := send(sale(40, fmt.Sprintf(`"key":%q`, got[4].Key)), read, read) // the share is free again
		if !slices.Equal(statusesOf(again), []int{201, 200, 200}) || !again[0].Replayed || h.revision("e") != before+2 {
			t.Errorf("%s, again: %v at revision %d, before %d", name, statusesOf(again), h.revision("e"), before)
		}
	}
}

func TestAllSharesTogetherHaveALimit(t *testing.T) {
	a := &api{limits: Limits{AnswerBytes: 400}}
	shares := make([]answerBudget, budgetsPerNode+1)
	for i := range shares {
		s := &shares[i]
		s.nodeBytes, s.nodeLimit = &a.answerBytes, a.limits.AnswerBytes
		if first, second := s.tryReserve(50), s.tryReserve(50); !first || second != (i < budgetsPerNode) {
			t.Errorf("share %d takes its first answer: %t, and its second: %t", i, first, second)
		}
	}
	large := &command.Result{Parts: make([]command.Part, 1)}
	large.Parts[0].Answer.Places = make([]seatmap.Place, 5_000)
	crowded, alone := &request{}, &request{}
	a.reserveGroupAnswer(crowded, large)()
	for i := range shares {
		shares[i].close()
	}
	a.reserveGroupAnswer(alone, large)()
	if crowded.problem == nil || crowded.problem.code != codeOutcomeUnknown || alone.problem != nil {
		t.Errorf("a group's answer beside others: %+v, alone: %+v", crowded.problem, alone.problem)
	}
	if shares[0].tryReserve(1) || a.answerBytes.Load() != 0 {
		t.Errorf("%d bytes are counted after the end", a.answerBytes.Load())
	}
}

func TestAPageOfLargeOrdersEndsEarly(t *testing.T) {
	h := newHarness(t, 1, roomForThree)
	h.field("tour:e", "F")
	const orders = 8
	for range orders {
		_, err := h.Sell(h.ctx(), "tour:e", client.SaleRequest{Selection: standing("F", 40)})
		h.ok(err)
	}
	for _, list := range []string{"/v1/events/tour:e/orders?limit=100", "/v1/groups/tour/orders?limit=100"} {
		seen, pages := map[string]bool{}, 0
		for query := ""; ; pages++ {
			var page struct {
				Orders []client.Order
				Next   string
			}
			h.ok(json.Unmarshal(h.raw("GET", list+query, "").body, &page))
			for _, o := range page.Orders {
				seen[o.Order] = true
			}
			query = "&after=" + page.Next
			if page.Next == "" {
				break
			}
		}
		if pages == 0 || len(seen) != orders {
			t.Errorf("%s: %d orders, %d further pages", list, len(seen), pages)
		}
	}
}

// Together the results are larger than a frame between nodes can be.
func TestAFollowerGetsLargeResultsInParts(t *testing.T) {
	h := newHarness(t, 3)
	area := strings.Repeat("🎭", seatmap.MaxLabelChars)
	h.field("e", area)
	order, err := h.Sell(h.ctx(), "e", client.SaleRequest{Selection: standing(area, 1_000)})
	h.ok(err)
	id, err := seatmap.ParseID(order.Order)
	h.ok(err)
	read := command.Command{Kind: command.KindEvent, Event: "e", Request: seatmap.Request{Op: seatmap.OpGetOrder, ID: id}}
	write := read
	write.Request.Op, write.Request.Key = seatmap.OpConfirm, seatmap.Key{1}                // its answer is the order, too
	h.cluster.Wait("the first results, and errors for the others", func() (bool, string) { // the leader may change
		done := make(chan struct{})
		m := &cluster.Many{
			Commands: append(slices.Repeat([]command.Command{read}, 100), write), Done: func(*cluster.Many) { close(done) },
		}
		h.cluster.Node((h.cluster.Leader("e") + 1) % 3).SubmitMany(m)
		<-done
		answered := 0
		for answered < 100 && m.Errs[answered] == nil && len(m.Results[answered].Answer.Places) == 1_000 {
			answered++
		}
		return answered > 50 && errors.Is(m.Errs[99], cluster.ErrOverloaded) &&
				errors.Is(m.Errs[100], cluster.ErrOutcomeUnknown),
			fmt.Sprintf("%d results; the last read: %v; the write: %v", answered, m.Errs[99], m.Errs[100])
	})
}

func TestABatchWithOneKeyGetsItsDroppedAnswers(t *testing.T) {
	h := newHarness(t, 1, roomForThree)
	h.field("e", "F")
	before, sale := h.revision("e"), op("sale", "e", `{"areas":[{"area":"F","quantity":40}]}`)
	send := func(operations ...string) []outcome {
		var answer struct{ Results []outcome }
		text := `{"operations": [` + strings.Join(operations, ",") + `]}`
		h.ok(json.Unmarshal(h.raw("POST", batchRoute, text, asJSON, headerKey+": k").body, &answer))
		return answer.Results
	}
	got := send(sale, sale, sale, sale)
	if p := got[3].problem(t, codeOutcomeUnknown); !strings.Contains(p.Detail, "{}") {
		t.Errorf("the refusal does not say how to keep the key: %s", p.Detail)
	}
	got = send("{}", "{}", "{}", sale)
	if !slices.Equal(statusesOf(got), []int{422, 422, 422, 201}) || !got[3].Replayed || h.revision("e") != before+4 {
		t.Errorf("%v at revision %d, before %d", statusesOf(got), h.revision("e"), before)
	}
}

func TestALongListOfRefusedSeatsIsALargeAnswer(t *testing.T) {
	r := command.Result{Answer: seatmap.Answer{Labels: slices.Repeat([]string{"A-10-10"}, 1_000)}}
	if size := r.LargeBytes(); size < 7_000 {
		t.Errorf("it counts as %d bytes", size)
	}
}

func TestAGroupsDroppedAnswerNamesTheKeyThatTheNodeMade(t *testing.T) {
	h := newHarness(t, 1, roomForThree)
	area := strings.Repeat("F", 40)
	h.field("tour:a", area)
	h.field("tour:b", area)
	hold := fmt.Sprintf(`{"events": {"a": %s, "b": %[1]s}}`, `{"areas": [{"area": "`+area+`", "quantity": 1000}]}`)
	var held struct{ Hold string }
	h.ok(json.Unmarshal(h.raw("POST", "/v1/groups/tour/holds", hold, asJSON).body, &held))
	confirm := fmt.Sprintf(`{"hold": %q}`, held.Hold)
	others := &h.handler.api.answerBytes
	others.Add(1)
	dropped := h.raw("POST", "/v1/groups/tour/orders", confirm, asJSON)
	others.Add(-1)
	key := dropped.header.Get(headerKey)
	if dropped.status != 504 || key == "" {
		t.Fatalf("%d with the key %q", dropped.status, key)
	}
	again := h.raw("POST", "/v1/groups/tour/orders", confirm, asJSON, headerKey+": "+key)
	if again.status != 201 || again.header.Get(headerReplayed) != "true" {
		t.Errorf("again: %d %v", again.status, again.header)
	}
}

// orderAtItsLimit sells 1,000 places, and exchanges half of them until the order takes no further change.
func (h *harness) orderAtItsLimit(event string) (order string) {
	h.t.Helper()
	h.field(event, "F")
	sold, err := h.Sell(h.ctx(), event, client.SaleRequest{Selection: standing("F", 1_000), Reference: "paid"})
	h.ok(err)

	change := func(side string) string {
		body := fmt.Sprintf(`{"order":%q,%q:{"areas":[{"area":"F","quantity":500}]}}`, sold.Order, side)
		return op("change_order", event, body)
	}
	got := h.batch(slices.Repeat([]string{change("remove"), change("add")}, 7)...)
	if p := got[13].problem(h.t, codeLimitReached); !strings.Contains(p.Detail, "Split its tickets") {
		h.t.Errorf("the refusal names no remedy: %s", p.Detail)
	}
	return sold.Order
}

func TestABatchAboutTheLargestOrderNeverReportsAWriteAsRefused(t *testing.T) {
	h := newHarness(t, 3)
	id, err := seatmap.ParseID(h.orderAtItsLimit("e"))
	h.ok(err)
	read := command.Command{Kind: command.KindEvent, Event: "e"}
	read.Request.Op, read.Request.ID = seatmap.OpGetOrder, id
	write := read
	write.Request.Op, write.Request.Key, write.Request.Reference = seatmap.OpConfirm, seatmap.Key{1}, "paid"

	for node := range 3 {
		h.cluster.Wait("the first results, and errors for the others", func() (bool, string) { // the leader may change
			done := make(chan struct{})
			m := &cluster.Many{
				Commands: slices.Repeat([]command.Command{read, write}, 500), Done: func(*cluster.Many) { close(done) },
			}
			h.cluster.Node(node).SubmitMany(m)
			<-done

			for i, err := range m.Errs {
				switch answer := &m.Results[i].Answer; {
				case err == nil && len(answer.Places)+len(answer.Cancelled) != 4_000:
					t.Fatalf("node %d: result %d is incomplete: %v", node, i, answer.Code)
				case err != nil && i%2 == 1 && m.Errs[0] == nil && !errors.Is(err, cluster.ErrOutcomeUnknown):
					t.Fatalf("node %d: write %d: %v", node, i, err)
				}
			}
			return m.Errs[1] == nil && errors.Is(m.Errs[998], cluster.ErrOverloaded),
				fmt.Sprintf("node %d: the first write: %v; the last read: %v", node, m.Errs[1], m.Errs[998])
		})
	}
}

func TestASingleLargeAnswerNeedsRoomBesideTheOthers(t *testing.T) {
	h := newHarness(t, 1)
	order := "/v1/events/e/orders/" + h.orderAtItsLimit("e")
	others, all := &h.handler.api.answerBytes, h.handler.api.limits.AnswerBytes

	others.Add(all)
	read, dropped := h.raw("GET", order, ""), h.raw("POST", order+"/cancel", "{}", asJSON)
	others.Add(-all)
	key := dropped.header.Get(headerKey)
	if read.status != 429 || dropped.status != 504 || key == "" {
		t.Fatalf("the read got %d, and the write %d with the key %q", read.status, dropped.status, key)
	}

	again := h.raw("POST", order+"/cancel", "{}", asJSON, headerKey+": "+key)
	if again.status != 200 || again.header.Get(headerReplayed) != "true" {
		t.Errorf("again: %d %v", again.status, again.header)
	}
	h.raw("GET", "/v1/events/e/orders", "")
	h.cluster.Wait("no counted answers", func() (bool, string) { return others.Load() == 0, fmt.Sprint(others.Load()) })
}

func TestAPageEndsEarlyWhileOtherAnswersFillTheNode(t *testing.T) {
	a := &api{limits: Limits{}.withDefaults()}
	a.answerBytes.Store(a.limits.AnswerBytes)
	page := a.newPageBudget()

	got := []bool{page.mayGrow(pageStepBytes - 1), page.mayGrow(pageStepBytes), page.mayGrow(2 * pageStepBytes)}
	page.close()
	if !slices.Equal(got, []bool{true, true, false}) || a.answerBytes.Load() != a.limits.AnswerBytes {
		t.Errorf("the page may grow: %v; %d bytes stay counted", got, a.answerBytes.Load()-a.limits.AnswerBytes)
	}
}

func TestATruncatedAnswerSaysSo(t *testing.T) {
	encoders := map[string]func(*writer, string, *seatmap.Answer){"order": encodeOrder, "move": encodeMoved}
	for name, encode := range encoders {
		var ans seatmap.Answer
		var whole, truncated writer
		encode(&whole, "e", &ans)
		ans.MarkTruncated()
		encode(&truncated, "e", &ans)

		if strings.Contains(string(whole.Bytes), "truncated") ||
			!strings.Contains(string(truncated.Bytes), `"truncated":true`) {
			t.Errorf("%s: %s and %s", name, whole.Bytes, truncated.Bytes)
		}
	}
}

func TestAPageWithOneLargeOrderNeedsRoomBesideTheOthers(t *testing.T) {
	h := newHarness(t, 1)
	h.orderAtItsLimit("tour:e")
	_, err := h.Sell(h.ctx(), "tour:e", client.SaleRequest{Selection: standing("F", 1)})
	h.ok(err)
	others, all := &h.handler.api.answerBytes, h.handler.api.limits.AnswerBytes
	awaitNoAnswers := func() {
		poll.For(t, "no counted answers", func() bool { return others.Load() == 0 })
	}

	paths := []string{"/v1/events/tour:e/orders?limit=1", "/v1/groups/tour/orders?limit=1", "/v1/events/tour:e/orders"}
	for _, path := range paths {
		awaitNoAnswers()
		others.Add(all)
		crowded := h.raw("GET", path, "")
		others.Add(-all)

		alone := h.raw("GET", path, "")
		if crowded.status != 429 || alone.status != 200 {
			t.Errorf("%s: %d beside other answers, and %d alone", path, crowded.status, alone.status)
		}
	}
	awaitNoAnswers()
}

func TestTheCSVHasAllTicketsOfATruncatedOrder(t *testing.T) {
	testlimits.Level.Store(uint32(feature.BoundedOrders - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.BoundedOrders-1 })
	h := harnessOf(t, c, 1)

	h.field("e", "F")
	sold, err := h.Sell(h.ctx(), "e", client.SaleRequest{Selection: standing("F", 1_000), Reference: "paid"})
	h.ok(err)
	_, err = h.CancelTickets(h.ctx(), "e", sold.Order, []string{sold.Places[0].Ticket})
	h.ok(err)

	// The CSV has no line for a former price, so these records only push the cancelled ticket out of the answer.
	id, err := seatmap.ParseID(sold.Order)
	h.ok(err)
	ask := func(request seatmap.Request) *seatmap.Answer {
		result, err := c.Node(0).Submit(h.ctx(), &command.Command{Kind: command.KindEvent, Event: "e", Request: request})
		h.ok(err)
		return &result.Answer
	}
	places := ask(seatmap.Request{Op: seatmap.OpGetOrder, ID: id}).Places
	for price := range int64(seatmap.MaxListedRecords/len(places) + 1) {
		box := &seatmap.BoxOfficeRequest{MayPrice: true}
		for _, place := range places {
			box.Replace = append(box.Replace, seatmap.Replacement{Ticket: place.Ticket, Price: seatmap.AmountOf(price)})
		}
		ask(seatmap.Request{Op: seatmap.OpChangeOrder, ID: id, BoxOffice: box})
	}

	read := ask(seatmap.Request{Op: seatmap.OpGetOrder, ID: id})
	file := string(h.raw("GET", "/v1/events/e/orders", "", "Accept: text/csv").body)
	valid := strings.Count(file, ",confirmed,")
	hasCancelled := strings.Contains(file, sold.Places[0].Ticket+",cancelled,")
	if !read.Truncated() || valid != len(places) || !hasCancelled {
		t.Errorf("truncated: %t; %d valid tickets; the cancelled one: %t", read.Truncated(), valid, hasCancelled)
	}
}
