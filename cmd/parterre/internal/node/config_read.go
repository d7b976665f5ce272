package node

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/cli/settingsfile"
)

// This file reads the settings of `parterre serve` from their sources. A flag overrides a variable of the environment,
// which overrides the file of --config.

// ServeFlags gives cmd the flags of serve. Parsing them fills in settings, and sets file to the path of --config.
func ServeFlags(cmd *cobra.Command) (settings *Config, file *string) {
	c := DefaultConfig()
	c.register(cmd.Flags())
	file = cmd.Flags().String("config", "",
		"YAML file with settings. Flags and PARTERRE_* variables override the file.")
	return &c, file
}

// EnvName returns a flag's environment variable.
func EnvName(flag string) string {
	return "PARTERRE_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// resolve fills in unset flags from the environment and the file. f must have been parsed into c.
func (c *Config) resolve(f *pflag.FlagSet, file string, getenv func(string) (string, bool)) error {
	cli.ReadAsTyped(f) // lets the flags accept numbers, durations and paths as people write them

	if value, ok := getenv(EnvName("config")); ok && file == "" {
		file = value
	}
	c.settingsFile = file

	// The file writes into the same flags. So the values that override it are saved now, and set again afterwards.
	overrides := flagsAndVariables(f, getenv)

	if file != "" {
		if err := ReadSettings(f, file); err != nil {
			return fmt.Errorf("--config: %s: %w", file, err)
		}
	}

	var errs []error
	for name, value := range overrides {
		if err := f.Set(name, value); err != nil {
			errs = append(errs, fmt.Errorf("--%s: %w", name, err))
		}
	}

	c.setImplied()
	return errors.Join(errs...)
}

// flagsAndVariables returns the values that the command line, or else the environment, gives to settings.
func flagsAndVariables(f *pflag.FlagSet, getenv func(string) (string, bool)) map[string]string {
	values := map[string]string{}
	f.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed {
			values[flag.Name] = flag.Value.String()
		} else if value, ok := getenv(EnvName(flag.Name)); ok && flag.Name != "config" {
			values[flag.Name] = value
		}
	})
	return values
}

// setImplied sets the settings that follow from others.
func (c *Config) setImplied() {
	if c.Authority != "" {
		c.PeerNames = string(peerport.NamesOn)
	}
	if c.Node == "" && c.Role == string(cluster.RoleGateway) {
		c.Node = gatewayName()
		c.joinsItself = true
	}
}

// ReadSettings sets flags from a file. It does not mark them as changed, so that a reload can set them again.
func ReadSettings(f *pflag.FlagSet, file string) error {
	all, err := settingsfile.Read(file)
	if err != nil {
		return err
	}

	var errs []error
	for _, s := range all {
		if s.Name == "config" || s.Name == "help" {
			errs = append(errs, s.Wrong(errors.New("it is for the command line only")))
			continue
		}

		flag, err := s.Flag(f)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if s.IsNull { // a name without a value keeps the default
			continue
		}
		if err := flag.Value.Set(s.Value); err != nil {
			errs = append(errs, s.Wrong(err))
		}
	}
	return errors.Join(errs...)
}

// gatewayName returns the name of a gateway without --node. It stays the same while this process runs, however often
// its settings are read.
var gatewayName = sync.OnceValue(cluster.NewGatewayName)
