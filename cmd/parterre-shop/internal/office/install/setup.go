package install

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/certificate"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/osuser"
)

// Setup gives this server a node and a shop.
type Setup struct {
	Host          string
	Directory, CA string   // the authority, and the file with its root; "" = the roots of this machine
	Public        []net.IP // the addresses that a router passes on to this server
	// IsDirectoryGiven is false if Directory is only the default.
	IsDirectoryGiven bool
	// ReadShop returns the values of a shop's file, with the defaults for database and keys.
	ReadShop func(path string) (map[string]string, error)
	Backup   string // the backup address; "" = it stays as it is
	In       io.Reader
	Out      io.Writer

	node server.Settings
}

// Run sets the server up, or finishes that, and prints a first-run link.
func (s *Setup) Run(ctx context.Context) error {
	end, err := server.Begin(byHand)
	if err != nil {
		return server.Unchanged(err)
	}
	defer end()
	if s.node, err = server.ReadSettings(server.NodeSettings); err != nil {
		return server.Unchanged(err)
	}
	if err := checkNoDatabaseRestore(); err != nil {
		return server.Unchanged(err)
	}
	if err := s.checkBackup(ctx); err != nil {
		return server.Unchanged(err)
	}
	isNew := !server.Exists(server.ShopSettings)
	if isNew {
		if err := s.check(ctx); err != nil {
			return server.Unchanged(err)
		}
		if err := s.create(ctx); err != nil {
			return server.Unfinished(err)
		}
	}
	file, err := s.ReadShop(server.ShopSettings)
	if err != nil {
		return fmt.Errorf("%s: %w", server.ShopSettings, err)
	}
	if err := s.checkSame(file); err != nil {
		return server.Unchanged(err)
	}
	s.Directory = cmp.Or(file["acme-directory"], certificate.LetsEncrypt)
	if server.Exists(Unfinished) {
		if err := s.start(ctx); err != nil {
			return server.Unfinished(err)
		}
	}
	if err := s.finishBackup(ctx, isNew); err != nil {
		return server.Unfinished(err)
	}
	if strings.EqualFold(file["https"], "auto") && file["https-address"] == "" {
		if err := s.awaitShop(ctx, file["keys"]); err != nil {
			return err
		}
	}
	return s.printLink(ctx, file)
}

// checkSame returns an error if the command line asks for other settings than the shop's file has.
func (s *Setup) checkSame(file map[string]string) error {
	if host, _ := certificate.HostOf(file["url"]); host != s.Host {
		return fmt.Errorf("this server is set up for %q. To move the shop, change url in %s, and restart it",
			file["url"], server.ShopSettings)
	}
	given, _ := os.ReadFile(s.CA)
	kept, _ := os.ReadFile(file["acme-ca"]) // a missing file differs
	if s.IsDirectoryGiven && s.Directory != cmp.Or(file["acme-directory"], certificate.LetsEncrypt) ||
		s.CA != "" && !bytes.Equal(given, kept) {
		return fmt.Errorf("this server is set up with another authority: change acme-directory and acme-ca in %s, "+
			"and restart the shop", server.ShopSettings)
	}
	return nil
}

// check returns all that keeps this server from getting a new shop.
func (s *Setup) check(ctx context.Context) error {
	network, err := thisNetwork(s.Public)
	if err != nil {
		return err
	}

	addresses, err := network.Check(ctx, s.Host)
	if !server.Exists(Unfinished) { // else the data is that of the interrupted setup
		err = errors.Join(err, checkUnused("/", s.node))
	}
	_, missing := osuser.Find(server.ShopUser)
	if err := errors.Join(err, missing); err != nil {
		return err
	}

	fmt.Fprintf(s.Out, "%s leads to this server, and ports 80 and 443 are free.\n", s.Host)
	if !slices.ContainsFunc(addresses, func(a netip.Addr) bool { return a.IsGlobalUnicast() && !a.IsPrivate() }) {
		fmt.Fprintf(s.Out, "Here the name has only private addresses, such as %s: its public records were not checked.\n",
			addresses[0])
	}
	return nil
}

