package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/cli/settingsfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/install"
)

// configFile is a file with one shop's flags and variables.
type configFile struct {
	path   string
	values map[string]string // by the name of the flag or variable
}

// variableOfFlag names the variables that can stand for flags, since their values may have a password.
var variableOfFlag = map[string]string{"database": databaseVariable, "backup-database": backupDatabaseVariable}

// readConfig reads a shop's file, and sets the flags that it names. Database and key file lie beside it by default.
func readConfig(path string, flags *pflag.FlagSet) (*configFile, error) {
	lines, err := settingsfile.Read(path)
	if err != nil {
		return nil, err
	}
	cli.ReadAsTyped(flags)
	c, name := &configFile{path: path, values: map[string]string{}}, strings.TrimSuffix(path, ".yaml")
	defaults := []settingsfile.Setting{{Name: "database", Value: name + ".db"}, {Name: "keys", Value: name + ".keys"}}
	for _, line := range append(defaults, lines...) {
		if line.Value == "" {
			return nil, line.Wrong(errors.New("it is empty; a value that begins with # needs quotation marks"))
		}
		for flag, variable := range variableOfFlag {
			if line.Name == variable {
				return nil, line.Wrong(errors.New("in a file, write " + flag))
			}
		}
		if isSecret(line.Name) {
			c.values[line.Name] = typed.Unquote(line.Value)
			continue
		}
		flag, err := line.Flag(flags)
		if err != nil {
			return nil, err
		}
		if err := flag.Value.Set(line.Value); err != nil {
			return nil, line.Wrong(err)
		}
		c.values[line.Name] = line.Value
	}
	return c, nil
}

func isSecret(name string) bool { return slices.Contains(secrets, name) || isPaymentSecret(name) }

// flagsOfConfig returns new flags for all that the file of --config may set.
func flagsOfConfig() *pflag.FlagSet {
	flags := newServe(cli.Streams{}).Flags()
	_ = flags.MarkHidden("shops") // it was defined
	return flags
}

type configKey struct{}

// withConfig gives commands the flag --config. A group passes it on to its commands.
func withConfig(commands ...*cobra.Command) []*cobra.Command {
	for _, cmd := range commands {
		if cmd.HasSubCommands() {
			withConfig(cmd.Commands()...)
			continue
		}
		path, run := cmd.Flags().String("config", "",
			"file with the shop's flags and variables, as "+install.ShopSettings+"; those given here win"), cmd.RunE
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if !cmd.Flags().Changed("config") {
				return run(cmd, args)
			}
			if err := applyConfig(cmd, *path); err != nil {
				return fmt.Errorf("--config: %w", err)
			}
			return asOwner(cmd, func() error { return run(cmd, args) })
		}
	}
	return commands
}

// applyConfig sets those of a command's flags that only the file gives, and keeps the file for fromConfig.
func applyConfig(cmd *cobra.Command, path string) error {
	if cmd.Flags().Changed("shops") {
		return errors.New("leave it out with --shops, where each shop has its own file")
	}
	file, err := readConfig(path, flagsOfConfig())
	if err != nil {
		return err
	}
	for name, value := range file.values {
		switch flag := cmd.Flags().Lookup(name); {
		case flag == nil:
		case flag.Changed || os.Getenv(variableOfFlag[name]) != "":
			delete(file.values, name)
		default:
			err = errors.Join(err, flag.Value.Set(value))
		}
	}
	cmd.SetContext(context.WithValue(cmd.Context(), configKey{}, file))
	return err
}

// fromConfig returns a function that reads a variable with secret, or else from the file of --config.
func (s *settings) fromConfig(cmd *cobra.Command, secret func(string) string) func(string) string {
	file, has := cmd.Context().Value(configKey{}).(*configFile)
	if !has {
		return secret
	}
	return s.take(file, secret)
}

// take notes a file as the source of its values. It returns a function that reads a variable as fromConfig's does.
func (s *settings) take(file *configFile, secret func(string) string) func(string) string {
	for name := range file.values {
		if !isSecret(name) || secret(name) == "" {
			s.give(name, file.path)
		}
	}
	return func(name string) string { return cmp.Or(secret(name), file.values[name]) }
}

// asOwner calls run. Root first becomes the owner of the shop's files, so that the service can open all new files.
func asOwner(cmd *cobra.Command, run func() error) error {
	value := func(name string) string {
		if flag := cmd.Flag(name); flag != nil {
			return flag.Value.String()
		}
		return cmd.Context().Value(configKey{}).(*configFile).values[name]
	}
	owner := install.Owner(value("database"), value("keys"))
	if os.Geteuid() != 0 || owner.ID == 0 {
		return run()
	}
	if err := owner.Become(); err != nil {
		return cli.Fail(cli.ExitFailure, fmt.Errorf("run this as %s, who owns the shop's files: %w", owner.Name(), err))
	}
	err := run()
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("%w. With --config, root has only the rights of %s, who owns the shop's files", err, owner.Name())
		return &cli.Error{Code: cli.ExitFailure, Err: err}
	}
	return err
}
