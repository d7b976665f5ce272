package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/sandbox"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
	"github.com/parterre/parterre/internal/guard"
)

// demo is a shop with the example's season.
type demo struct {
	app.Config
	seats    int
	today    time.Time
	manager  string // the API key of the theatre's manager
	firstRun string // the link that makes a visitor an admin
}

const (
	// demoDay is how long a day takes at the bank, so that late payments and refunds that fail can be watched.
	demoDay = 10 * time.Second
	// demoBallotPause passes from a visitor's entry to the closing, and again to the draw.
	demoBallotPause = 30 * time.Second
)

func newDemo(std cli.Streams) *cobra.Command {
	d := &demo{}
	s := sandbox.New(std, d.serveSeason)
	s.Open = func(ctx context.Context) error { return d.openSale(ctx, s.Core) }
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Run a demo until Ctrl-C: three nodes, the shop with a season on sale, and simulated payments and mail",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s.Ready = func() {
				fmt.Fprintf(std.Out, "Open %s (Ctrl-C ends it)\nMails come to http://%s\n", d.URL, s.At(sandbox.MailboxPort))
				fmt.Fprintf(std.Out, "Staff sign in at %s/staff/ with the key %s\n", d.URL, d.manager)
				fmt.Fprintf(std.Out, "Or become an admin, with any email address, at %s\n", d.firstRun)
				fmt.Fprintf(std.Out, "Enter a ballot at %s/s/%s (with the demo's own clock and random numbers)\n",
					d.URL, demodata.BallotShow)
				fmt.Fprintf(std.Out, "The cluster answers at %s\nThe shop's data is in %s\n", d.Endpoints[0], filepath.Dir(d.Keys))
			}
			s.Bank.Second = time.Second
			guard.Task(s.Log, "playing the payment provider").Go(func() { s.Bank.Run(cmd.Context(), demoDay) })
			return cli.Fail(cli.ExitFailure, s.Start(cmd.Context()))
		},
	}
	s.Flags(cmd.Flags())
	cmd.Flags().IntVar(&d.seats, "seats", demodata.UsualSeats, "seats of the theatre")
	return cmd
}

// useStage gives the shop the settings of a stage.
func useStage(c *app.Config, s *sandbox.Stage) (err error) {
	c.Listen = s.At(0)
	c.URL = s.URL
	c.Name = "Parterre"
	c.AddressHeader = s.AddressHeader
	c.Log = s.Log
	c.Ready = s.Ready

	c.Core = s.Core
	c.Endpoints = s.Endpoints
	c.Database = s.Database
	c.Keys = s.Keys
	c.Provider = &stripe.Client{
		URL: "http://" + s.At(sandbox.PaymentPort), WebhookSecret: s.Bank.WebhookSecret, HTTP: http.DefaultClient,
	}
	c.MailServer = s.MailServer
	c.From = "Parterre <tickets@shop.example>"

	c.Fonts = new(pdf.Fonts).AndSystem()
	c.Zone = time.Local
	c.Returns = 24 * time.Hour
	c.NoticeDelay = 5 * time.Second

	if c.Files, err = app.DivideFiles(1, 0, c.Log); err != nil {
		return err
	}
	c.Files.Clients /= 3 // for each of the stage's three ports
	return nil
}

// serveStage serves the shop of a stage in this process.
func serveStage(ctx context.Context, s *sandbox.Stage) error {
	var c app.Config
	if err := useStage(&c, s); err != nil {
		return err
	}
	return c.Run(ctx)
}

// serveSeason is like serveStage, with the example's season.
func (d *demo) serveSeason(ctx context.Context, s *sandbox.Stage) error {
	if err := useStage(&d.Config, s); err != nil {
		return err
	}
	d.manager, d.URL = s.Manager, fmt.Sprint("http://localhost:", s.Port) // passkeys need a host name
	if err := d.describeSeason(ctx, filepath.Dir(d.Keys)); err != nil {
		return err
	}
	playBallots(&d.Config, d.seats, demoBallotPause)
	return d.Run(ctx)
}

// playBallots gives the shop's ballots a chain and a clock of their own, and keeps the example's ballot going.
func playBallots(c *app.Config, seats int, pause time.Duration) {
	play := &demodata.Ballots{Beacon: fakebeacon.New(), Seats: seats, Pause: pause}
	c.Beacon = ballot.Source{Chain: play.Beacon.Chain, Now: play.Now}
	c.Beside = func(ctx context.Context, all *app.Editions) {
		play.Run(ctx, func() *ballot.Ballots { return all.Now().Ballots })
	}
}

func (d *demo) season() *demodata.Season {
	return &demodata.Season{Today: d.today, Seats: d.seats, HasOrders: true}
}

// openSale puts the example's season on sale.
func (d *demo) openSale(ctx context.Context, core *client.Client) error {
	d.today = time.Now()
	return d.season().Open(ctx, core)
}

// describeSeason gives the shop the example's texts, pictures and orders, before it starts.
func (d *demo) describeSeason(ctx context.Context, dir string) error {
	d.Texts = filepath.Join(dir, "texts")
	if err := demodata.WriteTexts(d.Texts); err != nil {
		return err
	}
	keys, err := store.OpenKeys(ctx, d.Keys, d.Database, d.Log)
	if err != nil {
		return err
	}
	db, err := app.OpenDatabase(ctx, d.Database, keys, d.Log)
	if err != nil {
		return err
	}
	texts, err := i18n.Load(d.Texts)
	if err = cmp.Or(err, d.season().Describe(db)); err == nil {
		err = d.season().SellOut(ctx, d.SellingAlone(db, d.UsualChoices(texts)).Sale)
	}
	return errors.Join(err, d.makeFirstRun(ctx, db), db.ExpectNoBackup(), db.Close())
}

// makeFirstRun makes a first-run link, as setup does.
func (d *demo) makeFirstRun(ctx context.Context, db *store.Store) error {
	if d.manager == "" { // the cluster has no keys
		return nil
	}
	key, err := d.Core.As(d.manager).PutKey(ctx, staffaccounts.FirstRunKey,
		client.KeySettings{Roles: []string{"operator"}})
	if err == nil {
		d.firstRun, err = staffaccounts.FirstRunLink(db, d.URL, key.Secret)
	}
	return err
}
