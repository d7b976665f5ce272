package commands

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/install"
)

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
			"settings file with values for the shop's flags and variables, such as "+server.ShopSettings+". "+
				"The command line and the environment override the file."), cmd.RunE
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
	file, err := app.ReadConfig(path, flagsOfConfig())
	if err != nil {
		return err
	}
	for name, value := range file.Values {
		switch flag := cmd.Flags().Lookup(name); {
		case flag == nil:
		case flag.Changed || os.Getenv(app.VariableOfFlag[name]) != "":
			delete(file.Values, name)
		default:
			err = errors.Join(err, flag.Value.Set(value))
		}
	}
	cmd.SetContext(context.WithValue(cmd.Context(), configKey{}, file))
	return err
}

// fromConfig returns a function that reads a variable with secret, or else from the file of --config.
func fromConfig(s *app.Settings, cmd *cobra.Command, secret func(string) string) func(string) string {
	file, has := cmd.Context().Value(configKey{}).(*app.ConfigFile)
	if !has {
		return secret
	}
	return s.Take(file, secret)
}

// asOwner calls run. Root first becomes the owner of the shop's files, so that the service can open all new files.
func asOwner(cmd *cobra.Command, run func() error) error {
	value := func(name string) string {
		if flag := cmd.Flag(name); flag != nil {
			return flag.Value.String()
		}
		return cmd.Context().Value(configKey{}).(*app.ConfigFile).Values[name]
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
