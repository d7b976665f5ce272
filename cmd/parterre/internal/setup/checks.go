package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/osuser"
)

// This file has the checks that `parterre setup` makes before it changes anything: that the host has no other cluster's
// data, that no hand-made setting or systemd drop-in would override the setup's, and that address and ports are usable.
// s.node maps the names in the node's settings file to their values. The "authority" is the cluster's own certificate
// authority. A drop-in is a file with which an operator changes a systemd unit.

// setUpByHand is the advice for a host that a setup cannot handle.
const setUpByHand = `follow "Found a cluster by hand" on the manual's page "Install a cluster"`

// readHost reads the node's settings and user, and the task that an earlier run has left.
func (s *settingUp) readHost() (err error) {
	// The node's own parser comes first: it refuses a file with which the node could not start.
	if _, err := readServiceSettings(); err != nil {
		return err
	}

	if s.node, err = server.ReadSettings(server.NodeSettings); err != nil {
		return err
	}
	if s.user, err = osuser.Find(server.NodeUser); err != nil {
		return err
	}

	task, err := os.ReadFile(pendingSetup)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.pending = setupTask(strings.TrimSpace(string(task)))

	s.api, err = s.node.Connect()
	return err
}

// readServiceSettings reads the node's file as the node does.
func readServiceSettings() (*node.Config, error) {
	serve := &cobra.Command{}
	settings, _ := node.ServeFlags(serve)
	cli.ReadAsTyped(serve.Flags())
	return settings, wrongInFile(node.ReadSettings(serve.Flags(), server.NodeSettings))
}

// wrongInFile adds the name of the node's file to an error in its settings. It returns nil for nil.
func wrongInFile(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the node could not start with %s. Correct this:\n%w", server.NodeSettings, err)
}

// checkOtherSettings returns an error if the node could not start with the settings that a setup leaves as they are.
func checkOtherSettings() error {
	c, err := readServiceSettings()
	if err != nil {
		return err
	}

	// The setup writes these settings itself, so their present values must not fail the check.
	usual := node.DefaultConfig()
	c.Node = cmp.Or(c.Node, firstNode)
	c.Authority = ""
	c.Join = ""
	c.HTTPPlain = false
	if c.ArchiveKeyFile == server.ArchiveKey && !server.Exists(server.ArchiveKey) { // the setup writes it again
		c.ArchiveKeyFile = ""
	}
	if c.Data == usual.Data {
		c.Data = server.NodeData
	}

	return wrongInFile(c.AsService(server.NodeSettings, c.Validate))
}

// hasData reports whether the data directory has a node's data, or remains of it. A waiting node leaves only its lock.
func (s *settingUp) hasData() bool {
	return cluster.HasData(s.node.Data()) || server.Exists(filepath.Join(s.node.Data(), "partitions"))
}

// isFromSetup reports whether an earlier run has written the node's settings.
func (s *settingUp) isFromSetup() bool {
	return s.node["authority"] == server.Authority && s.node["cluster"] == ""
}

// startOver returns the advice on how to free this host for another cluster. It changes nothing.
func (s *settingUp) startOver() string {
	recoveryKeys, _ := filepath.Glob("/etc/parterre/recovery.*") // the pattern is valid
	files := append([]string{s.node.Data(), server.Authority, server.ArchiveKey}, recoveryKeys...)
	files = slices.DeleteFunc(files, func(file string) bool { return !server.Exists(file) })
	return "If that cluster is not needed, run `systemctl stop parterre`, and run this again after moving these away: " +
		strings.Join(files, " ")
}

// checkEmpty returns all signs that the host has a node, or is prepared for one by hand.
func (s *settingUp) checkEmpty() error {
	if s.hasData() {
		return fmt.Errorf("%s has the data of another cluster. %s", s.node.Data(), s.startOver())
	}

	if name := s.node["node"]; name != "" && name != firstNode && !s.isFromSetup() {
		return errors.Join(handMadeError("node"), s.checkNotHandMade())
	}

	data := s.node.Data()
	dataErr := cmp.Or(checkServiceSees(data), checkServiceMayWrite(data)) // only the first of these errors is reported
	return errors.Join(dataErr, s.checkNotHandMade())
}

