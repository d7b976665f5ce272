package main

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/banking"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/gate"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/letters"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/nodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/notify"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/people"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/signin"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/watch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/web"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
)

// config is what a shop is made of.
type config struct {
	listen, url, name string
	listener          net.Listener // nil = one at listen
	https             httpsFlags
	files             openFiles
	endpoints         []string
	ca                string // file with the authority of the nodes' certificates; "" = those of this machine
	core              *client.Client
	database, keys    string
	provider          pay.Provider  // takes new payments
	former            pay.Providers // the others whose keys are set
	noProviderFees    bool          // their fees and payouts are not booked
	mailServer, from  string
	mailWorkers       int    // 0 = the usual number
	texts             string // directory of the organiser's own; "" = none
	look              web.Look
	fonts             *pdf.Fonts
	wallets           web.Wallets
	zone              *time.Location
	returns           time.Duration
	retireDays        int // after an event's end; 0 = never
	addressHeader     string
	staff             signin.Provider // without an issuer, staff sign in by key
	members           signin.Provider // without an issuer there are none
	helpDesk          *helpdesk.Desk  // nil = none
	frames            []string        // origins of help desks
	embedIn           []string        // origins of the organiser's own sites
	perAddress        int             // purchases that one address may begin in 10 minutes; 0 = any number
	notify            notify.Notify   // its settings
	analytics         analytics.Analytics
	log               *slog.Logger
	ready             func()    // is called when it serves; nil = nothing
	exporter          *exporter // nil = no metrics are exported
	// metrics is where the parts register theirs, as parterre_shop_…. It is made anew for each run.
	metrics prometheus.Registerer
	watch   *watch.Watch   // of this run
	people  *people.People // of this run
	// events are those that the shop's key is for, where the cluster has other organisers, too; none = all.
	events []string
	// serveAt serves the pages in place of a listener of their own, until the context ends; nil = there is one.
	serveAt func(context.Context, http.Handler) error
}

const (
	// grace is how long after a hold's end a payment may still come. Its places are taken again if they are free.
	grace = 30 * time.Second
	// look is when a payment is first looked at if no webhook tells of it: providers limit how often one may ask.
	look = 15 * time.Second
	// gather is how long sales gather in a rush before they are copied together.
	gather = 250 * time.Millisecond

	drainTimeout = 20 * time.Second
	// maxHeaderBytes has room for the longest URL, the same URL as the referrer, and the cookies.
	maxHeaderBytes = 128 << 10
)

// run serves the shop until ctx ends. Then it takes nothing new, and finishes what is under way.
func (c *config) run(ctx context.Context) error {
	var removeMetrics func()
	c.metrics, removeMetrics = cmp.Or(c.exporter, &exporter{}).add(c.url)
	defer removeMetrics()
	keys, err := store.OpenKeys(ctx, c.keys, c.database, c.log)
	if err != nil {
		return err
	}
	pulse := salesdb.NewPulse(c.metrics, "parterre_shop_database_silent_seconds")
	db, err := openDatabase(ctx, c.database, keys, c.log)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	server, err := c.build(db)
	if err != nil {
		return err
	}
	c.metrics.MustRegister(server.Sale.Metrics(), c.diskMetric(db))
	server.Post.Register(c.metrics)
	defer server.Post.Server.CloseIdle()
	past := &history{sale: server.Sale, log: c.log, checked: make(chan struct{})}
	c.watch = c.newWatch(pulse, server.Post.Server, past)
	ctx, stop := context.WithCancelCause(c.watch.In(ctx))
	var working sync.WaitGroup
	defer working.Wait() // before the database is closed
	defer stop(nil)
	past.stop = stop
	c.analytics.Store, c.analytics.Log = db, c.log
	copier := &salesdb.Copier{
		API: c.core, DB: db.DB, Log: c.log, Count: func(int, int, int) {}, Write: db.Background, Portion: store.Portion,
		Gather: gather, Inspect: past.inspect,
	}
	copier.Also = func(ctx context.Context, tx *sql.Tx, changes []client.Change) error {
		return errors.Join(server.Sale.Follow(ctx, tx, changes), server.Notify.Follow(ctx, tx, changes),
			c.analytics.Follow(ctx, tx, changes))
	}
	server.Sale.AwaitCopy = copier.Await
	newsletters := &letters.Letters{Post: server.Post, Log: c.log}
	for name, loop := range map[string]func(context.Context){
		"comparing with the cluster": past.check,
		"watching the database":      func(ctx context.Context) { pulse.Run(ctx, db.Background) },
		"checking health":            c.watch.Run,
	} {
		working.Go(guard.Task(c.log, name).Restarting(ctx, func() { loop(ctx) }))
	}
	for name, loop := range map[string]func(context.Context){
		"copying sales":           func(ctx context.Context) { past.stopFor(copier.Run(ctx)) },
		"resuming purchases":      server.Sale.Queue().Sweep,
		"refunding events":        server.Sale.CancelledEvents().Sweep,
		"sending mails":           server.Post.Queue().Sweep,
		"sending sign-in links":   c.people.Queue().Sweep,
		"sending notices":         server.Notify.Run,
		"sending analytics":       c.analytics.Run,
		"writing to members":      func(ctx context.Context) { server.Post.SendSlowly(ctx, server.Memberships.Queue()) },
		"sending newsletters":     func(ctx context.Context) { server.Post.SendSlowly(ctx, newsletters.Queue()) },
		"reconciling payments":    server.Sale.ReconcileDaily,
		"booking payouts":         c.payouts(db).ImportDaily,
		"retiring events":         func(ctx context.Context) { c.retirer(db, time.Now).Run(ctx, c.log) },
		"indexing names":          server.Sale.IndexNames,
		"converting lengths":      func(ctx context.Context) { convertLengths(ctx, server.Tickets.Catalog, c.log) },
		"forgetting expired data": func(ctx context.Context) { forgetDaily(ctx, db, server.Tickets.Catalog, c.log) },
	} {
		working.Go(guard.Task(c.log, name).Restarting(ctx, func() { past.then(ctx, loop) }))
	}
	err = c.serve(ctx, c.watch.Handler(past.before(ctx, server.Handler())))
	stop(err)
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return cause
	}
	return nil
}

