package install

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// The units that a setup starts.
const (
	NodeUnit   = "parterre.service"
	ShopUnit   = "parterre-shop.service"
	BackupUnit = "parterre-backup.timer"
)

const byHand = `follow the manual's page "Run the shop by hand"`

// checkSystem returns an error unless root runs this on a server with systemd and the package.
func checkSystem() error {
	switch {
	case !exists("/run/systemd/system"):
		return errors.New("systemd does not run on this machine: use the compose file, or " + byHand)
	case os.Geteuid() != 0:
		return errors.New("only root can set the server up: run this with sudo")
	case !exists("/usr/lib/systemd/system/" + ShopUnit):
		return errors.New("the services are missing: install the .deb or .rpm of Parterre first")
	}
	return nil
}

// checkUnused returns all signs that the server below root has a node or a shop already, or is prepared for others.
func checkUnused(root string, n Node) error {
	wrong := []error{n.checkAlone()}
	hasData := false
	for _, dir := range []string{n.Data(), ShopData} {
		files, err := os.ReadDir(filepath.Join(root, dir))
		if slices.ContainsFunc(files, func(f fs.DirEntry) bool { return f.Name() != "lost+found" }) {
			hasData = true
			err = fmt.Errorf("%s has data already. To keep it, %s. If nothing was sold, stop its service, and move the "+
				"directory away", dir, byHand)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			wrong = append(wrong, err)
		}
	}
	if !hasData && exists(filepath.Join(root, Backups, "shop/latest")) {
		wrong = append(wrong, fmt.Errorf("%s has backups of a shop, which a new shop's backups would replace: "+
			"restore them, or move them away", Backups))
	}
	for _, unit := range []string{NodeUnit, ShopUnit, BackupUnit} {
		if own := "/etc/systemd/system/" + unit; exists(filepath.Join(root, own)) {
			wrong = append(wrong, fmt.Errorf("%s replaces the package's unit: remove it, or %s", own, byHand))
		}
	}
	for _, name := range []string{"http", "peer", "admin"} {
		if n[name] == "" || hasData { // that node may have the ports itself
			continue
		}
		if l, err := net.Listen("tcp", n[name]); err != nil {
			wrong = append(wrong, fmt.Errorf("the node cannot listen (%w): change %s in %s", err, name, NodeSettings))
		} else {
			_ = l.Close()
		}
	}
	return errors.Join(wrong...)
}

// startUnits starts units, now and at each boot.
func startUnits(ctx context.Context, units ...string) error {
	start := exec.CommandContext(ctx, "systemctl", append([]string{"enable", "--now"}, units...)...)
	if said, err := start.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(start.Args, " "), err, bytes.TrimSpace(said))
	}
	return nil
}
