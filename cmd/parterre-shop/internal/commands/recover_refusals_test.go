package commands

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// stoppedShop is a shop that has sold two tickets, and is then given other clusters, databases and keys.
type stoppedShop struct {
	*e2e.Street
	t                *testing.T
	db               *store.Store
	endpoint, secret string            // of the cluster that commands get
	onOutput         func(text string) // if set, recover waits for it whenever it prints
}

func stopAfterASale(t *testing.T) *stoppedShop {
	s := &stoppedShop{Street: e2e.Open(t), t: t}
	s.db = s.OpenBooks(t)
	e2e.NewBuyer(t).Buy(s.Street, "anna", "2")
	s.AwaitCopy(t, shoptest.Event)
	s.AwaitCopy(t, shoptest.Parking)
	s.endpoint, s.secret = s.Node, s.Key(t, "recovery", "box_office", "planner")
	s.Stop()
	return s
}

// useEmptyNode gives the commands a new cluster, and returns its client.
func (s *stoppedShop) useEmptyNode() *client.Client {
	s.endpoint, s.secret = shoptest.StartEmptyNode(s.t), ""
	core, err := client.New(client.Options{Endpoints: []string{s.endpoint}})
	e2e.Succeeds(s.t, err)
	s.t.Cleanup(core.Close)
	return core
}

// createAnew creates an event with a row of seats. Its settings are those of the lost event, unless they are changed.
func (s *stoppedShop) createAnew(core *client.Client, event, section string, change func(*client.Settings)) {
	lost, err := s.Core.Event(s.t.Context(), event)
	e2e.Succeeds(s.t, err)
	_, err = core.PutChart(s.t.Context(), "hall", client.Drawing(`{"categories": [{"key": "1"}], "sections": [{"key": "`+
		section+`", "category": "1", "rows": [{"key": "1", "seats": {"count": 50, "dx": 1}}]}]}`))
	e2e.Succeeds(s.t, err)
	settings := client.Settings{
		Chart: "hall", StartsAt: lost.StartsAt, Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale",
	}
	change(&settings)
	_, err = core.PutEvent(s.t.Context(), event, settings)
	e2e.Succeeds(s.t, err)
}

// watchedOutput keeps what a command prints, and tells onWrite of it, if that is set.
type watchedOutput struct {
	text    strings.Builder
	onWrite func(text string)
}

func (w *watchedOutput) Write(p []byte) (int, error) {
	if w.onWrite != nil {
		w.onWrite(string(p))
	}
	return w.text.Write(p)
}

func (s *stoppedShop) runRecover(flags string) (said string, hasSucceeded bool) {
	out := watchedOutput{onWrite: s.onOutput}
	std := cli.Streams{Out: &out, Err: &out}
	variables := map[string]string{
		stripe.KeyVariable: "sk_test", stripe.WebhookVariable: "whsec_test", app.MailVariable: s.MailServer,
		cli.KeyVariable: s.secret,
	}
	args := append([]string{
		"--url", s.Shop, "--endpoints", s.endpoint, "--database", s.Database, "--keys", s.Keys,
		"--stripe", s.Provider.(*stripe.Client).URL,
	}, strings.Fields(flags)...)
	status := cli.Run(s.t.Context(), NewRecover(std, func(name string) string { return variables[name] }), args, std)
	return out.text.String(), status == cli.ExitOK
}

func (s *stoppedShop) recovers(flags string, texts ...string) {
	s.t.Helper()
	said, hasSucceeded := s.runRecover(flags)
	if !hasSucceeded {
		s.t.Fatalf("recover %s fails: %s", flags, said)
	}
	e2e.HasAll(s.t, "recover "+flags, said, texts...)
}

