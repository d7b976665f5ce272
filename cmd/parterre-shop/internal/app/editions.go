package app

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/support"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/clients"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/nodeproxy"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/internal/guard"
)

// Edition has the parts of a shop for one version of its settings. They never change, so a request or a step that is
// under way ends with the settings that it began with.
type Edition struct {
	*Services
	Storefront *site.Server
	Office     *frame.Server
	pages      http.Handler
	choices    *Choices
	version    string
	// replaced is closed when a newer edition is there.
	replaced chan struct{}
}

// Editions builds a shop anew whenever its settings have changed. It has what outlasts an edition.
type Editions struct {
	*Config
	db        *store.Store
	ofFiles   i18n.Texts
	nodes     *nodeproxy.Nodes
	also      *listing.Also
	copier    sale.Copier
	guesses   codes.Guard
	signIns   codes.Guard
	lastSaves sync.Map

	clientWatch                 *clients.Watch
	staffSignIn, membersSignIn  *oidc.Provider    // nil = none
	helpDesk                    *support.HelpDesk // nil = none
	staffBodies, customerBodies *form.Share

	building sync.Mutex
	newest   atomic.Pointer[Edition]
}

// NewEditions builds the first edition.
func (c *Config) NewEditions(ctx context.Context, db *store.Store, copier sale.Copier) (*Editions, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	texts, err := i18n.Load(c.Texts)
	if err != nil {
		return nil, err
	}
	network, err := c.network()
	if err != nil {
		return nil, err
	}
	if why := c.Look.NotPrinted; why != nil {
		c.Log.Warn("paper has no logo: give --logo as PNG, or as SVG with only shapes in plain colours", "why", why)
	}
	bodies := cmp.Or(c.bodies, newBodyBudgets(1))
	all := &Editions{
		Config: c, db: db, ofFiles: texts, copier: copier, also: &listing.Also{Store: db, Log: c.Log},
		nodes:       &nodeproxy.Nodes{Endpoints: c.Endpoints, Network: network, Log: c.Log},
		clientWatch: &clients.Watch{Log: c.Log},
		staffBodies: bodies.staff.NewShare(), customerBodies: bodies.customers.NewShare(),
		staffSignIn:   c.SignIn(c.Staff, db.Keys, "/staff/sign-in/back"),
		membersSignIn: c.SignIn(c.Members, db.Keys, "/members/back"),
	}
	if c.HelpDesk != nil {
		all.helpDesk = &support.HelpDesk{Account: *c.HelpDesk, Store: db}
	}
	return all, all.refresh(ctx)
}

// Build returns the parts of a shop with today's settings, for a command that does not serve.
func (c *Config) Build(db *store.Store) (*Edition, error) {
	all, err := c.NewEditions(context.Background(), db, NoCopier{})
	if err != nil {
		return nil, err
	}
	return all.Now(), nil
}

// Now returns the newest edition.
func (all *Editions) Now() *Edition { return all.newest.Load() }

func (all *Editions) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	all.Now().pages.ServeHTTP(w, r)
}

// refresh builds a new edition if the settings have changed.
func (all *Editions) refresh(ctx context.Context) error {
	all.building.Lock()
	defer all.building.Unlock()
	last := all.Now()
	version, err := shopsettings.Version(ctx, all.db) // first, so that an edition is never older than its version
	if err != nil {
		return err
	}
	if last != nil && last.version == version {
		return nil
	}
	e := &Edition{version: version, replaced: make(chan struct{})}
	if e.choices, err = all.Choose(ctx, all.db, all.db.Keys, all.ofFiles); err != nil {
		return err
	}
	if e.Services, err = all.nextServices(e.choices, last); err != nil {
		return err
	}
	e.Office = all.newOffice(e.Services, e.choices)
	e.Storefront = all.newStorefront(e.Services, e.choices, e.Office)
	e.pages = storefront.Handler(e.Storefront)
	all.newest.Store(e)
	if last != nil {
		close(last.replaced)
	}
	return nil
}

// nextServices builds the services that follow those of the last edition, if there is one. It keeps that edition's
// cached events, its mail server and its client for Stripe, unless the choices for them differ.
func (all *Editions) nextServices(ch *Choices, last *Edition) (_ *Services, err error) {
	events, mailServer := all.catalog(all.db, ch.zone), mailer.NoServer()
	if ch.MailServer != "" {
		if mailServer, err = all.DialMail(ch.MailServer); err != nil {
			return nil, fmt.Errorf("%s: %w", MailVariable, err)
		}
	}
	if last == nil {
		return all.newServices(ch, events, mailServer), nil
	}
	if last.choices.MailServer == ch.MailServer {
		mailServer = last.Post.Server
	}
	if last.choices.zone.String() == ch.zone.String() {
		events = last.Catalog
	}
	ch.keepAccount(last.choices.account)
	next := all.newServices(ch, events, mailServer)
	next.Post.Replace(last.Post)
	next.Sale.Replace(last.Sale)
	return next, nil
}

// follow refreshes the edition until ctx ends.
func (all *Editions) follow(ctx context.Context) {
	const limit = 10 * time.Second
	for wasFailing := false; jobs.Sleep(ctx, all.db.Pauses.Settings) == nil; {
		limited, cancel := context.WithTimeout(ctx, limit)
		err := all.refresh(limited)
		cancel()
		if err != nil && !wasFailing && ctx.Err() == nil {
			all.Log.Warn("the settings cannot be read; the shop keeps those that it has, and tries again", "error", err)
		}
		wasFailing = err != nil
	}
}

// withEach runs a loop until ctx ends, and starts it anew with each edition that differs. The former loop finishes its
// steps meanwhile.
func (all *Editions) withEach(
	ctx context.Context, name string, differs func(a, b *Edition) bool, loop func(context.Context, *Edition),
) {
	var running sync.WaitGroup
	defer running.Wait()
	for ctx.Err() == nil {
		e := all.Now()
		shift, end := jobs.Shift(ctx)
		running.Go(guard.Task(all.Log, name).Restarting(shift, func() { loop(shift, e) }))
		for newest := e; ctx.Err() == nil && !differs(e, newest); newest = all.Now() {
			select {
			case <-newest.replaced:
			case <-ctx.Done():
			}
		}
		end()
	}
}

func isNewer(a, b *Edition) bool { return a != b }

func hasOtherKeys(a, b *Edition) bool { return a.choices.account != b.choices.account }