// These patterns find the paths to which a drop-in lets the service write. unitWord matches one path of such a line,
// with or without quotes.
var (
	writablePathsLine = regexp.MustCompile(`(?m)^\s*ReadWritePaths *=(.*)`)
	unitWord          = regexp.MustCompile(`"[^"]*"|\S+`)
)

// isWithin reports whether path is dir itself, or lies below it.
func isWithin(path, dir string) bool {
	return strings.HasPrefix(filepath.Clean(path)+"/", filepath.Clean(dir)+"/")
}

// checkServiceSees returns an error if the unit's ProtectHome or PrivateTmp hides the data directory.
func checkServiceSees(data string) error {
	for _, hidden := range []string{"/home", "/root", "/run/user", "/tmp", "/var/tmp"} {
		if isWithin(data, hidden) {
			return fmt.Errorf("systemd hides %s from the service: set data to another directory, such as /srv/parterre", data)
		}
	}
	return nil
}

// checkServiceMayWrite returns an error if systemd would keep the node from writing its data directory.
func checkServiceMayWrite(data string) error {
	if isWithin(data, server.NodeData) {
		return nil
	}

	for _, file := range dropInsOf(server.NodeUnit) {
		text, _ := os.ReadFile(file) // an unreadable file allows nothing
		for _, line := range writablePathsLine.FindAllStringSubmatch(string(text), -1) {
			for _, word := range unitWord.FindAllString(line[1], -1) {
				dir := strings.TrimLeft(strings.Trim(word, `"`), "-+") // systemd allows these prefixes
				if isWithin(data, dir) && server.Exists(dir) {
					return nil
				}
			}
		}
	}

	return fmt.Errorf("the service may not write to its data directory %s: create that directory for the user %s, and add "+
		"`ReadWritePaths=%[1]s` below [Service] with `systemctl edit parterre`", data, server.NodeUser)
}

// dropInsOf returns the files with which an operator has changed a unit.
func dropInsOf(unit string) []string {
	files, _ := filepath.Glob("/etc/systemd/system/" + unit + ".d/*.conf") // the pattern is valid
	return files
}

// handMadeError returns the error for a setting that the operator has set, and that a setup cannot keep.
func handMadeError(name string) error {
	return fmt.Errorf("%s has its own value for %s: remove that line, or %s", server.NodeSettings, name, setUpByHand)
}

// checkNotHandMade returns an error for each setting that a setup would replace, or cannot work with.
func (s *settingUp) checkNotHandMade() error {
	errs := []error{
		server.CheckUnits("/", setUpByHand, server.NodeUnit),
		checkNoOverrides(overridingLine, server.NodeUnit, server.Environment),
	}

	// names collects the settings that must be absent from the file. A setting with a wrong value is added to them, and
	// so is reported unless it is empty.
	names := []string{"cluster", "advertise", "peer-cert", "peer-key", "peer-ca"}
	if !s.isFromSetup() {
		names = append(names, "join", "authority")
		for _, name := range []string{"http", "peer"} {
			if !strings.HasPrefix(s.node[name], "127.0.0.1:") { // a setup moves a port on loopback to the host's address
				names = append(names, name)
			}
		}
	}
	if s.node["role"] != string(cluster.RoleVoter) {
		names = append(names, "role")
	}
	if s.node["auth"] != "on" { // the whole network could sell without a key
		names = append(names, "auth")
	}
	if s.httpPlain {
		names = append(names, "http-cert")
	}

	for _, name := range names {
		if s.node[name] != "" {
			errs = append(errs, handMadeError(name))
		}
	}

	if err := errors.Join(errs...); err != nil {
		return err
	}
	return checkOtherSettings()
}

// overridingLine matches the lines of the service's environment and drop-ins that would win over a setup's settings.
var overridingLine = regexp.MustCompile(
	`(?m)^[^#\n]*\b(ExecStart|PARTERRE_(?:NODE|DATA|ARCHIVE|HTTP|HTTP_PLAIN|PEER|` +
		`PEER_CERT|ADVERTISE|CLUSTER|JOIN|ROLE|AUTH|AUTHORITY))=`)

