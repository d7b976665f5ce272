//go:build peers

package main

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/retire"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
	"github.com/parterre/parterre/internal/testbuild"
)

// agingNode is a node's process whose clock a test sets.
type agingNode struct {
	*nodes.Node
	url, clockFile string
	api            *client.Client
	ahead          time.Duration
}

const oneDay = 24 * time.Hour

func startAgingNode(t *testing.T, ahead time.Duration) *agingNode {
	binary := testbuild.Program(t, "parterre", testbuild.Faults)
	n := &agingNode{clockFile: filepath.Join(t.TempDir(), "clock")}
	n.setClock(t, ahead)
	all, err := nodes.Start(nodes.Options{
		Binary: binary, Dir: t.TempDir(), Count: 1, Args: []string{"--fault-clock", n.clockFile},
		PrefixOf: func(string) []string { return []string{"env", "-u", "GOGC"} },
	})
	succeeds(t, err)
	t.Cleanup(func() { _ = all.Close() })
	succeeds(t, all.WaitReady(t.Context()))
	n.Node, n.url = all.Nodes[0], all.Endpoints()[0]
	n.api, err = client.New(client.Options{Endpoints: all.Endpoints()})
	succeeds(t, err)
	t.Cleanup(n.api.Close)
	poll.For(t, "the newest feature level", func() bool {
		status, err := n.api.Cluster(t.Context())
		return err == nil && status.FeatureLevel == int(feature.Newest)
	})
	shoptest.OpenSale(t, n.api, 20, 600)
	_, err = n.api.PutEvent(t.Context(), "clock", client.Settings{Chart: "garage", Currency: "CHF", State: "on_sale"})
	succeeds(t, err)
	return n
}

func (n *agingNode) now() time.Time { return time.Now().Add(n.ahead) }

func (n *agingNode) setClock(t *testing.T, ahead time.Duration) {
	n.ahead = ahead
	succeeds(t, os.WriteFile(n.clockFile+".new", fmt.Appendf(nil, `{"offset_ms": %d}`, ahead.Milliseconds()), 0o600))
	succeeds(t, os.Rename(n.clockFile+".new", n.clockFile))
}

// pass sets the clock forward, and waits until a hold shows the new time.
func (n *agingNode) pass(t *testing.T, d time.Duration) {
	n.setClock(t, n.ahead+d)
	poll.For(t, "the node's clock", func() bool {
		var one client.HoldRequest
		one.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
		h, err := n.api.Hold(t.Context(), "clock", one)
		succeeds(t, err)
		return h.ExpiresAt.After(n.now())
	})
}

// oldHouse is a shop whose events can grow old. The command has the node's clock, and the pages have the true one.
type oldHouse struct {
	*house
	*agingNode
	secret string
	// atDeletion sees each request to delete an event first, and reports whether it has answered.
	atDeletion atomic.Pointer[func(http.ResponseWriter, *http.Request) bool]
}

func openOldHouse(t *testing.T) *oldHouse {
	h := &oldHouse{agingNode: startAgingNode(t, 0)}
	s := openAt(t, h.agingNode.url, func(*config) {})
	s.node = proxy(t, s.node, func(w http.ResponseWriter, r *http.Request) bool {
		look := h.atDeletion.Load()
		return look != nil && r.Method == http.MethodDelete && (*look)(w, r)
	})
	h.api, h.secret = s.core, s.key(t, "olga", "box_office", "planner", "gate")
	h.house = &house{s, s.openBooks(t), s.signIn(t, "/staff/", h.secret)}
	return h
}

func (h *oldHouse) tryRetire(t *testing.T, key string, args ...string) (string, error) {
	var out strings.Builder
	cmd := newRetire(cli.Streams{Out: &out}, func(string) string { return key }, h.now)
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(append([]string{
		"--endpoints", h.node, "--database", h.database, "--keys", h.keys, "--retire-after-days", "30",
	}, args...))
	err := cmd.ExecuteContext(t.Context())
	return out.String(), err
}

// retire runs the command once the shop has caught up.
func (h *oldHouse) retire(t *testing.T, args ...string) string {
	t.Helper()
	h.rests(t)
	out, err := h.tryRetire(t, h.secret, args...)
	succeeds(t, err)
	return out
}

