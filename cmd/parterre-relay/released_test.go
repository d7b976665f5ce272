//go:build peers

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/httpapi/client"
)

// The recorded relay has copied copiedOrders, and sent its endpoint the changes of the first sentOrders.
const sentOrders, copiedOrders = 10, 20

// forgottenEvent adds a lost event as the recovery of a shop up to 0.4.0 has left it.
const forgottenEvent = `insert into events values ('forgotten', -1, '', '', null, '', 'deleted');
	insert into changes values ('forgotten', 7, 'event.changed', now(), '{}')`

// copyFrom starts the node of a directory and a relay that copies from it, and returns a function that sells orders.
func copyFrom(t *testing.T, dir, database string) (*client.Client, func(from, to int)) {
	node := released.StartNode(t, filepath.Join(dir, "node"))
	api, err := client.New(client.Options{Endpoints: []string{node}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	startRelay(t, "postgres", "--database", database, "--endpoints", node)
	return api, func(from, to int) {
		for n := from; n < to; n++ {
			if err := sellSome(t.Context(), api, 1, n); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func revisionOf(t *testing.T, api *client.Client) int {
	event, err := api.Event(t.Context(), eventName(0), client.Strong())
	if err != nil {
		t.Fatal(err)
	}
	return int(event.Revision)
}

func (r *receiver) revisions() []int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.got[eventName(0)])
}

// Today's relay keeps every row of a released relay's database, copies on from where that stopped, and sends an
// endpoint exactly the changes that it has not had.
func TestAReleasedRelayGoesOn(t *testing.T) {
	t.Parallel()
	for _, file := range released.Files(t, "postgres.tar.gz") {
		t.Run(released.Release(file), func(t *testing.T) {
			dir := released.Unpack(t, file)
			var sent int
			released.ReadJSON(t, filepath.Join(dir, "sent.json"), &sent)
			dsn, db := startDatabase(t)
			released.LoadPostgres(t, db, filepath.Join(dir, "relay.sql"))
			checkRows := released.NoteRows(t, db, released.PostgresColumns, "webhook_positions.next_attempt")
			leavesLostEvents := !bytes.Contains(released.Read(t, filepath.Join(dir, "relay.sql")), []byte("rewinds"))
			if leavesLostEvents {
				execute(t, db, forgottenEvent)
			}
			if err := salesdb.Migrate(t.Context(), db); err != nil {
				t.Fatal(err)
			}
			checkRows()
			if leavesLostEvents {
				wantCount(t, db, 7, `select changes_revision from events where event = 'forgotten'`)
			}
			if _, err := db.ExecContext(t.Context(), `select next_attempt from webhook_positions`); err == nil {
				t.Error("a released sender that still runs can poll, and would send all changes again")
			}
			api, sell := copyFrom(t, dir, dsn)
			sell(copiedOrders, copiedOrders+5)
			if sum := wantSame(t, api, db, eventName(0)); sum.orders < copiedOrders+5 {
				t.Errorf("the tables have %+v", sum)
			}
			endpoint, last := startReceiver(t, nil), revisionOf(t, api)
			startSender(t, db, endpoint)
			await(t, "webhooks", func() bool { return slices.Contains(endpoint.revisions(), last) })
			if got := endpoint.revisions(); got[0] != sent+1 || len(got) != last-sent || !slices.IsSorted(got) {
				t.Errorf("the endpoint had the changes up to %d, and gets %v", sent, got)
			}
		})
	}
}

func TestRecordReleaseRelay(t *testing.T) {
	released.Recording(t)
	dir := t.TempDir()
	dsn, db := startDatabase(t)
	if err := salesdb.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	t.Run("sale", func(t *testing.T) {
		api, sell := copyFrom(t, dir, dsn)
		makeEvents(t, api, 1)
		t.Run("webhooks", func(t *testing.T) {
			endpoint := startReceiver(t, nil)
			startSender(t, db, endpoint)
			sell(0, sentOrders)
			sent := revisionOf(t, api)
			awaitPosition(t, db, eventName(0), sent)
			released.WriteJSON(t, filepath.Join(dir, "sent.json"), sent)
		})
		sell(sentOrders, copiedOrders)
		wantSame(t, api, db, eventName(0))
	})
	released.DumpPostgres(t, dsn, filepath.Join(dir, "relay.sql"))
	released.Save(t, "postgres.tar.gz", released.Pack(t, dir))
}

// TestRecordReleaseRestoredRelay records a relay that has followed a restore, with a partner's order and a guest who
// was moved after the check-in.
func TestRecordReleaseRestoredRelay(t *testing.T) {
	released.Recording(t)
	s, ctx, show, dir := startSite(t), t.Context(), eventName(0), t.TempDir()
	makeEvents(t, s.api, 1)
	guest := s.sell(show, "guest", "A-1-1")
	checked(s.api.CheckIn(ctx, show, guest.Places[0].Ticket, client.Scan{Gate: "north"}))
	s.move(guest, "12")

	boss := s.api.As(checked(s.api.PutKey(ctx, "boss", client.KeySettings{Roles: []string{"operator"}})).Secret)
	marked := client.KeySettings{Roles: []string{"seller"}, Partner: true, Account: "agency", Allotments: []string{"open"}}
	partner := s.api.As(checked(boss.PutKey(ctx, "agency-1", marked)).Secret)
	checked(partner.Sell(ctx, show, client.SaleRequest{Buyer: "17", Selection: *seats("A-2-1")}))
	checked(boss.SetAccess(ctx, "off"))

	s.backUp()
	s.sell(show, "lost", "A-3-1")
	s.create("late")
	s.sell("late", "lost", "A-1-1")
	s.copyAll()
	t.Run("webhooks", func(t *testing.T) {
		execute(t, s.db, `insert into webhook_endpoints (endpoint) values ('shop')`) // so it gets all changes
		startSender(t, s.db, startReceiver(t, nil))
		awaitPosition(t, s.db, show, revisionOf(t, s.api))
	})
	s.restore()
	s.create("late") // it uses the revisions of the lost event again
	must(t, errorOf(s.run("Done", "rejoin", "--yes")))
	s.copyAll()
	s.agrees(show)
	for _, rows := range []string{"rewinds", "orders where account = 'agency'", "changes where moves_admissions = 1"} {
		wantCount(t, s.db, 1, `select count(*) from `+rows)
	}

	must(t, s.node.Stop(ctx), os.Rename(s.node.Dir, filepath.Join(dir, "node")))
	released.DumpPostgres(t, s.dsn, filepath.Join(dir, "relay.sql"))
	released.Save(t, "restored-postgres.tar.gz", released.Pack(t, dir))
}

// Today's relay keeps every row of a released relay that has followed a restore, and copies on.
func TestAReleasedRelayGoesOnAfterARestore(t *testing.T) {
	t.Parallel()
	for _, file := range released.Files(t, "restored-postgres.tar.gz") {
		t.Run(released.Release(file), func(t *testing.T) {
			dir, s, show := released.Unpack(t, file), &site{t: t}, eventName(0)
			s.dsn, s.db = startDatabase(t)
			released.LoadPostgres(t, s.db, filepath.Join(dir, "relay.sql"))
			checkRows := released.NoteRows(t, s.db, released.PostgresColumns)
			must(t, salesdb.Migrate(t.Context(), s.db))
			checkRows()

			s.api, _ = copyFrom(t, dir, s.dsn)
			checked(s.api.PatchEvent(t.Context(), show, client.Settings{State: "on_sale"}))
			s.sell(show, "new", "A-4-1")
			s.awaitCopy()
			s.agrees(show)
			wantCount(t, s.db, 1, `select count(*) from admissions join tickets using (event, order_id, ticket)
			where cancelled_at is null`)
		})
	}
}
