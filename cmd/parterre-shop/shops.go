package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// shops are the shops of several organisers, in one process. Each has a file with its settings, and nothing in common
// with the others: its database and its keys are its own, and the cluster refuses it the events of others.
type shops struct {
	directory string
	log       *slog.Logger
	exporter  *exporter
	files     openFiles
	bodies    *bodyBudgets
	pauses    pauses.Pauses // zero = the usual ones

	mu    sync.RWMutex
	open  map[string]*openShop // by host name
	hosts sync.Map             // the host name of each file that could be read, also if its shop is closed
}

// openShop is what tells a shop from others, and its pages.
type openShop struct {
	host, keys string // keys is the name of its key file's first key
	events     scope.Names
	watch      atomic.Pointer[telemetry.Watch] // nil = it does not serve

	answering sync.RWMutex // is read-locked by each request
	pages     http.Handler // nil = it does not serve
	until     context.Context
}

// readAgain is how long a shop is closed after it failed. Then its settings are read again.
const readAgain = 10 * time.Second

// commonFlags are the flags that do not stand in the file of a shop.
var commonFlags = []string{
	"shops", "http", "metrics", "send-to", "resolver", "dkim-selector", "yes", "database-is-current", "next-invoice",
	"language",
}

// refuseOthers refuses flags that the files of --shops have to set.
func refuseOthers(f *pflag.FlagSet) (err error) {
	f.Visit(func(flag *pflag.Flag) {
		if strings.HasPrefix(flag.Name, "https") || strings.HasPrefix(flag.Name, "acme-") {
			err = fmt.Errorf("--%s: with --shops, a proxy must have the certificates", flag.Name)
		} else if !slices.Contains(commonFlags, flag.Name) {
			err = fmt.Errorf("--%s: with --shops, set this in the file of each shop", flag.Name)
		}
	})
	return err
}

// shopFiles returns the files of the shops in a directory.
func shopFiles(directory string) ([]string, error) {
	files, err := filepath.Glob(filepath.Join(directory, "[^.~]*.yaml")) // not ._city.yaml, which macOS adds
	if err == nil && len(files) == 0 {
		err = fmt.Errorf("--shops: %s has no file such as city.yaml", directory)
	}
	return files, err
}

// countShops returns the number of shops in a directory and the sum of their moreMail. Without any, it counts c.
func (c *config) countShops(directory string) (shops, moreMail int) {
	files, err := shopFiles(directory)
	if directory == "" || err != nil {
		return 1, c.moreMail()
	}
	for _, file := range files {
		if s, err := readShop(file, openFiles{}, slog.New(slog.DiscardHandler)); err == nil { // keepOpen logs the error
			moreMail += s.moreMail()
			s.core.Close()
		}
	}
	return len(files), moreMail
}

// run serves all shops where front listens, until ctx ends.
func (s *shops) run(ctx context.Context, front *config) error {
	files, err := shopFiles(s.directory)
	if err != nil {
		return err
	}
	s.open = map[string]*openShop{}
	s.bodies = newBodyBudgets(len(files))
	var all sync.WaitGroup
	defer all.Wait()
	working, stop := context.WithCancel(context.WithoutCancel(ctx)) // until the last request is answered
	defer stop()
	for _, file := range files {
		all.Go(guard.Task(s.log, "running "+file).Restarting(working, func() { s.keepOpen(working, file) }))
	}
	return front.serve(ctx, s)
}

// keepOpen runs a shop again whenever it failed. The others do not notice.
func (s *shops) keepOpen(ctx context.Context, file string) {
	log := s.log.With("shop", strings.TrimSuffix(filepath.Base(file), ".yaml"))
	for ctx.Err() == nil {
		if err := s.runOne(ctx, file, log); err != nil {
			log.Error("this shop is closed; its settings are read again soon", "error", err, "pause", readAgain)
		}
		_ = jobs.Sleep(ctx, readAgain)
	}
}

func (s *shops) runOne(ctx context.Context, file string, log *slog.Logger) error {
	s.exporter.setClosed(file, 1)
	c, err := readShop(file, s.files, log)
	if err != nil {
		return err
	}
	defer c.core.Close()
	s.hosts.Store(file, hostOf(c.url))
	if err := c.confine(ctx); err != nil {
		return err
	}
	shop, err := s.add(ctx, &c.config)
	if err != nil {
		return err
	}
	defer s.remove(shop)
	c.exporter = s.exporter
	c.bodies = s.bodies
	c.pauses = s.pauses
	c.serveAt = func(ctx context.Context, pages http.Handler, watch *telemetry.Watch) error {
		shop.watch.Store(watch)
		defer shop.watch.Store(nil)
		s.exporter.setClosed(file, 0)
		defer s.exporter.setClosed(file, 1)
		return shop.serve(ctx, pages)
	}
	return c.run(ctx)
}