// refuses checks that the command fails with some texts, and changes neither database nor cluster.
func (s *stoppedShop) refuses(flags string, texts ...string) {
	s.t.Helper()
	before := s.state()
	said, hasSucceeded := s.runRecover(flags)
	if hasSucceeded || strings.Contains(said, "cluster agree") {
		s.t.Fatalf("recover %s does not refuse: %s", flags, said)
	}
	e2e.HasAll(s.t, "recover "+flags, said, texts...)
	if after := s.state(); !slices.Equal(before, after) {
		s.t.Errorf("recover %s has changed something:\n%q\n%q", flags, before, after)
	}
}

// rows returns all rows of the database.
func (s *stoppedShop) rows() (all []string) {
	ctx, query := s.t.Context(), `select name from sqlite_master where type = 'table'`
	if storetest.OnPostgres() {
		query = `select tablename from pg_tables where schemaname = 'public'`
	}
	tables, err := s.db.Texts(ctx, query)
	e2e.Succeeds(s.t, err)
	for _, table := range tables {
		rows, err := s.db.DB.QueryContext(ctx, `select * from `+table)
		e2e.Succeeds(s.t, err)
		columns, err := rows.Columns()
		e2e.Succeeds(s.t, err)
		values, targets := make([]any, len(columns)), make([]any, len(columns))
		for i := range values {
			targets[i] = &values[i]
		}
		for rows.Next() {
			e2e.Succeeds(s.t, rows.Scan(targets...))
			all = append(all, fmt.Sprint(table, values))
		}
		e2e.Succeeds(s.t, errors.Join(rows.Err(), rows.Close()))
	}
	slices.Sort(all)
	return all
}

// state returns all rows of the database, and the revisions of the cluster's events.
func (s *stoppedShop) state() []string {
	all := s.rows()
	core, err := client.New(client.Options{Endpoints: []string{s.endpoint}, Key: s.secret})
	e2e.Succeeds(s.t, err)
	defer core.Close()
	for e, err := range core.AllEvents(s.t.Context()) {
		e2e.Succeeds(s.t, err)
		all = append(all, fmt.Sprint(e.Event, e.Revision))
	}
	slices.Sort(all)
	return all
}

const (
	confirmRecovery = "--yes --database-is-current"
	giveUpOpening   = " --give-up-events " + shoptest.Event
)

func TestRecoverAndServeChangeNothingOnAnEmptyNode(t *testing.T) {
	s := stopAfterASale(t)
	core := s.useEmptyNode()
	for range 2 {
		for _, flags := range []string{"", "--yes", "--yes --next-invoice 120", confirmRecovery} {
			s.refuses(flags, shoptest.Event+" is missing in the cluster. Tickets at stake: 2",
				shoptest.Parking+" is missing", "Tickets to issue again, and to email: 0", "Nothing was changed")
		}
		c := &app.Config{
			Listener: e2e.Listen(t), URL: s.Shop, Endpoints: []string{s.endpoint}, Log: s.Log, Database: s.Database,
			Keys: s.Keys, Provider: s.Provider, MailServer: s.MailServer, From: s.From, Zone: s.Zone, Core: core,
			Pauses: s.Pauses,
		}
		ctx, stop := context.WithTimeout(t.Context(), e2e.Patience)
		if err := c.Run(ctx); !errors.Is(err, recovery.ErrOlderCluster) {
			t.Errorf("serve ends with %v", err)
		}
		stop()
		e2e.Succeeds(t, s.db.ExecTx(`delete from positions where partition_number >= 0`)) // now the feed cannot tell
	}
	s.refuses(confirmRecovery+" --give-up-events "+shoptest.Parking, "add"+giveUpOpening)
	s.refuses(confirmRecovery+" --give-up-events *", `--give-up-events: the shop has no event "*"`)
}