// rests waits until the shop has copied all changes, and has settled and mailed all that follows from them.
func (h *oldHouse) rests(t *testing.T) {
	t.Helper()
	var events int64
	for e, err := range h.core.AllEvents(t.Context()) {
		succeeds(t, err)
		e, err = h.core.Event(t.Context(), e.Event, client.Strong())
		succeeds(t, err)
		events++
		h.becomes(t, 1, `select count(*) from events where event = $1 and changes_revision >= $2`, e.Event, e.Revision)
	}
	h.becomes(t, events, `select count(*) from events where state != 'deleted'`)
	h.becomes(t, 0, `select count(*) from purchases where step not in ('done', 'failed', 'owed', 'cart')`)
	h.becomes(t, 0, `select count(*) from mails where due is not null`)
}

// retireAll runs the command on two days.
func (h *oldHouse) retireAll(t *testing.T) string {
	h.retire(t, "--yes")
	h.pass(t, oneDay+time.Hour)
	defer h.rests(t)
	return h.retire(t, "--yes")
}

func (n *agingNode) hasEvent(t *testing.T, key string) bool {
	_, err := n.api.Event(t.Context(), key, client.Strong())
	if client.CodeOf(err) != client.CodeUnknownEvent {
		succeeds(t, err)
	}
	return err == nil
}

// pagesOfPDF returns the streams of a PDF file, which have all that it shows.
func pagesOfPDF(t *testing.T, file string) string {
	streams := pdfStream.FindAllString(file, -1)
	if len(streams) == 0 {
		t.Fatalf("no PDF file: %.200s", file)
	}
	return strings.Join(streams, "")
}

var pdfStream = regexp.MustCompile(`(?s)stream\r?\n.*?endstream`)

