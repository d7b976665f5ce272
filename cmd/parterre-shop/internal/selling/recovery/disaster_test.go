package recovery_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/steptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/httpapi/client"
)

// disaster is a world whose database and whose node can go back in time.
type disaster struct {
	*saletest.Fair
	cluster *clustertest.Cluster
	api     atomic.Value             // of http.Handler
	deleted atomic.Pointer[[]string] // events that only the feed still knows; a node deletes none on its first day
	saved   string                   // a copy of the node's directory
	tables  []string                 // that have a copy
}

func newDisaster(t *testing.T, options ...clustertest.Option) *disaster {
	t.Parallel()
	options = append(options, clustertest.Partitions(1), clustertest.Alone())
	d := &disaster{cluster: clustertest.Start(struct{ testing.TB }{t}, 1, options...)}
	d.serve()
	server := httptest.NewUnstartedServer(nil)
	server.Config = httpapi.NewServer(d)
	server.Start()
	t.Cleanup(server.Close)
	core, err := client.New(client.Options{Endpoints: []string{server.URL}})
	must(t, err)
	defer core.Close()
	shoptest.OpenSale(t, core, 40, 3000)
	d.Fair = saletest.NewFairIn(t, saletest.NewWorldAt(t, server.URL))
	d.SellGiftCards(t)
	return d
}

func (d *disaster) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	api, deleted := d.api.Load().(http.Handler), *cmp.Or(d.deleted.Load(), new([]string))
	for _, event := range deleted {
		if rest, is := strings.CutPrefix(r.URL.Path+"/", "/v1/events/"+event+"/"); is {
			r.URL.Path, r.URL.RawPath = strings.TrimSuffix("/v1/events/deleted/"+rest, "/"), ""
		}
	}
	if r.URL.Path != "/v1/events" || deleted == nil {
		api.ServeHTTP(w, r)
		return
	}
	answer, page := httptest.NewRecorder(), &client.EventPage{}
	api.ServeHTTP(answer, r)
	err := json.Unmarshal(answer.Body.Bytes(), page)
	page.Events = slices.DeleteFunc(page.Events, func(e client.Event) bool { return slices.Contains(deleted, e.Event) })
	w.Header().Set("Content-Type", "application/json")
	if err = errors.Join(err, json.NewEncoder(w).Encode(page)); err != nil {
		d.T.Error(err)
	}
}

func (d *disaster) serve() {
	d.cluster.WaitReady()
	d.cluster.Wait("the newest feature level", func() (bool, string) {
		level := d.cluster.Node(0).FeatureLevel()
		return level.Level == feature.Newest, level.Waits
	})
	d.api.Store(httpapi.New(httpapi.Options{Node: d.cluster.Node(0)}))
}

func (d *disaster) storm() *saletest.Storm {
	return &saletest.Storm{World: d.World, T: d.T, Ctx: d.T.Context(), Sale: d.Sale}
}

func (d *disaster) backUpCluster() {
	d.storm().Copy()
	d.saveCluster()
}

// saveCluster makes a backup that may be ahead of the copy.
func (d *disaster) saveCluster() {
	d.cluster.Stop(0)
	d.saved = d.T.TempDir()
	must(d.T, os.CopyFS(d.saved, os.DirFS(d.cluster.Dir(0))))
	d.cluster.Restart(0)
	d.serve()
}

// restoreCluster puts the node's files back. A real restore also names a new history, so the positions get another.
func (d *disaster) restoreCluster() {
	d.cluster.Stop(0)
	d.cluster.Wipe(0)
	must(d.T, os.CopyFS(d.cluster.Dir(0), os.DirFS(d.saved)), cluster.Moved(d.cluster.Dir(0)))
	d.cluster.Restart(0)
	d.serve()
	position := d.storm().Texts(`select position from positions`)[0]
	other := regexp.MustCompile(`.{6}$`).ReplaceAllString(position, "abcdef")
	must(d.T, d.DB.ExecTx(`update positions set position = $1`, other))
	d.Sale.Core = d.NewShop(d.T, http.DefaultTransport).Core
}

func (d *disaster) backUpDatabase() {
	for _, table := range d.tables {
		must(d.T, d.DB.ExecTx(`drop table backup_`+table))
	}
	query := `select name from sqlite_master where type = 'table'`
	if storetest.OnPostgres() {
		query = `select tablename from pg_tables where schemaname = 'public'`
	}
	d.tables = slices.DeleteFunc(d.storm().Texts(query), func(table string) bool { return table == steptest.Table })
	d.eachTable(`create table backup_$0 as select * from $0`)
}

func (d *disaster) restoreDatabase() {
	d.eachTable(`delete from $0`)
	d.eachTable(`insert into $0 select * from backup_$0`)
}

// eachTable runs a statement for each table $0, in an order that the foreign keys allow.
func (d *disaster) eachTable(statement string) {
	for left, name := slices.Clone(d.tables), regexp.MustCompile(`.+`); len(left) > 0; {
		var err error
		before := len(left)
		left = slices.DeleteFunc(left, func(table string) bool {
			err = d.DB.ExecTx(name.ReplaceAllString(table, statement))
			return err == nil
		})
		if len(left) == before {
			d.T.Fatal(err)
		}
	}
}

// afterWrite kills the shop once the cluster has carried out its n-th change.
type afterWrite struct{ saletest.Crash }

func (a *afterWrite) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodGet {
		return http.DefaultTransport.RoundTrip(r)
	}
	return a.Crash.RoundTrip(r)
}

// impatient is a context that ends once it was asked some times, so between two queries or calls.
type impatient struct {
	context.Context
	end  context.CancelFunc
	left atomic.Int64
}

func (c *impatient) Done() <-chan struct{} {
	if c.left.Add(-1) == 0 {
		c.end()
	}
	return c.Context.Done()
}

// recover checks that the shop refuses to work for a reason, and repairs it. The repair is killed again and again.
func (d *disaster) recover(why error, nextInvoice ...string) {
	d.T.Helper()
	ctx, moves := d.T.Context(), d.moves()
	for n, isDone := 1, false; !isDone; n++ {
		if err := recovery.CheckHistory(ctx, d.Sale); !errors.Is(err, why) {
			d.T.Fatalf("the shop's check says %v, want %v", err, why)
		}
		var running sync.WaitGroup
		var err error
		running.Go(func() {
			var r *recovery.Recovery
			if r, err = recovery.Plan(ctx, d.NewShop(d.T, &afterWrite{saletest.Crash{Call: n, Answered: true}})); err != nil {
				return
			}
			for _, number := range nextInvoice {
				err = r.SkipTo(ctx, number)
			}
			stopping := &impatient{}
			stopping.Context, stopping.end = context.WithCancel(ctx)
			defer stopping.end()
			if !r.IsClusterOlder { // else its calls are killed
				stopping.left.Store(int64(n * n * n))
			}
			if failed := r.CarryOut(stopping); failed == nil || stopping.Err() == nil {
				err, isDone = errors.Join(err, failed), true
			}
		})
		running.Wait()
		must(d.T, err)
		why = recovery.ErrRecovering
	}
	again, err := recovery.Plan(ctx, d.Sale)
	must(d.T, err, recovery.CheckHistory(ctx, d.Sale))
	if again.IsNeeded() || d.moves() != moves {
		d.T.Fatalf("%d calls have moved money, and the next plan is %+v", d.moves()-moves, again)
	}
	d.storm().Copy()
}

// moves counts the calls that have moved money.
func (d *disaster) moves() int { return d.Calls(saletest.CaptureRoute) + d.Calls(saletest.RefundRoute) }

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}