func TestRecoverNamesTheEventsWhenAnEmptyNodeLacksTheKey(t *testing.T) {
	const cause = "may be empty or not restored"
	s := stopAfterASale(t)
	s.endpoint = shoptest.StartEmptyNode(t)
	before := s.rows()
	for _, flags := range []string{"", confirmRecovery, confirmRecovery + giveUpOpening} {
		said, hasSucceeded := s.runRecover(flags)
		e2e.HasAll(t, "recover "+flags, said, "does not know the shop's key", cause, "Nothing was changed",
			shoptest.Event+" may be missing in the cluster. Tickets at stake: 2")
		if hasSucceeded || strings.Contains(said, shoptest.Parking) || !slices.Equal(before, s.rows()) {
			t.Errorf("recover %s succeeds, names an event without tickets, or changes rows: %s", flags, said)
		}
	}
	s.Node = s.endpoint
	_, said := checkShop(t, s.Street, s.secret, nil)
	e2e.HasAll(t, "check", said, cause, "make one with")
}

func TestRecoverNeverAgreesWhileTheClusterHasLostTickets(t *testing.T) {
	t.Parallel()
	t.Run("after an empty node", func(t *testing.T) { giveUpAndRestore(t) })
	t.Run("after a node whose feed the shop has followed", func(t *testing.T) { giveUpAndRestore(t, shoptest.Parking) })
}

// giveUpAndRestore recovers against a node that has only some events, and then against the right one.
func giveUpAndRestore(t *testing.T, events ...string) {
	s := stopAfterASale(t)
	secret := s.secret
	wrong := s.useEmptyNode()
	for _, event := range events {
		s.createAnew(wrong, event, "A", func(*client.Settings) {})
	}
	giveUpAll := confirmRecovery + giveUpOpening + "," + shoptest.Parking
	s.recovers(giveUpAll, "issued again: 0", "customers have lost: 2")
	s.recovers(giveUpAll, nothingToRecover)

	s.endpoint, s.secret = s.Node, secret
	for _, flags := range []string{"", confirmRecovery} {
		s.refuses(flags, "lists as lost. Tickets at stake: 2", "backup from before that recovery")
	}
	s.recovers(confirmRecovery+giveUpOpening, "Done")
	s.recovers("", nothingToRecover)
	places, err := s.Core.Availability(t.Context(), shoptest.Event, client.Strong())
	if err != nil || places.Total.Sold != 0 {
		t.Errorf("the cluster has %+v: %v", places, err)
	}
}

func TestRecoverSellsOnlyInAnEventThatFitsTheLostOne(t *testing.T) {
	s := stopAfterASale(t)
	for why, change := range map[string]func(*client.Settings){
		"has another currency": func(e *client.Settings) { e.Currency = "EUR" },
		"has another date":     func(e *client.Settings) { e.StartsAt = new(e.StartsAt.AddDate(1, 0, 0)) },
		"is cancelled":         func(e *client.Settings) { e.State = "cancelled" },
		"lacks sold places":    func(*client.Settings) {},
	} {
		s.createAnew(s.useEmptyNode(), shoptest.Event, "B", change)
		s.refuses(confirmRecovery, shoptest.Event+" "+why, "at stake: 2", "and to email: 0")
	}
	s.createAnew(s.useEmptyNode(), shoptest.Event, "A", func(e *client.Settings) { e.State = "draft" })
	s.recovers(confirmRecovery, "and to email: 2", "issued again: 2", "customers have lost: 0")
}

func TestRecoverNeedsNoConsentForRetiredEvents(t *testing.T) {
	s := stopAfterASale(t)
	s.createAnew(s.useEmptyNode(), shoptest.Parking, "A", func(*client.Settings) {})
	setEvent := func(state string, daysAgo int) {
		e2e.Succeeds(t, s.db.ExecTx(`update events set state = $2, starts_at = $3 where event = $1`,
			shoptest.Event, state, time.Now().AddDate(0, 0, -daysAgo).UTC()))
	}
	setEvent("closed", 3)
	s.refuses(confirmRecovery, "add"+giveUpOpening)
	setEvent("deleted", 3)
	s.recovers("", "add --yes")
	setEvent("closed", 40) // it was retired after the database's backup
	s.recovers(confirmRecovery, "customers have lost: 0")
}