func TestOrdersOutliveTheirEvents(t *testing.T) {
	t.Parallel()
	h := openOldHouse(t)
	shoptest.OpenSeason(t, h.core)
	a, b := h.putDates(t, "two")
	h.putClub(t)
	for key, chart := range map[string]string{"gig": "club", "by-hand": "hall"} {
		h.putEvent(t, key, func(s *client.Settings) {
			s.Chart, s.Name, s.TimeZone = chart, new("Night of "+key), new("Asia/Tokyo")
		})
	}
	buyers := map[string]*buyer{
		"anna": h.cart(newBuyer(t), "gig", "adult", "3").pay("anna"),
		"carl": h.twoDates(t, a, b).pay("carl"),
		"emil": h.cart(newBuyer(t), "by-hand", "adult", "1").pay("emil"),
		"fay": h.cart(newBuyer(t), a, "adult", "1").send("checkout", who("fay")).
			send("card", url.Values{"card": {fakestripe.Disputed}}).sees("Your tickets"),
		"dora": newBuyer(t).get(h.shop).sees("/season/").get("/season/league/season").
			send("type:season", url.Values{"type:season": {"1"}}).pay("dora"),
	}
	anna := buyers["anna"]
	order, tickets := anna.at.String(), anna.tickets()
	offer := anna.send("Create a link", url.Values{"ticket": tickets[:1]}).link("/take/")
	ben := newBuyer(t).get(offer).send("Accept the tickets", who("ben")).sees("Your tickets")
	h.rests(t)
	anna.get(order).giveBack(tickets[1])
	buyers["carl"].send("/address", who("karl")).sees("karl@buyer.test") // his tickets get new codes
	o := &office{h.street, h.olga, h.db}
	o.banksWith("CH93 0076 2011 6238 5295 7", "CH")
	school := o.invoices("Bern", "2")
	o.uploads(statement("100.00", school.reference))
	h.becomes(t, 0, `select outstanding from purchases where purchase = $1`, school.purchase)
	buyers["bern"] = school.page
	h.rests(t)
	papers := func() map[string]string {
		all := map[string]string{}
		for name, b := range buyers {
			all[name] = pagesOfPDF(t, b.get(b.at.Path).file("receipt.pdf"))
		}
		all["invoice"] = pagesOfPDF(t, school.page.file("/invoice"))
		for _, link := range links.FindAllStringSubmatch(h.olga.get("/staff/reports").page, -1) {
			if path := link[1]; strings.HasPrefix(path, "/staff/reports/") {
				all[path] = h.olga.get(path).get(path + "?as=csv").page
			}
		}
		hasAll(t, "the pivot table", all["/staff/reports/pivot"], "Night of gig", "Stalls")
		return all
	}
	before := papers()

	_, err := h.core.PatchEvent(t.Context(), "by-hand", client.Settings{State: "closed"})
	succeeds(t, err)
	h.pass(t, 70*oneDay)
	succeeds(t, h.core.DeleteEvent(t.Context(), "by-hand"))
	hasAll(t, "the output", h.retireAll(t), "retired gig", "retired "+a, "retired league:first", "retired 5 of 5")
	succeeds(t, h.core.DeleteChart(t.Context(), "club"))

	for name, left := range map[string]int{"anna": 0, "carl": 2, "dora": 2, "emil": 0, "fay": 0, "bern": 0} {
		b := buyers[name]
		if got := b.get(b.at.Path).sees("Past events").sees("Stalls").tickets(); len(got) != left {
			t.Errorf("%s has the codes %v", name, got)
		}
	}
	for name, now := range papers() {
		if now != before[name] {
			t.Errorf("%s was %.600q, and is %.600q", name, before[name], now)
		}
	}
	ben.get(ben.at.Path).sees("Past events").sees("Night of gig").lacks("/pass")
	newBuyer(t).get(offer).sees("no longer available")
	anna.get("/orders").sees("Night of gig").sees("1 ticket")
	h.olga.find("ben").sees("Tickets of retired events").sees("Night of gig")
	h.olga.find(tickets[2]).sees("Floor has another owner").sees("Floor was returned or cancelled")
	h.olga.find("carl").sees("The Seagull, The Tempest").sees("4 tickets").lacks("has another owner")
	h.olga.open("/staff/orders?list=past")
	h.olga.fill("Name, email, ticket or number", "emil")
	h.olga.fill("For a seat, the event", h.olga.optionWith("Night of by-hand"))
	h.olga.press("Find the order")
	h.olga.sees("emil@buyer.test")
	h.olga.get("/staff/reports/comparison").sees("agree to the cent").sees("are compared: 5.")
	h.olga.get("/staff/reports/pivot").lacks(`value="gig"`)
	h.olga.get(h.olga.link("list=past")).sees(`value="gig"`)

	t.Run("a later charge-back is an open item, and no other money moves", func(t *testing.T) {
		mails := len(h.box.Mails())
		h.bank.Pass(60)
		succeeds(t, h.db.ExecTx(`update purchases set step = 'settle', due = 1 where step = 'done'`))
		h.becomes(t, 6350, `select sum(charged_back) from purchases`)
		h.rests(t)
		h.becomes(t, 4500, `select sum(refunded) from purchases`)
		h.becomes(t, 1, `select count(*) from money_cases where settled_at = 0`)
		h.becomes(t, 1, `select count(*) from invoices`)
		hasAll(t, "the open items", h.olga.get("/staff/money").page, "The Seagull", "fay")
		for _, m := range h.box.Mails()[mails:] {
			t.Errorf("%s was told: %s", m.To, m.Subject)
		}
	})
	h.house.run(t, "a retired season can be renewed", func(t *testing.T) {
		for _, key := range []string{"next:first", "next:second"} {
			h.putEvent(t, key, func(s *client.Settings) {
				s.StartsAt, s.TicketTypes[1].Key = new(time.Now().AddDate(1, 0, 0)), "season"
			})
		}
		h.pass(t, 70*oneDay)
		hasAll(t, "the output", h.retireAll(t), "retired league:second", "retired league:third")
		h.olga.get("/staff/renewal").sees("next: Season ticket")
		h.olga.open("/staff/renewal")
		h.olga.fill("Season that ends", "league")
		h.olga.fill("Next season", "next: Season ticket")
		h.olga.fill("Kept until", "31 December 2099, 23:59")
		h.olga.press("Keep the seats")
		newBuyer(t).get(buyers["dora"].at.String()).sees("Keep your seats for next season")
	})
}