// create starts the node, and creates the shop's key, its closed database and, last of all, its settings. So no shop
// can start before the database is closed.
func (s *Setup) create(ctx context.Context) error {
	const note = "Run parterre-shop setup again: it deletes this file.\n"
	if err := server.Write(Unfinished, note, osuser.User{}, 0o644); err != nil {
		return err
	}
	if err := trustShop(s.node); err != nil {
		return err
	}
	if err := s.backupStep(ctx, "prepare"); err != nil {
		return err
	}
	if err := server.Start(ctx, server.NodeUnit); err != nil {
		return err
	}
	key, err := s.node.NewKey(ctx, "shop", client.KeySettings{Roles: []string{"box_office", "planner"}})
	if err != nil {
		return err
	}
	fmt.Fprintln(s.Out, "The node runs.")
	user, err := osuser.Find(server.ShopUser)
	if err != nil {
		return err
	}
	err = errors.Join(os.MkdirAll(server.ShopData, 0o700), os.Chown(server.ShopData, user.ID, user.Group))
	if err != nil {
		return err
	}
	if err := user.Do(func() error { return createClosed(ctx) }); err != nil {
		return err
	}
	return s.writeSettings(key, osuser.User{Group: user.Group})
}

// createClosed creates the key file, and the database of a closed shop.
func createClosed(ctx context.Context) error {
	quiet := slog.New(slog.DiscardHandler)
	keys, err := store.OpenKeys(ctx, KeyFile, Database, quiet)
	if err != nil {
		return err
	}
	db, err := store.Open(ctx, Database, keys, quiet)
	if err != nil {
		return err
	}
	return errors.Join(shopsettings.BeginClosed(ctx, db), db.Close(), store.ExpectBackup(ctx, Database))
}

// writeSettings writes the shop's file. It copies the root of --acme-ca, since the service sees no home directory.
func (s *Setup) writeSettings(key string, owner osuser.User) error {
	text := ShopFile("https://"+s.Host, "http://"+s.node["http"], key)
	if s.Directory != certificate.LetsEncrypt {
		text += fmt.Sprintf("acme-directory: %q\n", s.Directory)
	}
	if s.CA != "" {
		root, err := os.ReadFile(s.CA)
		if err != nil {
			return err
		}
		if err := server.Write(AuthorityRoot, string(root), owner, 0o640); err != nil {
			return err
		}
		text += "acme-ca: " + AuthorityRoot + "\n"
	}
	return server.Write(server.ShopSettings, text, owner, 0o640)
}

// start starts all services, and marks the setup as finished.
func (s *Setup) start(ctx context.Context) error {
	if err := server.Start(ctx, server.NodeUnit, server.ShopUnit, server.BackupUnit); err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "The shop runs, with the settings in %s. It sells once you open it.\n"+
		"Each night's backup goes to %s. It can be read only with %s.\n"+
		"Getting a certificate from %s, under its terms.\n",
		server.ShopSettings, server.Backups, KeyFile, s.Directory)
	return os.Remove(Unfinished)
}

// printLink prints a new first-run link, which ends the earlier link.
func (s *Setup) printLink(ctx context.Context, file map[string]string) error {
	key := client.KeySettings{Roles: []string{"operator"}, ExpiresAt: new(time.Now().Add(staffaccounts.FirstRunTime))}
	secret, err := s.node.NewKey(ctx, staffaccounts.FirstRunKey, key)
	if err != nil {
		return err
	}
	database, keyFile := file["database"], file["keys"]
	return Owner(database, keyFile).Do(func() error {
		keys, err := store.ReadKeysOf(ctx, keyFile, database)
		if err != nil {
			return err
		}
		db, err := store.OpenAsIs(database, keys, slog.New(slog.DiscardHandler)) // an older shop may still run
		if err != nil {
			return err
		}
		link, err := staffaccounts.FirstRunLink(db, strings.TrimRight(file["url"], "/"), secret)
		if err == nil {
			fmt.Fprintf(s.Out, "\nOpen this link to sign in as an admin. It works once, within a day:\n\n  %s\n\n", link)
		}
		return errors.Join(err, db.Close())
	})
}
