package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/example"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay/fake"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/people"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post/mailbox"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
)

// demo is a shop with all that it needs on one machine.
type demo struct {
	config
	port  int
	seats int
	bank  *fake.Provider
	box   *mailbox.Mailbox
	// manager is the API key of the theatre's manager.
	manager string
	shopKey string                      // the shop's API key
	open    func(context.Context) error // puts something on sale
	// describe fills the shop's database and texts; nil = they stay empty.
	describe func(ctx context.Context, dir string) error
	firstRun string // the link that makes a visitor an admin
	host     string // in the shop's URL; "" = its IP address
	today    time.Time

	node      string   // the binary of the nodes; "" = parterre, beside this program
	addresses []string // of the shop and what is around it; nil = from port on
	smtp      string   // the address at which the mailbox takes mails; "" = any port
	cluster   *nodes.Cluster
	// serveShop serves the shop until the context ends; nil = it runs in this process.
	serveShop func(ctx context.Context, dir string) error
}

const (
	demoSeats = 900
	// demoDay is how long a day takes at the bank, so that late payments and refunds that fail can be watched.
	demoDay = 10 * time.Second
)

func newDemo(std cli.Streams) *cobra.Command {
	d := newDemoShop(std)
	d.open, d.describe = d.openSale, d.describeSeason
	d.host = "localhost" // passkeys need a host name
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Three nodes, a season on sale, a payment provider, a mailbox and the shop, until Ctrl-C",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			d.ready = func() {
				fmt.Fprintf(std.Out, "Open %s (Ctrl-C ends it)\nMails come to http://%s\n", d.url, d.at(mailboxPort))
				fmt.Fprintf(std.Out, "Staff sign in at %s/staff/ with the key %s\n", d.url, d.manager)
				fmt.Fprintf(std.Out, "Or become an admin, with any email address, at %s\n", d.firstRun)
				fmt.Fprintf(std.Out, "The cluster answers at %s\nThe shop's data is in %s\n", d.endpoints[0], filepath.Dir(d.keys))
			}
			d.bank.Second = time.Second
			guard.Task(d.log, "playing the payment provider").Go(func() { d.bank.Run(cmd.Context(), demoDay) })
			return cli.Fail(cli.ExitFailure, d.start(cmd.Context()))
		},
	}
	d.flags(cmd.Flags())
	cmd.Flags().IntVar(&d.seats, "seats", demoSeats, "seats of the theatre")
	return cmd
}