func TestAnEventWithOpenMoneyStays(t *testing.T) {
	t.Parallel()
	h, ctx := openOldHouse(t), t.Context()
	reasons := map[string]string{
		"cart": "is under way", "second-line": "is under way", "cancelled": "not all orders are refunded",
		"disputed": "has an open item", "foreign": "not sold by this shop", "cards": "gift cards",
		"changed": "in the last 7 days", "behind": "not up to date", "unbilled": "does not agree",
		shoptest.Event: "unpaid invoice",
	}
	young := []string{"undated", "festival", "museum"}
	for _, key := range append(strings.Fields(`cart second-line cancelled disputed foreign cards changed behind unbilled
		raced ours:plain plain`), young...) {
		h.putEvent(t, key, nil)
	}
	orders := map[string]string{}
	for _, key := range []string{"cancelled", "changed", "unbilled", "raced", "plain"} {
		orders[key], _, _ = strings.Cut(h.cart(newBuyer(t), key, "adult", "1").pay(key).tickets()[0], "-")
	}
	h.cart(h.cart(newBuyer(t), "cart", "adult", "1"), "second-line", "adult", "1")
	h.cart(newBuyer(t), "disputed", "adult", "1").send("checkout", who("fay")).
		send("card", url.Values{"card": {fakestripe.Disputed}}).sees("Your tickets")
	h.bank.Pass(60)
	h.becomes(t, 1, `select count(*) from money_cases`)
	o := &office{h.street, h.olga, h.db}
	o.banksWith("CH93 0076 2011 6238 5295 7", "CH")
	o.invoices("Bern", "2")
	hold, err := h.core.Hold(ctx, "foreign", seatsNamed("A-1-1"))
	succeeds(t, err)
	_, err = h.core.Confirm(ctx, "foreign", client.ConfirmRequest{Hold: hold.Hold, Reference: "elsewhere"})
	succeeds(t, err)
	for key, change := range map[string]client.Settings{
		"cancelled": {State: "cancelled"}, "undated": {StartsAt: &time.Time{}},
		"museum": {SaleClosesAt: new(time.Now().Add(60 * oneDay))},
	} {
		_, err = h.core.PatchEvent(ctx, key, change)
		succeeds(t, err)
	}
	show := shows.Show{Kind: shows.GiftCard, Times: shows.Times{Lasts: 25 * oneDay}}
	succeeds(t, show.Save(h.db, "cards", shows.KindColumn))
	succeeds(t, show.Save(h.db, "festival", shows.LastsColumn))
	h.pass(t, 70*oneDay)
	_, err = h.core.CancelOrder(ctx, "changed", orders["changed"])
	succeeds(t, err)
	h.rests(t)
	succeeds(t, h.db.ExecTx(`update events set revision = revision - 1 where event = 'behind'`))
	succeeds(t, h.db.ExecTx(`update purchases set bill = '' where event = 'unbilled'`))

	_, err = h.tryRetire(t, h.key(t, "seller", "seller"), "--yes")
	hasAll(t, "the error", fmt.Sprint(err), "role planner")
	_, err = h.tryRetire(t, h.secret, "--yes", "--retire-after-days", "29")
	hasAll(t, "the error", fmt.Sprint(err), "--retire-after-days: 29")
	plan, err := h.tryRetire(t, h.keyFor(t, "ours", []string{"ours:*"}, "box_office", "planner"))
	succeeds(t, err)
	hasAll(t, "one organiser's plan", plan, "retire ours:plain", "retire 1, keep 0")
	plan = h.retire(t)
	hasAll(t, "the plan", plan, "retire 4, keep 10", "nothing was changed")
	for key, why := range reasons {
		if !regexp.MustCompile("keep " + key + " .*" + why).MatchString(plan) {
			t.Errorf("%s does not stay with %q: %s", key, why, plan)
		}
	}
	h.rests(t)
	h.becomes(t, 0, `select count(*) from events where state in ('closed', 'deleted')`)

	hasAll(t, "the first run", h.retire(t, "--yes"), "retired 0 of 4", "again in 24 hours")
	h.pass(t, 13*time.Hour)
	hasAll(t, "an early run", h.retire(t, "--yes"), "retired 0 of 4") // it must not begin the 24 hours anew
	h.pass(t, 13*time.Hour)
	h.atDeletion.Store(new(func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(http.StatusForbidden)
		return true
	}))
	if _, err := h.tryRetire(t, h.secret, "--yes"); err == nil {
		t.Error("a run that was cut short reports no error")
	}
	h.atDeletion.Store(new(func(_ http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/raced") {
			_, _ = h.core.CancelOrder(ctx, "raced", orders["raced"]) // the refund below proves it
		}
		return false
	}))
	var both sync.WaitGroup
	for range 2 {
		both.Go(func() {
			if _, err := h.tryRetire(t, h.secret, "--yes"); err != nil {
				t.Error(err)
			}
		})
	}
	both.Wait()
	h.rests(t)
	deleted, err := h.db.Texts(ctx, `select event from events where state = 'deleted' order by event`)
	if got := strings.Join(deleted, " "); err != nil || got != "ours:plain plain tour:parking" {
		t.Fatalf("deleted: %s, %v", got, err)
	}
	h.becomes(t, 4850, `select refunded from purchases where event = 'raced'`)

	h.pass(t, 8*oneDay)
	r := h.retirer(h.sellingAlone(h.db, h.usualChoices(nil)), h.now)
	r.Days = 30
	stale, err := r.Plan(ctx)
	succeeds(t, err)
	succeeds(t, show.Save(h.db, "changed", shows.LastsColumn))
	outcomes := map[string]string{}
	succeeds(t, r.CarryOut(ctx, stale, func(v retire.Verdict) { outcomes[v.Key()] = v.Stays }))
	if outcomes["changed"] != "its date was changed" || h.hasEvent(t, "raced") {
		t.Errorf("a week later, with a stale plan: %v", outcomes)
	}
}

