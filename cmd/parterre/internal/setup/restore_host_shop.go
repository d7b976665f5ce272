package setup

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/internal/osuser"
)

// This file has the shop's part of `parterre setup --restore`. It writes the shop's keys and database from the hourly
// copy, brings the database up to date from the cluster's orders, and starts the shop. "Survivors" are the nodes of a
// cluster that still runs, and has lost only the shop's host.

const (
	// skippedInvoices is how many invoice numbers the restored shop skips, so that it uses none twice. A lost server
	// may have sold for days while its backup address was unreachable. A gap does no harm, since the shop records it.
	skippedInvoices = "10000"
	// postgresDump is where the copy's database is put if the shop uses PostgreSQL. It is not loaded, since PostgreSQL
	// may have outlived the server.
	postgresDump = server.ShopData + "/restored.backup"
)

// unpackShopAfterJoining writes the shop's files on a host that has joined the survivors. The node keeps its files.
func (r *restoreRun) unpackShopAfterJoining(ctx context.Context) (err error) {
	if r.address, err = netip.ParseAddr(peerHost(r.settings)); err != nil {
		return err
	}

	// Files that exist are skipped: joining has written them for this node.
	settingsErr := r.copy.content.WriteSettings(filepath.Dir(server.NodeSettings), server.Exists)
	keyErr := writeRecoveryKey(r.copy.key)
	if err := cmp.Or(settingsErr, keyErr); err != nil {
		return err
	}
	if err := r.unpackShop(ctx); err != nil {
		return err
	}

	// The shop passes its customers' IP addresses on to the node, so the node must trust the shop's new host as a proxy.
	if peerHost(r.formerSettings()) == peerHost(r.settings) {
		return nil
	}
	if err := r.changeSettings(server.Settings{"trusted-proxies": r.movedProxies(r.settings)}); err != nil {
		return err
	}
	return server.Systemctl(ctx, "restart", server.NodeUnit)
}

// unpackShop writes the shop's key file and database to the places that its settings name.
func (r *restoreRun) unpackShop(ctx context.Context) error {
	if !r.copy.content.HasShop {
		return nil
	}

	shop, err := server.FindShopFiles()
	if err != nil {
		return err
	}
	if err := server.MakeDirectory(server.ShopData, server.ShopUser); err != nil {
		return err
	}

	// A key file that exists outside the shop's data directory has come with the settings, and is kept.
	if !server.Exists(shop.Keys) || filepath.Dir(shop.Keys) == server.ShopData {
		if err := writeForShop(shop.Keys, bytes.NewReader(r.copy.content.Content(offsite.ShopKeys))); err != nil {
			return err
		}
	}

	file := cmp.Or(shop.Database, postgresDump)
	// A disk that has outlived the server may have a newer database.
	if filepath.Dir(file) != server.ShopData && server.Exists(file) {
		fmt.Fprintf(r.out, "%s exists, and is kept.\n", file)
		return r.pointShopAtNode()
	}

	// The database is not kept in memory, so the copy is read a second time.
	writeDatabase := func(database io.Reader) error { return writeForShop(file, database) }
	if _, err := r.copy.place.Read(ctx, r.copy.name, r.copy.key, writeDatabase); err != nil {
		return err
	}
	return r.pointShopAtNode()
}

// writeForShop writes a file as the shop's user. The path comes from the copy, and so must not be written with the
// rights of root.
func writeForShop(file string, content io.Reader) error {
	owner, err := osuser.Find(server.ShopUser)
	if err != nil {
		return err
	}
	if err := owner.Do(func() error { return server.WriteFrom(file, content, owner, 0o600) }); err != nil {
		return fmt.Errorf("%w: check that %s exists, has room, and belongs to %s", err, filepath.Dir(file), server.ShopUser)
	}
	return nil
}

// pointShopAtNode makes the shop use this host's node, if it has used the former host's node. A shop that reaches the
// cluster through a load balancer stays as it is.
func (r *restoreRun) pointShopAtNode() error {
	shop, err := server.ReadSettings(server.ShopSettings)
	if err != nil {
		return err
	}
	if !r.isFromSetup() || !strings.Contains(shop["endpoints"], "//"+apiAddress(r.formerSettings())) {
		return nil
	}
	return server.Set(server.ShopSettings, server.Settings{"endpoints": r.apiURL(apiAddress(r.settings))})
}

// startShop makes database and cluster agree, and starts the shop.
func (r *restoreRun) startShop(ctx context.Context) error {
	if !server.Exists(server.ShopSettings) {
		return nil
	}

	// The recovery runs only once, since the shop may be selling after it.
	if !r.progress.IsRecovered {
		if err := r.recoverShop(ctx); err != nil {
			return err
		}
		r.progress.IsRecovered = true
		if err := r.saveProgress(); err != nil {
			return err
		}
	}

	fmt.Fprintln(r.out, "Starting the shop, and backing it up.")
	return server.Start(ctx, server.ShopUnit)
}

// recoverShop runs `parterre-shop recover`, which brings the database up to the cluster's sales.
func (r *restoreRun) recoverShop(ctx context.Context) error {
	shop, err := server.FindShopFiles()
	if err != nil {
		return err
	}

	var flags []string
	if r.skipsInvoices() {
		flags = []string{"--skip-invoices=" + skippedInvoices}
	}
	isPostgres := server.Exists(postgresDump)
	// --without-backup lets the recovery accept an empty database. That is right for the copy's own database, since the
	// copy may be older than the first purchase. A database in another directory may not be the copy's, so there the
	// operator must give the flag.
	if r.withoutBackup || filepath.Dir(shop.Database) == server.ShopData {
		flags = append(flags, "--without-backup")
	}

	if err := server.Systemctl(ctx, "stop", server.ShopUnit); err != nil {
		return err
	}
	err = r.recovery.Run(ctx, r.out, flags...)
	if err != nil && isPostgres {
		return fmt.Errorf("%w\nIf PostgreSQL has lost the database, load %s with pg_restore", err, postgresDump)
	}
	if err != nil {
		return err
	}

	return os.RemoveAll(postgresDump)
}

// skipsInvoices reports whether the restore has to guess the next invoice number. Survivors know the last invoice.
func (r *restoreRun) skipsInvoices() bool {
	return len(r.recovery.NextInvoices) == 0 && !r.progress.Joins
}

func (r *restoreRun) printShopNextSteps() error {
	shop, err := server.ReadSettings(server.ShopSettings)
	if err != nil {
		return err
	}

	fmt.Fprintf(r.out, "Restored %s. Its name must point to this server.\n", shop["url"])
	fmt.Fprintln(r.out, server.SignInAdvice())
	if r.progress.Joins {
		fmt.Fprintf(r.out, "Check that trusted-proxies has %s on each other host; restart a node after a change.\n"+
			"Then run `sudo parterre setup` here again: it gives the shop all nodes' addresses.\n",
			peerHost(r.settings))
	}
	return nil
}
