package main

import (
	"cmp"
	"context"
	"crypto/x509"
	"database/sql"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/newsletter"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/checkin"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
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
	bodies            *bodyBudgets // nil = the shop is alone in its process
	endpoints         []string
	ca                string // file with the authority of the nodes' certificates; "" = those of this machine
	core              *client.Client
	database, keys    string
	backupDatabase    string
	provider          pay.Provider  // takes new payments; nil = the page Payments decides
	former            pay.Providers // the others whose keys are set
	payments          paymentFlags
	noProviderFees    bool // their fees and payouts are not booked
	mailServer, from  string
	mailWorkers       int    // 0 = the usual number
	texts             string // directory of the organiser's own; "" = none
	look              storefront.Look
	fonts             *pdf.Fonts
	wallets           storefront.Wallets
	zone              *time.Location
	returns           time.Duration
	retireDays        int // after an event's end; 0 = never
	addressHeader     string
	staff             oidc.Provider  // without an issuer, staff sign in by key
	members           oidc.Provider  // without an issuer there are none
	helpDesk          *helpdesk.Desk // nil = none
	frames            []string       // origins of help desks
	embedIn           []string       // origins of the organiser's own sites
	perAddress        int            // purchases that one address may begin in 10 minutes; 0 = any number
	notify            notices.Notify // its settings
	pauses            pauses.Pauses  // zero = the usual ones
	beacon            ballot.Source
	analytics         analytics.Analytics
	log               *slog.Logger
	ready             func()    // is called when it serves; nil = nothing
	exporter          *exporter // nil = no metrics are exported
	// metrics is where the parts register theirs, as parterre_shop_…. It is made anew for each run.
	metrics prometheus.Registerer
	watch   *telemetry.Watch // of this run
	// given names the source of the flags and variables that are set, which win over the staff's pages.
	given shopsettings.Sources
	// secretsFile is the only source of secrets for one of several shops; "" = pages may have them.
	secretsFile string
	mailRoots   *x509.CertPool // for the mail server's certificate; nil = those of this machine
	dns         *net.Resolver  // for the page Email; nil = that of this machine
	// events are those that the shop's key is for, where the cluster has other organisers, too; none = all.
	events []string
	// beside runs while the shop works; nil = nothing does.
	beside func(context.Context, *editions)
	// serveAt serves the pages in place of a listener of their own, until the context ends; nil = there is one.
	serveAt func(context.Context, http.Handler) error
}