func TestTheShopRetiresEventsOnlyWithItsSetting(t *testing.T) {
	t.Parallel()
	n := startAgingNode(t, -2*oneDay)
	old := client.Settings{Chart: "hall", Currency: "CHF", StartsAt: new(time.Now().Add(-40 * oneDay))}
	_, err := n.api.PutEvent(t.Context(), "old", old)
	succeeds(t, err)
	n.pass(t, 2*oneDay)
	s := openAt(t, n.url, func(*config) {})
	n.api = s.core
	s.awaitCopy(t, "old")
	s.retirer(s.parts(t).selling, time.Now).Run(t.Context(), s.log)
	if !n.hasEvent(t, "old") {
		t.Fatal("it was retired without the setting")
	}
	second := &config{
		listener: listen(t), url: s.shop, name: s.name, endpoints: s.endpoints, log: s.log, core: s.core, zone: s.zone,
		database: s.database, keys: s.keys, provider: s.provider, mailServer: s.mailServer, from: s.from, retireDays: 30,
		pauses: s.pauses,
	}
	ended := make(chan error, 1)
	go func() { ended <- second.run(t.Context()) }()
	t.Cleanup(func() { succeeds(t, <-ended) })
	poll.For(t, "the retirement", func() bool { return !n.hasEvent(t, "old") })
}

func TestNothingIsRetiredBeforeARecovery(t *testing.T) {
	t.Parallel()
	h := openOldHouse(t)
	h.putEvent(t, "gig", nil)
	h.cart(newBuyer(t), "gig", "adult", "1").pay("anna")
	h.pass(t, 70*oneDay)
	h.retire(t, "--yes")
	h.pass(t, 2*oneDay)
	h.rests(t)
	h.stop()
	for _, c := range []struct {
		damage string
		want   error
	}{
		{`update positions set position = substr(position, 1, length(position) - 6) || 'abcdef'`, sale.ErrOlderCluster},
		{`delete from positions; update purchases set step = 'cart'`, sale.ErrOlderDatabase},
		{`update shop set recovering = 1`, sale.ErrRecovering},
	} {
		for statement := range strings.SplitSeq(c.damage, ";") {
			succeeds(t, h.db.ExecTx(statement))
		}
		_, err := h.tryRetire(t, h.secret, "--yes")
		hasAll(t, "the error", fmt.Sprint(err), c.want.Error(), "parterre-shop recover")
	}
	if !h.hasEvent(t, "gig") {
		t.Error("the event was retired")
	}
}

func TestARunGoesOnIfAnotherDeletesAListedEvent(t *testing.T) {
	t.Parallel()
	h := openOldHouse(t)
	h.putEvent(t, "a-draft", func(s *client.Settings) { s.State = "draft" })
	h.pass(t, 70*oneDay)
	h.node = proxy(t, h.node, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/v1/events/a-draft" {
			_ = h.core.DeleteEvent(t.Context(), "a-draft") // it is checked below
		}
		return false
	})
	if h.retire(t); h.hasEvent(t, "a-draft") {
		t.Error("the event was not deleted meanwhile")
	}
}
