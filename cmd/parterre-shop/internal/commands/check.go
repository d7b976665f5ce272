package commands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/internal/guard"
)

// checkup tries everything that a shop needs outside of itself.
type checkup struct {
	*app.Settings
	sendTo, resolver, selector string
	out                        io.Writer
}

// newCheck returns the command check, which reads its variables with secret.
func newCheck(std cli.Streams, secret func(string) string) *cobra.Command {
	c := &checkup{Settings: app.NewSettings(slog.New(slog.DiscardHandler)), out: std.Out}
	var directory string
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Try each connection of the shop, and say what is missing",
		Long: "Try each connection of the shop, and say what is missing. It takes the flags and variables of serve.\n" +
			"It opens a payment page at the provider, and expires it. It changes nothing else, and sends no mail unless\n" +
			"--send-to asks for one. It ends with 1 if something is missing.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var missing int
			if directory == "" {
				missing = c.print(cmd.Context(), c.probes(cmd.Context(), c.Load(fromConfig(c.Settings, cmd, secret))))
			} else if err := refuseOthers(cmd.Flags()); err != nil {
				return err
			} else if missing, err = c.printAll(cmd.Context(), directory); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			if missing > 0 {
				return cli.Fail(cli.ExitFailure, fmt.Errorf("%d of the checks failed", missing))
			}
			return nil
		},
	}
	f := cmd.Flags()
	c.Define(f)
	c.HTTPS.Define(f)
	f.StringVar(&directory, "shops", "", "directory with a file for each of several shops (default: one shop)")
	f.StringVar(&c.sendTo, "send-to", "", "mail address to which a test mail is sent (default: none is sent)")
	f.StringVar(&c.resolver, "resolver", "", "DNS server to ask, as 10.0.0.53 (default: that of this machine)")
	f.StringVar(&c.selector, "dkim-selector", "",
		"name of your mail provider's DKIM key (default: the usual ones are tried)")
	ignoreAddresses(f)
	return cmd
}

// ignoreAddresses accepts the flags for listening, so that the command line of serve can stay as it is.
func ignoreAddresses(f *pflag.FlagSet) {
	for _, name := range []string{"http", "metrics"} {
		f.String(name, "", "")
		_ = f.MarkHidden(name) // it was defined
	}
}

// printAll checks the shop of each file in a directory, and returns how many checks failed.
func (c *checkup) printAll(ctx context.Context, directory string) (missing int, err error) {
	files, err := app.ShopFiles(directory)
	if err != nil {
		return 0, err
	}

	for _, file := range files {
		fmt.Fprintln(c.out, file)
		var wrong error
		c.Settings, wrong = app.ReadShop(file, app.OpenFiles{}, slog.New(slog.DiscardHandler))
		if wrong != nil {
			missing += c.print(ctx, []probe{{"settings", func(context.Context) (string, error) { return "", wrong }}})
			continue
		}
		missing += c.print(ctx, append(c.probes(ctx, nil), probe{"own events", c.probeConfinement}))
	}
	return missing, nil
}

// probe tries one thing. It returns what it found, or an error that says what to do.
type probe struct {
	name string
	try  func(context.Context) (found string, err error)
}

// untried is the error of a probe that found no fault, and could not show that there is none.
type untried string

func (u untried) Error() string { return string(u) }

// probeLimit bounds a probe. All run at the same time.
const probeLimit = 20 * time.Second

// print runs probes, writes a line for each, and returns how many failed.
func (c *checkup) print(ctx context.Context, probes []probe) (missing int) {
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	found, errs := make([]string, len(probes)), make([]error, len(probes))
	var trying sync.WaitGroup
	for i, p := range probes {
		task := guard.Task(nil, "checking "+p.name).OnPanic(func(err error) { errs[i] = err })
		task.GoIn(&trying, func() { found[i], errs[i] = p.try(ctx) })
	}
	trying.Wait()
	if c.Settings != nil && c.Core != nil {
		c.Core.Close()
	}
	for i, p := range probes {
		state, text := "ok", found[i]
		if _, is := errors.AsType[untried](errs[i]); is {
			state, text = "not tried", errs[i].Error()
		} else if errs[i] != nil {
			state, text = "MISSING", errs[i].Error()
			missing++
		}
		start := fmt.Sprintf("%-10s %-17s ", state, p.name)
		fmt.Fprintln(c.out, start+strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", len(start))))
	}
	return missing
}