// convertLengths keeps the ends of the events of an earlier version. It tries until the cluster answers.
func convertLengths(ctx context.Context, events *catalog.Catalog, log *slog.Logger) {
	const pause = 10 * time.Second
	for err := events.ConvertLengths(ctx); err != nil && ctx.Err() == nil; err = events.ConvertLengths(ctx) {
		log.Warn("the lengths of events were not converted; trying again", "error", err)
		_ = work.Sleep(ctx, pause)
	}
}

// build puts the parts together.
func (c *config) build(db *store.Store) (*web.Server, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	mailer, err := post.Dial(c.mailServer)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", mailVariable, err)
	}
	texts, err := words.Load(c.texts)
	if err != nil {
		return nil, err
	}
	network, err := c.network()
	if err != nil {
		return nil, err
	}
	if why := c.look.NotPrinted; why != nil {
		c.log.Warn("paper has no logo: give --logo as PNG, or as SVG with only shapes in plain colours", "why", why)
	}
	tickets := c.tickets(db, texts)
	mails := &post.Post{Store: db, Tickets: tickets, From: c.from, Server: mailer, Workers: c.mailWorkers, Log: c.log}
	c.notify.Post, c.notify.Log = mails, c.log
	tickets.Sale.BeforeSale = c.notify.Watch
	if c.helpDesk != nil {
		c.helpDesk.Store = db
	}
	sessions := &session.Sessions{
		Store: db, Cluster: c.core, Events: c.events,
		Provider: signIn(&c.staff, db.Keys, tickets.URL+"/staff/sign-in/back"),
	}
	c.people = &people.People{Store: db, Sessions: sessions, Post: mails, Log: c.log}
	c.people.HasMail = func() bool { return c.mailServer != "" }
	planner := &hall.Planner{
		Store: db, Catalog: tickets.Catalog, Notify: &c.notify, Cluster: c.core, Zone: c.zone, Log: c.log,
	}
	office := &desk.Server{
		Shop: c.name, Cluster: c.core, Nodes: &nodes.Nodes{Endpoints: c.endpoints, Network: network, Log: c.log},
		Sale: tickets.Sale, Catalog: tickets.Catalog, Tickets: tickets, Log: c.log, RefundAfter: c.notify.Delay,
		Letters: &letters.Letters{Post: mails, Log: c.log}, Members: &membership.List{Post: mails, Log: c.log},
		Gates: &gate.Gates{Store: db, Sale: tickets.Sale, Log: c.log}, Bank: banking.Import{Sale: tickets.Sale},
		Books: reports.Books{Store: db, Zone: c.zone}, Codes: codes.List{Store: db}, Settings: setting.Tables{Store: db},
		Sessions: sessions, Planner: planner, HelpDesk: c.helpDesk, Frames: c.frames, Notify: &c.notify,
		Payouts: c.payouts(db), People: c.people,
	}
	return &web.Server{
		Sale: tickets.Sale, Catalog: tickets.Catalog.Public(), Tickets: tickets, Post: mails, Notify: &c.notify,
		Keys: db.Keys, Also: &listing.Also{Store: db, Log: c.log}, Log: c.log,
		Name: c.name, Nodes: office.Nodes, Look: c.look,
		Wallets: c.wallets, Members: signIn(&c.members, db.Keys, tickets.URL+"/members/back"),
		Memberships: office.Members, Staff: staff.Handler(office), AddressHeader: c.addressHeader, EmbedIn: c.embedIn,
	}, nil
}