const (
	// grace is how long after a hold's end a payment may still come. Its places are taken again if they are free.
	grace = 30 * time.Second
	// look is when a payment is first looked at if no webhook tells of it: providers limit how often one may ask.
	look = 15 * time.Second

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
	db.Pauses = cmp.Or(c.pauses, db.Pauses)
	past := &history{log: c.log, checked: make(chan struct{})}
	copier := &salesdb.Copier{
		API: c.core, DB: db.DB, Log: c.log, Count: func(int, int, int) {}, Write: db.Background, Portion: store.Portion,
		Gather: db.Pauses.Gather, Inspect: past.inspect,
	}
	all, err := c.newEditions(ctx, db, copier.Await)
	if err != nil {
		return err
	}
	first := all.now() // for the work that needs none of the choices
	if err := shopsettings.KeepFirstZone(ctx, db, first.Tickets.Zone); err != nil {
		return err
	}
	if first.Sale.Pay == nil && !first.Sale.IsOffline || !first.Post.Server.IsSet() {
		c.log.Warn("payments or emails are not set up: see the staff's first page", "page", c.address("/staff/"))
	}
	c.metrics.MustRegister(first.Sale.Metrics(), c.diskMetric(db), backupMetric(db))
	first.Post.Register(c.metrics)
	defer func() { all.now().Post.Server.CloseIdle() }()
	past.sale, c.watch = first.Sale, c.newWatch(db, pulse, all, past)
	ctx, stop := context.WithCancelCause(c.watch.In(ctx))
	var working sync.WaitGroup
	defer working.Wait() // before the database is closed
	defer stop(nil)
	past.stop = stop
	c.analytics.Store, c.analytics.Log = db, c.log
	copier.Also = func(ctx context.Context, tx *sql.Tx, changes []client.Change) error {
		e := all.now()
		return errors.Join(e.Sale.Follow(ctx, tx, changes), e.Notify.Follow(ctx, tx, changes),
			c.analytics.Follow(ctx, tx, changes))
	}
	for name, loop := range map[string]func(context.Context){
		"comparing with the cluster": past.check,
		"watching the database":      func(ctx context.Context) { pulse.Run(ctx, db.Background) },
		"checking health":            c.watch.Run,
		"following the settings":     all.follow,
	} {
		working.Go(guard.Task(c.log, name).Restarting(ctx, func() { loop(ctx) }))
	}
	for name, loop := range map[string]func(context.Context){
		"copying sales":           func(ctx context.Context) { past.stopFor(copier.Run(ctx)) },
		"sending analytics":       c.analytics.Run,
		"indexing names":          first.Sale.IndexNames,
		"converting lengths":      func(ctx context.Context) { convertLengths(ctx, first.Tickets.Catalog, c.log) },
		"forgetting expired data": func(ctx context.Context) { forgetDaily(ctx, db, first.Tickets.Catalog, c.log) },
	} {
		working.Go(guard.Task(c.log, name).Restarting(ctx, func() { past.then(ctx, loop) }))
	}
	withEach := func(differs func(a, b *edition) bool, loops map[string]func(context.Context, *edition)) {
		for name, loop := range loops {
			run := func(ctx context.Context) { all.withEach(ctx, name, differs, loop) }
			guard.Task(c.log, name).GoIn(&working, func() { past.then(ctx, run) })
		}
	}
	withEach(isNewer, map[string]func(context.Context, *edition){
		"resuming purchases":    func(ctx context.Context, e *edition) { e.Sale.Queue().Sweep(ctx) },
		"refunding events":      func(ctx context.Context, e *edition) { e.Sale.CancelledEvents().Sweep(ctx) },
		"sending mails":         func(ctx context.Context, e *edition) { e.Post.Queue().Sweep(ctx) },
		"sending sign-in links": func(ctx context.Context, e *edition) { e.office.People.Queue().Sweep(ctx) },
		"reporting changes":     func(ctx context.Context, e *edition) { e.office.People.Audit.Queue().Sweep(ctx) },
		"sending notices":       func(ctx context.Context, e *edition) { e.Notify.Run(ctx) },
		"running ballots":       func(ctx context.Context, e *edition) { e.Ballots.Run(ctx) },
		"writing to members":    func(ctx context.Context, e *edition) { e.Post.SendSlowly(ctx, e.Memberships.Queue()) },
		"sending newsletters":   func(ctx context.Context, e *edition) { e.Post.SendSlowly(ctx, e.office.Letters.Queue()) },
		"inviting to rooms": func(ctx context.Context, e *edition) {
			e.Post.SendSlowly(ctx, e.office.Letters.Invitations())
		},
		"retiring events": func(ctx context.Context, e *edition) { c.retirer(e.Tickets, time.Now).Run(ctx, c.log) },
	})
	withEach(hasOtherKeys, map[string]func(context.Context, *edition){ // each start costs many of the provider's reads
		"reconciling payments": func(ctx context.Context, e *edition) { e.Sale.ReconcileDaily(ctx) },
		"booking payouts":      func(ctx context.Context, e *edition) { e.office.Payouts.ImportDaily(ctx) },
	})
	if c.beside != nil {
		run := func(ctx context.Context) { c.beside(ctx, all) }
		guard.Task(c.log, "playing the demo").GoIn(&working, func() { past.then(ctx, run) })
	}
	err = c.serve(ctx, c.watch.Handler(past.before(ctx, all)))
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
		_ = jobs.Sleep(ctx, pause)
	}
}

