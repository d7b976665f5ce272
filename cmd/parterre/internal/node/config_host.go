package node

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/internal/lastcopy"
)

// This file finds valid settings that no longer fit their host: a removal of the package has replaced them, or the host
// has another IP address.

// CheckNotLost returns an error if file has the package's own settings, although the host's node has had others. The
// node would start on loopback, without TLS and without its archive, and would look healthy.
func (c *Config) CheckNotLost(file string) error {
	if !isServiceFile(file) || exists(besideServiceConfig(server.UnfinishedSetup)) {
		return nil
	}
	if !hasPackagedSettings(file) || !c.isAsPackaged() {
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

// packagedSettings are those of deploy/systemd/parterre.yaml.
var packagedSettings = server.Settings{
	"node": "n1", "data": serviceData, "http": "127.0.0.1:8080", "peer": "127.0.0.1:7080", "admin": "127.0.0.1:9080",
}

// hasPackagedSettings reports whether a file has the package's settings, and no others.
func hasPackagedSettings(file string) bool {
	settings, err := server.ReadSettings(file)
	return err == nil && maps.Equal(settings, packagedSettings)
}

// isAsPackaged reports whether no variable or flag has given the node other addresses, data, keys or backups. Others,
// such as the log's level, outlive a removal without showing that the node is meant to run like this.
func (c *Config) isAsPackaged() bool {
	setByOperator := cmp.Or(c.Authority, c.PeerCert, c.Cluster, c.Join, c.Advertise, c.Archive, c.TrustedProxies,
		c.HTTPCert, c.EncryptionKeyFile)
	hasPackagedAddresses := c.HTTP == packagedSettings["http"] && c.Peer == packagedSettings["peer"]
	return setByOperator == "" && hasPackagedAddresses && c.Data == serviceData
}

// overridingLine matches the lines of the service's files that may set what isAsPackaged looks at.
var overridingLine = regexp.MustCompile(`(?m)^[^#\n]*\b(ExecStart|EnvironmentFile|PARTERRE_(AUTHORITY|PEER_CERT|` +
	`CLUSTER|JOIN|ADVERTISE|ARCHIVE|TRUSTED_PROXIES|HTTP_CERT|ENCRYPTION_KEY_FILE|HTTP|PEER|DATA))=`)

// ServiceHasOverrides reports whether systemd may give the service settings that its file lacks. Then only the service
// itself can tell whether its settings are lost.
func ServiceHasOverrides() bool {
	const ownUnit = "/etc/systemd/system/" + server.NodeUnit
	dropIns, _ := filepath.Glob(ownUnit + ".d/*.conf") // the pattern is valid
	for _, file := range append(dropIns, ownUnit, besideServiceConfig(server.Environment)) {
		text, _ := os.ReadFile(file) // a missing file sets nothing
		if overridingLine.Match(text) {
			return true
		}
	}
	return false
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