func newDemoShop(std cli.Streams) *demo {
	d := &demo{bank: fake.New(), box: &mailbox.Mailbox{}}
	d.log = slog.New(slog.NewTextHandler(std.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return d
}

func (d *demo) flags(f *pflag.FlagSet) {
	f.IntVar(&d.port, "port", 8090, "port of the shop; payment page and mailbox have the next two")
	f.Float64Var(&d.bank.Chaos, "chaos", 0, "share of the payment provider's calls that go wrong, as 0.1")
}

// Ports of what is around the shop, counted from its own.
const (
	paymentPort = 1
	mailboxPort = 2
	metricsPort = 3 // only in a rush
	smtpPort    = 3 // only for a shop that exists
)

func (d *demo) at(port int) string {
	if d.addresses != nil {
		return d.addresses[port]
	}
	return fmt.Sprintf("127.0.0.1:%d", d.port+port)
}

// start runs everything in a temporary directory, and leaves nothing behind.
func (d *demo) start(ctx context.Context) (err error) {
	dir, err := os.MkdirTemp("", "parterre-shop-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	self, err := os.Executable()
	if err != nil {
		return err
	}
	binary := cmp.Or(d.node, filepath.Join(filepath.Dir(self), "parterre"))
	cluster, err := nodes.Start(nodes.Options{
		Binary: binary, Dir: filepath.Join(dir, "nodes"), Count: 3,
		Args: []string{"--log-level", "error", "--trusted-proxies", "127.0.0.1"},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Close()) }()
	if err := cluster.WaitReady(ctx); err != nil {
		return err
	}
	d.cluster, d.endpoints = cluster, cluster.Endpoints()
	if d.core, err = cli.Client("parterre-shop", d.endpoints, ""); err != nil {
		return err
	}
	defer d.core.Close()
	if err := d.open(ctx); err != nil {
		return err
	}
	if err := d.makeKeys(ctx); err != nil {
		return err
	}
	return d.serveAll(ctx, dir)
}

// makeKeys creates an API key for the theatre's manager, and another for the shop.
func (d *demo) makeKeys(ctx context.Context) error {
	all := client.KeySettings{Roles: []string{"box_office", "planner", "gate", "operator"}}
	manager, err := d.core.PutKey(ctx, "manager", all)
	if err != nil {
		return err
	}
	d.manager = manager.Secret
	seller := client.KeySettings{Roles: []string{"box_office", "planner"}}
	shop, err := d.core.As(d.manager).PutKey(ctx, "shop", seller)
	if err != nil {
		return err
	}
	d.core, d.shopKey = d.core.As(shop.Secret), shop.Secret
	return nil
}

// serveAll serves the payment page, the mailbox and the shop.
func (d *demo) serveAll(ctx context.Context, dir string) error {
	var err error
	if d.files, err = divideFiles(1, 0, d.log); err != nil {
		return err
	}
	d.files.clients /= 3 // for each of the three ports
	mails, err := (&net.ListenConfig{}).Listen(ctx, "tcp", cmp.Or(d.smtp, "127.0.0.1:0"))
	if err != nil {
		return err
	}
	defer func() { _ = mails.Close() }()
	guard.Task(d.log, "receiving mails").Go(func() { _ = d.box.Serve(mails) }) // until it is closed
	for port, handler := range map[int]http.Handler{paymentPort: d.bank, mailboxPort: d.box} {
		listener, err := net.Listen("tcp", d.at(port))
		if err != nil {
			return err
		}
		options := httpserver.Options{Name: "demo", Connections: d.files.clients, Paced: true, Log: d.log}
		defer httpserver.Start(listener, httpserver.New(handler), options).Close()
	}
	d.listen, d.url, d.name = d.at(0), "http://"+d.at(0), "Parterre"
	d.bank.Webhook, d.bank.WebhookSecret = d.url+"/webhooks/payment", "whsec_demo"
	if d.host != "" {
		d.url = fmt.Sprintf("http://%s:%d", d.host, d.port)
	}
	d.provider = &stripe.Client{
		URL: "http://" + d.at(paymentPort), WebhookSecret: d.bank.WebhookSecret, HTTP: http.DefaultClient,
	}
	d.mailServer, d.from = "smtp://"+mails.Addr().String(), "Parterre <tickets@shop.example>"
	d.database, d.keys = cmp.Or(d.database, filepath.Join(dir, "shop.db")), filepath.Join(dir, "shop.keys")
	if d.serveShop != nil {
		return d.serveShop(ctx, dir)
	}
	d.fonts = new(pdf.Fonts).AndSystem()
	d.zone, d.returns, d.notify.Delay = time.Local, 24*time.Hour, 5*time.Second
	if d.describe != nil {
		if err := d.describe(ctx, dir); err != nil {
			return err
		}
	}
	return d.run(ctx)
}

func (d *demo) season() *example.Season {
	return &example.Season{Today: d.today, Seats: d.seats, HasOrders: true}
}

// openSale puts the example's season on sale.
func (d *demo) openSale(ctx context.Context) error {
	d.today = time.Now()
	return d.season().Open(ctx, d.core)
}

// describeSeason gives the shop the example's texts, pictures and orders, before it starts.
func (d *demo) describeSeason(ctx context.Context, dir string) error {
	d.texts = filepath.Join(dir, "texts")
	if err := example.WriteTexts(d.texts); err != nil {
		return err
	}
	keys, err := store.OpenKeys(ctx, d.keys, d.database, d.log)
	if err != nil {
		return err
	}
	db, err := openDatabase(ctx, d.database, keys, d.log)
	if err != nil {
		return err
	}
	texts, err := words.Load(d.texts)
	if err = cmp.Or(err, d.season().Describe(db)); err == nil {
		err = d.season().SellOut(ctx, d.tickets(db, texts).Sale)
	}
	return errors.Join(err, d.makeFirstRun(ctx, db), db.Close())
}

// makeFirstRun makes a first-run link, as setup does.
func (d *demo) makeFirstRun(ctx context.Context, db *store.Store) error {
	if d.manager == "" { // the cluster has no keys
		return nil
	}
	key, err := d.core.As(d.manager).PutKey(ctx, people.FirstRunKey, client.KeySettings{Roles: []string{"operator"}})
	if err == nil {
		d.firstRun, err = people.FirstRunLink(db, d.url, key.Secret)
	}
	return err
}