// secrets are the variables that a shop's file has beside flags and the payment providers' secrets.
var secrets = []string{
	cli.KeyVariable, mailVariable, staffVariable, membersVariable, helpDeskVariable, analyticsVariable,
}

// readShop reads a shop's file. Nothing comes from elsewhere, so that no shop gets another shop's settings.
func readShop(file string, files openFiles, log *slog.Logger) (*settings, error) {
	s := newSettings(log)
	s.files, s.secretsFile = files, file
	flags := pflag.NewFlagSet(file, pflag.ContinueOnError)
	s.define(flags)
	s.backupDatabase = "" // the variable cannot name the databases of several shops
	given, err := readConfig(file, flags)
	if err != nil {
		return nil, err
	}
	if s.staff.Issuer != "" {
		return nil, errors.New("staff-issuer: its users would see all organisers in the cluster; make keys instead")
	}
	if err := s.prepare(s.take(given, func(string) string { return "" })); err != nil {
		return nil, err
	}
	return s, nil
}

// confine reads which events a shop is for, after checking that the cluster refuses it other events.
func (c *config) confine(ctx context.Context) error {
	_, err := c.core.Event(ctx, rand.Text())
	if client.CodeOf(err) != client.CodeNotAllowed {
		return fmt.Errorf("the cluster must refuse this shop other organisers' events: "+
			"turn access on, and use a key for its events only: %w", err)
	}
	me, err := c.core.Me(ctx)
	if err == nil {
		c.events = me.Events
	}
	return err
}

// add registers a shop, unless it shares something with another shop.
func (s *shops) add(ctx context.Context, c *config) (*openShop, error) {
	keys, err := store.OpenKeys(ctx, c.keys, c.database, c.log)
	if err != nil {
		return nil, err
	}
	address, err := url.Parse(c.url)
	if err != nil {
		return nil, fmt.Errorf("url: %w", err)
	}
	shop := &openShop{host: hostName(address.Host), keys: keys.Shop(), events: c.events}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, other := range s.open {
		if err := shop.compare(other); err != nil {
			return nil, err
		}
	}
	s.open[shop.host] = shop
	return shop, nil
}

// compare returns an error if two shops have something in common. A database goes with its keys, so these are enough.
func (o *openShop) compare(other *openShop) error {
	switch {
	case o.host == other.host:
		return fmt.Errorf("url: another shop has the host %s", o.host)
	case o.keys == other.keys:
		return fmt.Errorf("keys: the shop at %s has the same", other.host)
	}
	for _, theirs := range other.events {
		if o.events.Has(theirs) || slices.ContainsFunc(o.events, scope.Names{theirs}.Has) {
			return fmt.Errorf("%s: the shop at %s sells %s, too", cli.KeyVariable, other.host, theirs)
		}
	}
	return nil
}

func (s *shops) remove(shop *openShop) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, shop.host)
}

// hostName returns a host without its port.
func hostName(host string) string {
	address := url.URL{Host: host}
	return strings.ToLower(address.Hostname())
}

// ServeHTTP passes a request to the shop of its host.
func (s *shops) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if telemetry.AnswerProbe(w, r, func() (bool, string) { return s.ready(hostName(r.Host)) }) {
		return
	}
	s.mu.RLock()
	shop := s.open[hostName(r.Host)]
	s.mu.RUnlock()
	if shop == nil || !shop.answer(w, r) {
		w.Header().Set("Retry-After", fmt.Sprint(int(readAgain.Seconds())))
		http.Error(w, "This shop is closed at the moment.", http.StatusServiceUnavailable)
	}
}

// serve serves a shop's pages until ctx ends, and waits for the last answer: the database is closed next.
func (o *openShop) serve(ctx context.Context, pages http.Handler) error {
	o.set(ctx, pages)
	<-ctx.Done()
	o.set(ctx, nil)
	return nil
}

func (o *openShop) set(until context.Context, pages http.Handler) {
	o.answering.Lock()
	defer o.answering.Unlock()
	o.until, o.pages = until, pages
}

// answer answers a request, if the shop serves. Pages that follow the hall end with it.
func (o *openShop) answer(w http.ResponseWriter, r *http.Request) (served bool) {
	o.answering.RLock()
	defer o.answering.RUnlock()
	if o.pages == nil {
		return false
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(o.until, guard.Task(nil, "ending a request").Func(cancel))()
	o.pages.ServeHTTP(w, r.WithContext(ctx))
	return true
}