// assemble puts the parts of an edition together.
func (all *editions) assemble(db *store.Store, ch *choices, mails *mailer.Post) (*storefront.Server, *desk.Server) {
	c, tickets := all.config, mails.Tickets
	news := &notices.Notify{
		Post: mails, Log: c.log, Push: c.notify.Push, Delay: c.notify.Delay, RefundAfter: c.notify.RefundAfter,
	}
	ballots := &ballot.Ballots{Post: mails, Log: c.log, Source: c.beacon, Delay: c.notify.Delay}
	news.Serve(ballots)
	tickets.Sale.BeforeSale, tickets.LineTakes = news.Watch, news.LineTakes
	settings := &shopsettings.House{
		Post: mails, Given: c.sources(all.ofFiles), Usual: c.usualValues(all.ofFiles), IsClosed: ch.isClosed,
		Stripe: c.payments.stripe, Dial: c.dialMail, Resolver: c.dns, Backups: c.backupSource(),
		Apply: func(ctx context.Context) { _ = all.refresh(ctx) }, // follow tries again, and logs
	}
	sessions := &session.Sessions{Store: db, Cluster: c.core, Events: c.events, Provider: signIn(&c.staff)}
	planner := &planner.Planner{
		Store: db, Catalog: tickets.Catalog, Notify: news, Cluster: c.core, Zone: ch.zone, Log: c.log,
	}
	office := &desk.Server{
		Shop: ch.name, Cluster: c.core, Nodes: all.nodes, House: settings, LastSaves: &all.lastSaves, Bodies: all.staffBodies,
		Sale: tickets.Sale, Catalog: tickets.Catalog, Tickets: tickets, Log: c.log, RefundAfter: c.notify.Delay,
		Letters: &newsletter.Letters{Post: mails, Log: c.log}, Members: &membership.List{Post: mails, Log: c.log},
		Gates: &checkin.Gates{Store: db, Sale: tickets.Sale, Log: c.log}, Bank: bankimport.Import{Sale: tickets.Sale},
		Books: reports.Books{Store: db, Zone: ch.zone}, Codes: codes.List{Store: db}, Settings: shows.Tables{Store: db},
		Sessions: sessions, Planner: planner, HelpDesk: c.helpDesk, Frames: c.frames, Notify: news,
		Payouts: c.payouts(tickets.Sale), Ballots: ballots, AddressHeader: c.addressHeader,
		People: &staffaccounts.People{
			Store: db, Sessions: sessions, Post: mails, Log: c.log, HasMail: mails.Server.IsSet,
			Audit: &securitylog.Log{Post: mails, Translate: desk.Translate}, Requests: &all.signIns,
		},
	}
	return &storefront.Server{
		Sale: tickets.Sale, Catalog: tickets.Catalog.Public(), Tickets: tickets, Post: mails, Notify: news,
		Keys: db.Keys, Also: all.also, House: settings, Sessions: sessions, Guesses: &all.guesses, Log: c.log,
		Name: ch.name, Nodes: office.Nodes, Look: ch.look, Ballots: ballots,
		Wallets: c.wallets, Members: signIn(&c.members), Bodies: all.customerBodies,
		Memberships: office.Members, Staff: staff.Handler(office), AddressHeader: c.addressHeader, EmbedIn: ch.embedIn,
	}, office
}

// address returns a path as buyers reach it.
func (c *config) address(path string) string { return strings.TrimRight(c.url, "/") + path }

func (c *config) dialMail(address string) (*mailer.Server, error) {
	server, err := mailer.Dial(address)
	if err == nil {
		server.TLS.RootCAs = c.mailRoots
	}
	return server, err
}

func (c *config) catalog(db *store.Store, zone *time.Location) *catalog.Catalog {
	return &catalog.Catalog{Core: c.core, Store: db, Zone: zone, Owns: scope.Names(c.events).Has}
}

// tickets works like ticketsOf, without the settings of the staff's pages.
func (c *config) tickets(db *store.Store, texts i18n.Texts) *ticket.Maker {
	return c.ticketsOf(c.catalog(db, c.zone), c.usualChoices(texts))
}

// ticketsOf creates the parts that sell and make tickets.
func (c *config) ticketsOf(events *catalog.Catalog, ch *choices) *ticket.Maker {
	m := &ticket.Maker{
		Catalog: events, URL: c.address(""), Zone: ch.zone, InvoiceZone: ch.firstZone, InvoiceLogo: c.look.Printed,
		Texts: ch.texts, Fonts: c.fonts, Shop: ch.name, Colour: ch.look.Colour, Logo: ch.look.Printed, Returns: ch.returns,
	}
	m.Sale = &sale.Sale{
		Pay: ch.provider, Former: ch.former, IsOffline: ch.isOffline, ReadEvent: events.Event,
		Store: events.Store, Core: c.core, Log: c.log, Grace: grace, Look: look, LimitOf: events.LimitOf,
		Zone: ch.zone, NameLine: m.NameLine, MayReturn: m.MayReturn, MayWaive: m.Catalog.MayWaiveFees,
		Rules:  sale.Rules{Window: 10 * time.Minute, AskBank: 3, Refuse: 20, RefuseAddress: c.perAddress},
		Return: func(link string) string { return m.URL + "/o/" + link + "/paid" },
	}
	return m
}

// payouts creates the part that books the providers' fees and payouts.
func (c *config) payouts(shop *sale.Sale) *payouts.Importer {
	i := &payouts.Importer{Store: shop.Store, Log: c.log}
	if !c.noProviderFees {
		i.Providers = shop.Providers()
	}
	return i
}

// signIn returns a provider, or nil if it is not configured.
func signIn(with *oidc.Provider) *oidc.Provider {
	if with.Issuer == "" {
		return nil
	}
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