// checkNoOverrides returns an error for each file that has a match of the pattern line. It reads the unit's drop-ins
// and the given files. The pattern's first group is the name of the setting, for the message.
func checkNoOverrides(line *regexp.Regexp, unit string, files ...string) (err error) {
	for _, file := range append(dropInsOf(unit), files...) {
		text, _ := os.ReadFile(file) // a missing file sets nothing
		if found := line.FindSubmatch(text); found != nil {
			err = errors.Join(err, fmt.Errorf("%s sets %s: take that out, or %s", file, found[1], setUpByHand))
		}
	}
	return err
}

// checkKeeps returns an error for each wanted setting to which the node's file already gives another value.
func (s *settingUp) checkKeeps(wanted server.Settings) (err error) {
	for name, value := range wanted {
		if own := s.node[name]; own != "" && own != value {
			err = errors.Join(err, fmt.Errorf("%s sets %s to %s, and this cluster has %s: remove that line",
				server.NodeSettings, name, own, value))
		}
	}
	return err
}

// checkPorts returns an error if another program has a port that the node will need.
func (s *settingUp) checkPorts(ctx context.Context) error {
	wanted := s.ownSettings(firstNode)
	wanted["admin"] = s.node["admin"]

	// A running node occupies its own ports, so those are not checked.
	if server.Systemctl(ctx, "is-active", server.NodeUnit) == nil {
		for name, value := range s.node {
			if wanted[name] == value { // the node has that port itself
				delete(wanted, name)
			}
		}
	}
	return wanted.CheckPorts()
}

// chooseAddress checks that the given address is this host's. If none is given, it takes the host's only address.
func (s *settingUp) chooseAddress() error {
	all, err := net.InterfaceAddrs()
	if err != nil {
		return fmt.Errorf("reading this host's addresses: %w", err)
	}
	var own []netip.Addr
	for _, a := range all {
		if network, err := netip.ParsePrefix(a.String()); err == nil && network.Addr().IsGlobalUnicast() {
			own = append(own, network.Addr())
		}
	}

	switch {
	case len(own) == 0:
		return errors.New("this host has no address that other hosts can reach: connect it to the nodes' network")
	case slices.Contains(own, s.address):
		return nil
	case s.address.IsValid():
		return fmt.Errorf("%s is no address of this host: give --address one of %v", s.address, own)
	case len(own) > 1:
		return fmt.Errorf("this host has the addresses %v: give --address the one at which the other nodes reach it", own)
	}

	s.address = own[0]
	return nil
}

// checkSameFlags returns an error if the command line asks for other settings than the host's node has.
func (s *settingUp) checkSameFlags(ctx context.Context) error {
	var errs []error
	host, _, _ := net.SplitHostPort(cmp.Or(s.node["advertise"], s.node["peer"]))
	if s.address.IsValid() && s.address.String() != host {
		errs = append(errs, node.FlagError("address",
			`this node is at %s. To change that, follow the manual's page "Move a node"`, host))
	}

	for name, value := range s.flagSettings() {
		if s.node[name] != value {
			errs = append(errs, fmt.Errorf("this node is set up without `%s: %s`: write that into %s on each host, and "+
				"restart one node after the other", name, value, server.NodeSettings))
		}
	}
	return errors.Join(append(errs, s.checkSamePartitions(ctx))...)
}

// checkSamePartitions returns an error if --partitions differs from the cluster's number.
func (s *settingUp) checkSamePartitions(ctx context.Context) error {
	if s.partitions == 0 || s.node["partitions"] == fmt.Sprint(s.partitions) {
		return nil
	}
	// A node that has joined has no such setting, so its cluster must say the number.
	if seen, err := s.api.Cluster(ctx); err == nil && len(seen.Partitions) == s.partitions {
		return nil
	}
	return node.FlagError("partitions", "the number was fixed when this cluster was founded: leave the flag out")
}
