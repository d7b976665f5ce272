package node

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/internal/lastcopy"
)

// This file finds valid settings that no longer fit their host: a removal of the package has replaced them, or the host
// has another IP address.

// CheckNotLost returns an error if file has the package's own settings, although the host's node has had others. The
// node would start on loopback, without TLS and without its archive, and would look healthy.
func (c *Config) CheckNotLost(file string) error {
	if !isServiceFile(file) || !c.isAsPackaged() || exists(besideServiceConfig(server.UnfinishedSetup)) {
		return nil
	}
	sign := c.signOfOtherSettings()
	if sign == "" {
		return nil
	}

	remedy := `Take that file from the hourly copy, or write it anew: see the manual's page "Remove Parterre"`
	if saved := savedSettings(); saved != "" {
		remedy = fmt.Sprintf("Put them back: mv %s %s", saved, file)
	}
	return fmt.Errorf("this host's settings are lost, as after a removal of the package: %s is for a single node on "+
		"loopback, without TLS and backups, but %s. %s. If you want such a node, add the line `archive: none`",
		file, sign, remedy)
}

// isAsPackaged reports whether the node is on loopback, and lacks all that a setup or a cluster's operator would set.
func (c *Config) isAsPackaged() bool {
	setByOperator := cmp.Or(c.Authority, c.PeerCert, c.Cluster, c.Join, c.Advertise, c.Archive, c.TrustedProxies)
	return setByOperator == "" && endpointOf(c.Peer).isLoopback()
}

// signOfOtherSettings returns what shows that this host's node has had other settings than the package's, or "".
func (c *Config) signOfOtherSettings() string {
	if saved := savedSettings(); saved != "" {
		return saved + " has its former settings"
	}
	if file := besideServiceConfig(server.Authority); exists(file) {
		return file + " is the authority of a cluster"
	}

	for _, m := range cluster.KnownMembers(c.Data) {
		if at := endpointOf(m.Peer); !at.isLoopback() && !at.isAny() {
			return fmt.Sprintf("%s has the data of a cluster with %s at %s", c.Data, m.Node, m.Peer)
		}
	}
	if exists(lastcopy.File) {
		return "this host has sent copies to a backup address"
	}
	return ""
}

// savedSettings returns the file in which the package's script or rpm has kept the settings at a removal, or "".
func savedSettings() string {
	for _, suffix := range []string{".saved", ".rpmsave"} {
		if exists(ServiceConfig + suffix) {
			return ServiceConfig + suffix
		}
	}
	return ""
}

// besideServiceConfig returns the path of one of the service's files. Tests move their directory with ServiceConfig.
func besideServiceConfig(file string) string {
	return filepath.Join(filepath.Dir(ServiceConfig), filepath.Base(file))
}

// exists reports whether a file is known to exist. A file that the node may not look at must not keep it from starting.
func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// checkOwnAddresses returns an error if this host lacks an address at which the node is to listen. It leaves settings
// alone that may be meant for another host: those that are not the service's, and whose node has no data here.
func (c *Config) checkOwnAddresses(file string) error {
	if !isServiceFile(file) && !cluster.HasData(c.Data) {
		return nil
	}
	return server.Settings{"http": c.HTTP, "peer": c.Peer, "admin": c.Admin}.CheckAddresses()
}
