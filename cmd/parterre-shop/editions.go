package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/nodeproxy"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/internal/guard"
)

// edition has the parts of a shop for one version of its settings. They never change, so a request or a step that is
// under way ends with the settings that it began with.
type edition struct {
	*services
	storefront *site.Server
	office     *desk.Server
	pages      http.Handler
	choices    *choices
	version    string
	// replaced is closed when a newer edition is there.
	replaced chan struct{}
}

// editions builds a shop anew whenever its settings have changed. It has what outlasts an edition.
type editions struct {
	*config
	db        *store.Store
	ofFiles   i18n.Texts
	nodes     *nodeproxy.Nodes
	also      *listing.Also
	awaitCopy func(ctx context.Context, event string) error
	guesses   codes.Guard
	signIns   codes.Guard
	lastSaves sync.Map

	staffSignIn, membersSignIn  *oidc.Provider // nil = none
	desk                        *helpdesk.Desk // nil = none
	staffBodies, customerBodies *form.Share

	building sync.Mutex
	newest   atomic.Pointer[edition]
}

// newEditions builds the first edition. awaitCopy is nil if nothing copies the sales.
func (c *config) newEditions(
	ctx context.Context, db *store.Store, awaitCopy func(context.Context, string) error,
) (*editions, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	texts, err := i18n.Load(c.texts)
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
	bodies := cmp.Or(c.bodies, newBodyBudgets(1))
	all := &editions{
		config: c, db: db, ofFiles: texts, awaitCopy: awaitCopy, also: &listing.Also{Store: db, Log: c.log},
		nodes:       &nodeproxy.Nodes{Endpoints: c.endpoints, Network: network, Log: c.log},
		staffBodies: bodies.staff.NewShare(), customerBodies: bodies.customers.NewShare(),
		staffSignIn:   c.signIn(c.staff, db.Keys, "/staff/sign-in/back"),
		membersSignIn: c.signIn(c.members, db.Keys, "/members/back"),
	}
	if c.helpDesk != nil {
		all.desk = &helpdesk.Desk{Account: *c.helpDesk, Store: db}
	}
	return all, all.refresh(ctx)
}

// build returns the parts of a shop with today's settings, for a command that does not serve.
func (c *config) build(db *store.Store) (*edition, error) {
	all, err := c.newEditions(context.Background(), db, nil)
	if err != nil {
		return nil, err
	}
	return all.now(), nil
}

func (all *editions) now() *edition { return all.newest.Load() }

func (all *editions) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	all.now().pages.ServeHTTP(w, r)
}

// refresh builds a new edition if the settings have changed.
func (all *editions) refresh(ctx context.Context) error {
	all.building.Lock()
	defer all.building.Unlock()
	last := all.now()
	version, err := shopsettings.Version(ctx, all.db) // first, so that an edition is never older than its version
	if err != nil || last != nil && last.version == version {
		return err
	}
	e := &edition{version: version, replaced: make(chan struct{})}
	if e.choices, err = all.choose(ctx, all.db, all.db.Keys, all.ofFiles); err != nil {
		return err
	}
	if e.services, err = all.nextServices(e.choices, last); err != nil {
		return err
	}
	e.office = all.newOffice(e.services, e.choices)
	e.storefront = all.newStorefront(e.services, e.choices, e.office)
	e.pages = storefront.Handler(e.storefront)
	all.newest.Store(e)
	if last != nil {
		close(last.replaced)
	}
	return nil
}

// nextServices builds the services that follow those of the last edition, if there is one. It keeps that edition's
// cached events, its mail server and its client for Stripe, unless the choices for them differ.
func (all *editions) nextServices(ch *choices, last *edition) (_ *services, err error) {
	events, mailServer := all.catalog(all.db, ch.zone), mailer.NoServer()
	if ch.mailServer != "" {
		if mailServer, err = all.dialMail(ch.mailServer); err != nil {
			return nil, fmt.Errorf("%s: %w", mailVariable, err)
		}
	}
	if last == nil {
		return all.newServices(ch, events, mailServer), nil
	}
	if last.choices.mailServer == ch.mailServer {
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
func (all *editions) follow(ctx context.Context) {
	const limit = 10 * time.Second
	for wasFailing := false; jobs.Sleep(ctx, all.db.Pauses.Settings) == nil; {
		limited, cancel := context.WithTimeout(ctx, limit)
		err := all.refresh(limited)
		if cancel(); err != nil && !wasFailing && ctx.Err() == nil {
			all.log.Warn("the settings cannot be read; the shop keeps those that it has, and tries again", "error", err)
		}
		wasFailing = err != nil
	}
}

// withEach runs a loop until ctx ends, and starts it anew with each edition that differs. The former loop finishes its
// steps meanwhile.
func (all *editions) withEach(
	ctx context.Context, name string, differs func(a, b *edition) bool, loop func(context.Context, *edition),
) {
	var running sync.WaitGroup
	defer running.Wait()
	for ctx.Err() == nil {
		e := all.now()
		shift, end := jobs.Shift(ctx)
		running.Go(guard.Task(all.log, name).Restarting(shift, func() { loop(shift, e) }))
		for newest := e; ctx.Err() == nil && !differs(e, newest); newest = all.now() {
			select {
			case <-newest.replaced:
			case <-ctx.Done():
			}
		}
		end()
	}
}

func isNewer(a, b *edition) bool { return a != b }

func hasOtherKeys(a, b *edition) bool { return a.choices.account != b.choices.account }