// `parterre setup --restore` relies on this if PostgreSQL was lost with the server.
func TestRecoverRefusesANewDatabaseAlsoWithoutOrders(t *testing.T) {
	s := stopAfterASale(t)
	s.useEmptyNode()
	s.Database = storetest.Database(t)
	for range 2 { // the first run must not make it look used
		s.refuses("--yes --skip-invoices 100", "no shop has used")
	}
}

func TestRecoverRefusesAWrongKeyAccountOrDatabase(t *testing.T) {
	s := stopAfterASale(t)
	secret := s.secret
	s.secret = s.KeyFor(t, "narrow", []string{shoptest.Parking}, "box_office", "planner")
	s.refuses("--yes", "the key narrow cannot see", shoptest.Event)
	s.secret = secret

	other := httptest.NewServer(fakestripe.New())
	defer other.Close()
	s.refuses("--yes --stripe "+other.URL, "lacks the shop's latest payments")
	s.recovers("--new-payment-account --stripe "+other.URL, nothingToRecover)

	for _, s.Keys = range []string{filepath.Join(t.TempDir(), "other.keys"), s.Keys} {
		s.Database = storetest.Database(t)
		keys, err := store.OpenKeys(t.Context(), s.Keys, s.Database, s.Log)
		e2e.Succeeds(t, err)
		db, err := app.OpenDatabase(t.Context(), s.Database, keys, s.Log)
		e2e.Succeeds(t, err)
		t.Cleanup(func() { e2e.Succeeds(t, db.Close()) })
		s.db = db
		s.refuses("--yes", "the database has no purchases", "--without-backup")
	}
	s.recovers("--yes --without-backup", "Purchases to restore from the cluster: 1", "check the bank statement",
		"deletes customers' bank accounts for refunds", "Done")
	var since int64
	e2e.Succeeds(t, s.db.QueryRowContext(t.Context(), `select min(since) from money_cases`).Scan(&since))
	if opened := time.UnixMilli(since); opened.Year() == 1970 {
		t.Errorf("an item is open since %s", opened)
	}
}

func TestRecoverNoticesAMissingEventWithoutTheFeedsPositions(t *testing.T) {
	s := stopAfterASale(t)
	s.createAnew(s.useEmptyNode(), shoptest.Parking, "A", func(*client.Settings) {})
	e2e.Succeeds(t, s.db.ExecTx(`delete from positions where partition_number >= 0`))
	for _, flags := range []string{"", confirmRecovery} {
		s.refuses(flags, shoptest.Event+" is missing in the cluster. Tickets at stake: 2")
	}
	s.recovers(confirmRecovery+giveUpOpening, "customers have lost: 2", "withdraw the open offers")
	s.recovers("", nothingToRecover)
}

func TestRecoverRefusesToVoidTicketsThatAWrongNodeHadNoRoomFor(t *testing.T) {
	s := stopAfterASale(t)
	secret := s.secret
	seats, err := s.db.Texts(t.Context(), `select place from tickets where event = $1`, shoptest.Event)
	e2e.Succeeds(t, err)
	wrong := s.useEmptyNode()
	s.createAnew(wrong, shoptest.Event, "A", func(*client.Settings) {})
	_, err = wrong.Sell(t.Context(), shoptest.Event, client.SaleRequest{Seats: seats[:1]})
	e2e.Succeeds(t, err)
	s.recovers(confirmRecovery+giveUpOpening, "issued again: 1", "customers have lost: 1")

	s.endpoint, s.secret = s.Node, secret
	s.refuses(confirmRecovery, "lists as lost. Tickets at stake: 1")
	s.recovers(confirmRecovery+giveUpOpening, "issued again: 1")
	s.recovers("", nothingToRecover)
}

