package install

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/internal/osuser"
)

// The files of a server.
const (
	NodeSettings = "/etc/parterre/parterre.yaml"
	ShopSettings = "/etc/parterre/shop.yaml"
	// AuthorityRoot is the copy of the file of --acme-ca.
	AuthorityRoot = "/etc/parterre/acme-ca.pem"
	// Unfinished exists from the first change of a setup until all services are started.
	Unfinished = "/etc/parterre/setup-is-unfinished"

	NodeData = "/var/lib/parterre"
	ShopData = "/var/lib/parterre-shop"
	Database = ShopData + "/shop.db"
	KeyFile  = ShopData + "/shop.keys"
	Backups  = "/var/lib/parterre-backup"
)

// NodeAddition is appended to the node's settings.
const NodeAddition = "\n# The shop on this machine passes on its customers' addresses.\ntrusted-proxies: 127.0.0.1\n"

// ShopFile returns the settings of a new shop. It names nothing that a page of the staff can set.
func ShopFile(address, endpoint, key string) string {
	return fmt.Sprintf(`# Settings of the shop: "parterre-shop serve --help" lists all. They win over the staff's pages.
# After a change: parterre-shop check --config %s, then systemctl restart parterre-shop.
url: %s
https: auto
endpoints: %s
database: %s
keys: %s
%s: %s
`, ShopSettings, address, endpoint, Database, KeyFile, cli.KeyVariable, key)
}

// Owner returns the user who owns a shop's files.
func Owner(database, keyFile string) osuser.User {
	if store.IsPostgres(database) { // it names no file
		return osuser.OwnerOf(keyFile)
	}
	return osuser.OwnerOf(database, keyFile)
}

// exists reports whether a file may exist: a file that cannot be looked at counts.
func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// write replaces a file as a whole, and durably.
func write(path, text string, owner osuser.User, mode fs.FileMode) error {
	file, err := os.OpenFile(path+".partial", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	_, err = file.WriteString(text)
	if err := errors.Join(err, file.Chown(owner.ID, owner.Group), file.Chmod(mode), file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
