package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/raftlog/archive"
)

// This file has `parterre config check` and `print`.

// newConfig creates `parterre config check|print`, which read the settings of serve without starting a node.
func newConfig(std cli.Streams) *cobra.Command {
	config := &cobra.Command{Use: "config", Short: "Check or print the settings that serve would run with"}
	cli.Group(config)

	verbs := []struct {
		use, short string
		do         func(*Config, *pflag.FlagSet, cli.Streams) error
	}{
		{"check", "Validate the settings; exit code 2 if they are invalid", (*Config).check},
		{"print", "Print the settings as a file that --config reads", (*Config).print},
	}
	for _, verb := range verbs {
		cmd := &cobra.Command{Use: verb.use, Short: verb.short, Args: cobra.NoArgs}
		settings, file := ServeFlags(cmd)
		cmd.RunE = func(cmd *cobra.Command, _ []string) error {
			if *file == "" && usesServiceSettings(cmd.Flags()) {
				*file = ServiceConfig
				fmt.Fprintf(std.Err, "parterre: using the settings of %s\n", ServiceConfig)
			}
			if err := settings.resolve(cmd.Flags(), *file, os.LookupEnv); err != nil {
				return err
			}
			return verb.do(settings, cmd.Flags(), std)
		}
		config.AddCommand(cmd)
	}
	return config
}

// ServiceConfig is the settings file of the service that the packages install.
var ServiceConfig = "/etc/parterre/parterre.yaml"

// usesServiceSettings reports whether to use the installed service's settings: its file exists and no other
// settings are given.
func usesServiceSettings(f *pflag.FlagSet) bool {
	if _, hasOtherFile := os.LookupEnv(EnvName("config")); hasOtherFile || f.NFlag() > 0 {
		return false
	}
	_, err := os.Stat(ServiceConfig)
	return err == nil
}

func (c *Config) print(_ *pflag.FlagSet, std cli.Streams) error {
	text, err := yaml.Marshal(c)
	if err != nil {
		return cli.Fail(cli.ExitFailure, err)
	}
	_, err = std.Out.Write(text)
	return cli.Fail(cli.ExitFailure, err)
}

// check prints the warnings about the settings, and returns their errors.
func (c *Config) check(f *pflag.FlagSet, std cli.Streams) error {
	file := cmp.Or(f.Lookup("config").Value.String(), os.Getenv(EnvName("config")))
	hasOverrides := ServiceHasOverrides() // only root may read the service's variables

	var warnings []string
	// If root checks the service's settings, the checks run with the rights of the service's user. So they find the
	// files that the node could not read.
	err := c.AsService(file, func() error {
		certificates, _ := c.loadCertificates() // Validate reports their errors
		warnings = append(c.warnings(f, certificates), c.dataObstacles()...)
		for _, warning := range warnings {
			fmt.Fprintln(std.Err, "parterre: warning:", warning)
		}

		var lost error
		if !hasOverrides {
			lost = c.CheckNotLost(file)
		}
		if err := errors.Join(lost, c.Validate(), c.checkOwnAddresses(file)); err != nil {
			return err
		}
		return c.tryArchive()
	})
	if err != nil {
		return err
	}

	_, err = fmt.Fprintln(std.Out, "ok") // scripts expect it, and the exit code 0, also after a warning
	if len(warnings) > 0 {
		fmt.Fprintln(std.Err, "parterre: valid, but with warnings: read them before you start the node")
	}
	return cli.Fail(cli.ExitFailure, err) // nil if err is nil
}

// tryArchive returns an error if the archive's directory is not writable; serve would still start. It does not try
// buckets, since their credentials may exist only where the node runs.
func (c *Config) tryArchive() error {
	o, err := c.archiveOptions(nil) // the trial needs no keys
	if err != nil {
		return err
	}

	if !strings.HasPrefix(c.Archive, "file:") {
		return nil
	}
	if err := archive.Try(context.Background(), o.Store); err != nil {
		return FlagError("archive", "%w", err)
	}
	return nil
}