// tickets creates the parts that sell and make tickets.
func (c *config) tickets(db *store.Store, texts words.Texts) *ticket.Maker {
	m := &ticket.Maker{
		Catalog: &catalog.Catalog{Core: c.core, Store: db, Zone: c.zone}, URL: strings.TrimRight(c.url, "/"), Zone: c.zone,
		Texts: texts, Fonts: c.fonts, Shop: c.name, Colour: c.look.Colour, Logo: c.look.Printed, Returns: c.returns,
	}
	m.Catalog.Owns = scope.Names(c.events).Has
	m.Sale = &sale.Sale{
		Store: db, Core: c.core, Pay: c.provider, Former: c.former, Log: c.log, Grace: grace, Look: look,
		Zone: c.zone, NameLine: m.NameLine, MayReturn: m.MayReturn, MayWaive: m.Catalog.MayWaiveFees,
		Rules:  sale.Rules{Window: 10 * time.Minute, AskBank: 3, Refuse: 20, RefuseAddress: c.perAddress},
		Return: func(link string) string { return m.URL + "/o/" + link + "/paid" },
	}
	return m
}

// payouts creates the part that books the providers' fees and payouts.
func (c *config) payouts(db *store.Store) *payouts.Importer {
	i := &payouts.Importer{Store: db, Log: c.log}
	if !c.noProviderFees {
		i.Providers = append(pay.Providers{c.provider}, c.former...)
	}
	return i
}

// signIn returns a provider with its callback address, or nil if no provider is configured.
func signIn(with *signin.Provider, keys *store.Keys, callback string) *signin.Provider {
	if with.Issuer == "" {
		return nil
	}
	with.Keys, with.Callback = keys, callback
	return with
}

// nodeConnections are kept for the next requests. Go's own two are far too few for a rush: each request would open one.
const nodeConnections = 256

// network leads to the nodes, for what browsers ask them through the shop.
func (c *config) network() (http.RoundTripper, error) {
	trusted, err := cli.Trusted(c.ca)
	if err != nil {
		return nil, err
	}
	network := http.DefaultTransport.(*http.Transport).Clone()
	network.TLSClientConfig = trusted
	network.MaxIdleConns, network.MaxIdleConnsPerHost = 0, c.files.pool(len(c.endpoints), nodeConnections)
	return network, nil
}

// serve serves until ctx ends. Then it ends live maps, cuts stalled clients, and finishes the other requests.
func (c *config) serve(ctx context.Context, handler http.Handler) error {
	if c.serveAt != nil {
		return c.serveAt(ctx, handler)
	}
	var err error
	if c.files.clients == 0 {
		if c.files, err = divideFiles(1, c.moreMail(), c.log); err != nil {
			return err
		}
	}
	if c.listener == nil {
		if c.listener, err = net.Listen("tcp", c.listen); err != nil {
			return err
		}
	}
	failed := make(chan error, 2) // of both ports
	options := httpserver.Options{
		Name: "shop", Connections: c.files.clients, Paced: true, Log: c.log, Failed: func(err error) { failed <- err },
	}
	if c.exporter != nil {
		options.Registerer = c.exporter.ports
	}
	pages := httpserver.New(handler)
	pages.MaxHeaderBytes = maxHeaderBytes
	if c.https.keeper != nil {
		plain, err := c.encrypt(ctx, pages, &options)
		if err != nil {
			return errors.Join(err, c.listener.Close())
		}
		defer plain.Close()
	}
	server := httpserver.Start(c.listener, pages, options)
	if c.ready != nil {
		c.ready()
	}
	select {
	case err := <-failed:
		server.Close()
		return err
	case <-ctx.Done():
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTimeout)
	defer cancel()
	server.Shutdown(limited)
	return nil
}