func TestRecoverNamesNoNumberOfOpenItemsThatItCouldNotCount(t *testing.T) {
	s := stopAfterASale(t)
	s.createAnew(s.useEmptyNode(), shoptest.Event, "A", func(*client.Settings) {})
	s.onOutput = func(text string) {
		if strings.HasPrefix(text, "Tickets issued again") { // only the count is left to do
			e2e.Succeeds(t, s.db.ExecTx(`alter table money_cases rename to hidden`))
		}
	}

	said, hasSucceeded := s.runRecover(confirmRecovery)
	e2e.HasAll(t, "recover", said, "Done. Back the database up, and start the shops.", "money_cases")
	if hasSucceeded || strings.Contains(said, "Open items: ") {
		t.Errorf("recover succeeds, or names a number: %s", said)
	}
}

// A backup that lacks only an erasure does not look older than the cluster.
func TestRecoverPausesNewslettersAlthoughNoSaleIsLost(t *testing.T) {
	s := stopAfterASale(t)
	wantPaused := func(want bool) {
		t.Helper()
		arePaused, err := sale.AreLettersPaused(t.Context(), s.db)
		e2e.Succeeds(t, err)
		if arePaused != want {
			t.Errorf("newsletters are paused: %t", arePaused)
		}
	}

	s.recovers("", nothingToRecover, backupIsAssumed, "add --database-is-current")
	s.recovers("--yes --database-is-current", nothingToRecover)
	wantPaused(false)

	s.recovers("--yes", nothingToRecover, backupIsAssumed, "Newsletters are paused", "the bank account")
	wantPaused(true)
}

// The purchases that a first run has restored are newer than the backup, and must not date it.
func TestARepeatedRecoveryKeepsTheDateOfTheBackup(t *testing.T) {
	s := stopAfterASale(t)
	recoverAndReadDate := func() int64 {
		s.recovers("--yes", "Newsletters are paused")
		return e2e.NumberOf(t, s.db, `select since from money_cases where id = $1`, sale.CaseRestored+"/letters")
	}

	first := recoverAndReadDate()
	e2e.Succeeds(t, s.db.ExecTx(`update purchases set created = created + 1`))
	if second := recoverAndReadDate(); second != first {
		t.Errorf("staff are told to repeat the erasures since %d, and before that since %d", second, first)
	}

	e2e.Succeeds(t, s.db.ExecTx(`update money_cases set settled_at = 1`))
	if next := recoverAndReadDate(); next != first+1 {
		t.Errorf("the next backup has the date %d, not %d", next, first+1)
	}
}

func TestRecoverPausesNewslettersIfItOnlyGivesUpTickets(t *testing.T) {
	t.Parallel()
	for flags, wantsPause := range map[string]bool{"--yes": true, confirmRecovery: false} {
		t.Run(flags, func(t *testing.T) {
			s := stopAfterASale(t)
			secret := s.secret
			s.useEmptyNode()
			s.recovers(confirmRecovery+giveUpOpening+","+shoptest.Parking, "customers have lost: 2")

			e2e.Succeeds(t, s.db.ExecTx(`insert into refund_accounts (purchase, account, edition, created)
				select purchase, $1, '', 1 from people`, []byte("removed since")))

			s.endpoint, s.secret = s.Node, secret
			said, hasSucceeded := s.runRecover(flags + giveUpOpening)
			if accounts := e2e.NumberOf(t, s.db, `select count(*) from refund_accounts`); (accounts == 0) != wantsPause {
				t.Errorf("%d bank accounts are left", accounts)
			}
			if isAnnounced := strings.Contains(said, backupIsAssumed); isAnnounced != wantsPause {
				t.Errorf("the plan says that bank accounts are deleted: %t\n%s", isAnnounced, said)
			}
			arePaused, err := sale.AreLettersPaused(t.Context(), s.db)
			e2e.Succeeds(t, err)
			if !hasSucceeded || arePaused != wantsPause || strings.Contains(said, lettersArePaused) != wantsPause {
				t.Errorf("newsletters are paused: %t\n%s", arePaused, said)
			}
		})
	}
}
