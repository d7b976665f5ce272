package sandbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/rush"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/internal/guard"
)

// startLimit bounds the start of the shop, and its end.
const startLimit = 2 * time.Minute

// findPrograms finds the binaries of node and shop, and free ports.
func (r *rushed) findPrograms(ctx context.Context) (err error) {
	if r.node == "" {
		if r.node, err = cli.NodeBinary(); err == nil {
			r.shop, err = os.Executable()
		}
	} else if r.node, err = filepath.Abs(r.node); err == nil {
		r.shop = filepath.Join(filepath.Dir(r.node), "parterre-shop")
	}
	if err != nil {
		return err
	}
	version, err := exec.CommandContext(ctx, r.shop, "version").Output()
	if err != nil {
		return fmt.Errorf("the shop cannot be started: %w", err)
	}
	r.report.Build = strings.TrimSpace(string(version))
	r.Addresses = make([]string, metricsPort+1)
	for i := range r.Addresses {
		if r.Addresses[i], err = process.FreeAddress(); err != nil {
			return err
		}
	}
	return nil
}

// checkPostgres finds the server of --postgres, and refuses a database that is in use.
func (r *rushed) checkPostgres(ctx context.Context) (err error) {
	if r.Database == "" {
		return nil
	}
	if !strings.HasPrefix(r.Database, "postgres") && !strings.HasPrefix(r.Database, "host=") {
		return errors.New("--postgres: write a URL, as postgres://user@localhost/rush")
	}
	if r.meter.Postgres, err = rush.InspectPostgres(ctx, r.Database); err != nil {
		return fmt.Errorf("--postgres: %w", err)
	}
	r.report.Database = rush.PostgreSQL
	return nil
}

// measureShop runs the shop twice. The first run makes the tables, so that an older build has its own indexes.
func (r *rushed) measureShop(ctx context.Context, _ *Stage) error {
	r.texts = filepath.Join(filepath.Dir(r.Keys), "texts")
	if err := demodata.WriteTexts(r.texts); err != nil {
		return err
	}
	if err := r.withShop(ctx, r.makeHistory); err != nil {
		return err
	}
	err := r.withStore(func(db *store.Store) error {
		return errors.Join(r.describeDates(db), r.copyHistory(ctx, db), r.chooseLinks(ctx, db))
	})
	if err != nil {
		return err
	}
	return r.withShop(ctx, r.measure)
}

// withShop starts the shop's process, calls do once it serves, and stops it. If the shop ends, so does do's context.
func (r *rushed) withShop(ctx context.Context, do func(context.Context) error) error {
	shop, err := process.Launch(r.shopCommand())
	if err != nil {
		return err
	}
	defer shop.Kill()
	if err := process.Await(ctx, startLimit, r.askShop, shop); err != nil {
		return err
	}
	r.meter.Shop, r.meter.Metrics, r.meter.Nodes = shop.PID(), r.At(metricsPort), r.cluster.Nodes
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	guard.Task(r.Log, "watching the shop").Go(func() { stop(errors.Join(errShopEnded, shop.Err())) })
	if err := do(running); err != nil {
		return cmp.Or(context.Cause(running), err)
	}
	limited, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	return shop.Stop(limited, syscall.SIGTERM)
}

var errShopEnded = errors.New("the shop has ended in the middle of the run")

func (r *rushed) shopCommand() process.Command {
	command := process.Command{
		Name: "the shop", Path: r.shop,
		Args: []string{
			"serve", "--http", r.At(0), "--url", r.URL, "--metrics", r.At(metricsPort), "--keys", r.Keys,
			"--endpoints", strings.Join(r.Endpoints, ","), "--stripe", "http://" + r.At(PaymentPort),
			"--texts", r.texts, "--address-header", replay.AddressHeader, "--returns", "24h",
		},
		Env: []string{
			cli.KeyVariable + "=" + r.shopKey, "PARTERRE_SHOP_DATABASE=" + r.Database, mailVariable + "=" + r.MailServer,
			stripe.KeyVariable + "=sk_test_rush", stripe.WebhookVariable + "=" + r.Bank.WebhookSecret,
			"PARTERRE_SHOP_ANALYTICS=", "PARTERRE_SHOP_HELP_DESK=", // real services must not hear of these purchases
		},
		Log: func(_, line string) {
			if !strings.Contains(line, `"level":"INFO"`) {
				fmt.Fprintln(r.Std.Err, line)
			}
		},
	}
	if r.mailWorkers > 0 {
		command.Args = append(command.Args, fmt.Sprint("--mail-workers=", r.mailWorkers))
	}
	return command
}

// askShop returns nil if the shop shows its front page.
func (r *rushed) askShop(ctx context.Context) error {
	return (&jsonapi.Request{Method: http.MethodGet, URL: r.URL}).Do(ctx)
}
