package commands

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/install"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestCommandsTakeTheirSettingsFromAFile(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartSecondNode(t), func(c *app.Config) {
		c.Database = filepath.Join(t.TempDir(), "shop.db")
	})
	e2e.NewBuyer(t).Choose(s, "1").Pay("ann")
	file := e2e.WriteConfig(t, "name: Theatre\nhttp: 127.0.0.1:0\nendpoints: "+s.Node+"\ndatabase: "+s.Database+
		"\nkeys: "+s.Keys+"\nretire-after-days: 30\nPARTERRE_KEY: "+s.Key(t, "file", "box_office", "planner"))
	other := filepath.Join(t.TempDir(), "other")
	commandSays(t, cli.ExitOK, "wrote and checked", "backup", other, "--config", file)
	commandSays(t, cli.ExitOK, "erased from 1 purchases", "erase", "ann@buyer.test", "--config", file)
	commandSays(t, cli.ExitOK, "", "retire", "--config", file)
	commandSays(t, cli.ExitOK, "added key 2 to "+s.Keys, "keys", "add", "--config", file)

	// Flags and variables win.
	commandSays(t, cli.ExitOK, "erased from 1 purchases", "erase", "ann@buyer.test", "--config", file, "--database", other)
	t.Setenv(cli.KeyVariable, "ptk_wrong")
	commandSays(t, cli.ExitFailure, "key", "retire", "--config", file)
	t.Setenv(app.DatabaseVariable, other+"-missing")
	commandSays(t, cli.ExitFailure, "no shop has used", "backup", other+"-2", "--config", file)
}

func TestAWrongFileOfSettingsIsNamed(t *testing.T) {
	const auto = "https: auto\nacme-directory: https://127.0.0.1:1\n"
	for text, want := range map[string]string{
		"name: A\ntime_zone: UTC":                      "line 2: time_zone: unknown field: write time-zone",
		"name: A\nPARTERRE_KEY=ptk_1":                  "line 2: write a setting as name: value",
		"database: a\n" + app.DatabaseVariable + ": b": "line 2: " + app.DatabaseVariable + ": in a file, write database",
		"returns: soon":                                "line 1: returns",
		"shops: shops":                                 "unknown field",
		"config: other.yaml":                           "unknown field",
		"yes: true":                                    "unknown field",
		"https: on":                                    "neither auto nor off",
		auto + "url: http://tickets.example":           "--url",
		auto + "url: https://127.0.0.1":                "can get no certificate",
		auto + "address-header: X-Real-IP":             "--address-header: leave it out",

		auto + "url: https://tickets.example\nacme-ca: missing.pem":                     "--acme-ca: open",
		"https: auto\nurl: https://tickets.example\nacme-directory: http://127.0.0.1:1": "--acme-directory",
	} {
		file := e2e.WriteConfig(t, text)
		commandSays(t, cli.ExitUsage, want, "serve", "--config", file)
		if files, _ := os.ReadDir(filepath.Dir(file)); len(files) != 1 {
			t.Errorf("%q leaves %v", text, files)
		}
	}
	commandSays(t, cli.ExitUsage, "--config: open", "backup", "copy", "--config", "")
	commandSays(t, cli.ExitUsage, "leave it out with --shops", "serve", "--config", "a", "--shops", "b")
	commandSays(t, cli.ExitUsage, "a proxy must have the certificates", "serve", "--https", "auto", "--shops", "b")
}

func TestEachCommandWithAKeyFileTakesTheFileOfSetup(t *testing.T) {
	file := e2e.WriteConfig(t, install.ShopFile("https://tickets.example", "http://127.0.0.1:8080", "ptk_secret"))
	for left := []*cobra.Command{NewRoot(cli.Streams{})}; len(left) > 0; left = append(left[1:], left[0].Commands()...) {
		cmd := left[0]
		if keys := cmd.Flag("keys"); keys != nil {
			cmd.SetContext(t.Context())
			if err := applyConfig(cmd, file); err != nil || cmd.Flag("config") == nil || keys.Value.String() != install.KeyFile {
				t.Errorf("%s has the key file %s and the flag %v: %v", cmd.Name(), keys.Value, cmd.Flag("config"), err)
			}
		}
	}
}

func TestInviteTakesTheFlagsOfServe(t *testing.T) {
	invite := NewInvite(cli.Streams{}, os.Getenv)
	newServe(cli.Streams{}).Flags().VisitAll(func(f *pflag.Flag) {
		if invite.Flag(f.Name) == nil {
			t.Errorf("it lacks --%s", f.Name)
		}
	})
}

func TestTheFileIsTheSourceOfItsValues(t *testing.T) {
	file := e2e.WriteConfig(t, "name: A\nreturns: 48h\n"+app.MailVariable+": smtp://127.0.0.1:1")
	s, cmd := app.NewSettings(slog.New(slog.DiscardHandler)), &cobra.Command{}
	s.Define(cmd.Flags())
	cmd.SetContext(t.Context())
	e2e.Succeeds(t, errors.Join(cmd.Flags().Set("name", "B"), applyConfig(cmd, file)))
	e2e.Succeeds(t, s.Load(fromConfig(s, cmd, func(string) string { return "" })))
	defer s.Core.Close()
	if g := s.Given; g["name"] != "--name" || g["returns"] != file || g[app.MailVariable] != file || g["time-zone"] != "" {
		t.Error(g)
	}
}

func TestSetupRefusesAWrongCommandLine(t *testing.T) {
	s := &settingUp{authority: app.AuthorityFlags{Directory: "https://127.0.0.1:1"}}
	for _, address := range []string{
		"tickets.example:8443", "tickets.example/shop", "localhost", "", "https:/tickets.example",
		"http://tickets.example", "https://tickets.example:8443", "https://tickets.example/shop",
		"https://tickets.example?a", "https://me@tickets.example", "https://localhost", "https://[::1]", "https://",
		"https://*.example", "https://tickets.example.", "https://a.example\nkeys: b",
	} {
		if s.read(address) == nil {
			t.Errorf("%q is taken as %s", address, s.Host)
		}
	}
	for _, address := range []string{"https://Bühne.example/", "bühne.example"} {
		if err := s.read(address); err != nil || s.Host != "xn--bhne-0ra.example" {
			t.Error(s.Host, err)
		}
	}
	if err := newSetup(cli.Streams{}).ValidateArgs(nil); err == nil || !strings.Contains(err.Error(), "setup https://") {
		t.Errorf("the error has no example: %v", err)
	}
}
