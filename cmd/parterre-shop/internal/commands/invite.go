package commands

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
)

// inviting is the command invite.
type inviting struct {
	*app.Settings
	file   string // of --shops
	person staffaccounts.Details
	key    string // the person's
}

// NewInvite returns the command invite, which reads its variables with secret.
func NewInvite(std cli.Streams, secret func(string) string) *cobra.Command {
	c := &inviting{Settings: app.NewSettings(slog.New(slog.DiscardHandler))}
	cmd := &cobra.Command{
		Use:   "invite ADDRESS [NAME]",
		Short: "Give an existing API key to a person, who then signs in by email",
		Long: "Give an existing API key to a person, who then signs in by email. It reads the key from standard input,\n" +
			"and takes the flags and variables of serve. It prints the invitation's link, which the shop also mails.",
		Example: "  parterre key make city-7 --role box_office --events 'city:*' |\n" +
			"    parterre-shop invite anna@city.example 'Anna Muster' --shops shops/city.yaml",
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if err := c.readPerson(args, cmd.InOrStdin()); err != nil {
				return err
			}
			switch {
			case c.file == "":
				err = c.Load(fromConfig(c.Settings, cmd, secret))
			case !strings.HasSuffix(c.file, ".yaml"):
				err = errors.New("--shops: name the file of the person's shop, as shops/city.yaml")
			default:
				if err = refuseOthers(cmd.Flags()); err == nil {
					c.Settings, err = app.ReadShop(c.file, app.OpenFiles{}, c.Log)
				}
			}
			if err != nil {
				return err
			}
			defer c.Core.Close()
			return cli.Fail(cli.ExitFailure, c.invite(cmd.Context(), std.Out))
		},
	}
	f := cmd.Flags()
	c.Define(f)
	c.HTTPS.Define(f)
	f.StringVar(&c.file, "shops", "", "file of one of several shops, as shops/city.yaml (default: one shop)")
	last := len(i18n.Languages) - 1
	f.StringVar(&c.person.Language, "language", "en",
		"language of the invitation: "+strings.Join(i18n.Languages[:last], ", ")+" or "+i18n.Languages[last])
	ignoreAddresses(f)
	return cmd
}

func (c *inviting) readPerson(args []string, in io.Reader) (err error) {
	if c.person.Mail, err = mailaddr.Read(args[0]); err != nil {
		return fmt.Errorf("ADDRESS: %w", err)
	}
	c.person.Name, _, _ = strings.Cut(c.person.Mail, "@")
	if len(args) > 1 {
		c.person.Name = typed.Trim(args[1])
	}
	if !slices.Contains(i18n.Languages, c.person.Language) {
		return fmt.Errorf("--language: choose one of %s", strings.Join(i18n.Languages, ", "))
	}
	lines := bufio.NewScanner(in)
	lines.Scan()
	c.key = typed.Key(lines.Text())
	if c.key == "" {
		return cmp.Or(lines.Err(), errors.New("standard input has no key: pipe parterre key make into this command"))
	}
	return nil
}

func (c *inviting) invite(ctx context.Context, out io.Writer) error {
	if c.file != "" {
		if err := c.Confine(ctx); err != nil {
			return err
		}
	}
	keys, err := store.ReadKeysOf(ctx, c.Keys, c.Database)
	if err != nil {
		return err
	}
	db, err := app.OpenDatabase(ctx, c.Database, keys, c.Log)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	shop, err := c.NewEditions(ctx, db, app.NoCopier{})
	if err != nil {
		return err
	}
	link, err := shop.Now().People.Attach(ctx, c.key, c.person)
	if err == nil {
		fmt.Fprintln(out, link)
	}
	return err
}
