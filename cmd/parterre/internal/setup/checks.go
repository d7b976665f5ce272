package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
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
// data, that no hand-made setting would override the setup's, and that address and ports are usable. The "authority" is
// the cluster's own certificate authority.

// setUpByHand is the advice for a host that a setup cannot handle.
const setUpByHand = `follow "Found a cluster by hand" on the manual's page "Install a cluster"`

// readHost reads the node's settings and user, and the task that an earlier run has left.
func (s *setupRun) readHost() (err error) {
	// The node's own parser comes first: it refuses a file with which the node could not start.
	service, err := readServiceSettings()
	if err != nil {
		return err
	}

	if s.settings, err = server.ReadSettings(server.NodeSettings); err != nil {
		return err
	}
	if s.user, err = osuser.Find(server.NodeUser); err != nil {
		return err
	}

	// A host without a node's data or authority may begin anew, and a restore brings settings with it.
	if s.restoreFrom == "" && (s.hasData() || server.Exists(server.Authority)) && !node.ServiceHasOverrides() {
		if err := service.CheckNotLost(server.NodeSettings); err != nil {
			return fmt.Errorf("%w\n%s", err, s.startOverAdvice())
		}
	}

	task, err := os.ReadFile(pendingTaskFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.pendingTask = setupTask(strings.TrimSpace(string(task)))

	s.api, err = s.settings.Connect()
	return err
}

// readServiceSettings reads the node's file as the node does.
func readServiceSettings() (*node.Config, error) {
	serve := &cobra.Command{}
	settings, _ := node.ServeFlags(serve)
	cli.ReadAsTyped(serve.Flags())
	return settings, withSettingsFile(node.ReadSettings(serve.Flags(), server.NodeSettings))
}

// withSettingsFile adds the name of the node's file to an error in its settings. It returns nil for nil.
func withSettingsFile(err error) error {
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
	defaults := node.DefaultConfig()
	c.Node = cmp.Or(c.Node, firstNode)
	c.Authority = ""
	c.Join = ""
	c.HTTPPlain = false
	if c.ArchiveKeyFile == server.ArchiveKey && !server.Exists(server.ArchiveKey) { // the setup writes it again
		c.ArchiveKeyFile = ""
	}
	if c.Data == defaults.Data {
		c.Data = server.NodeData
	}

	return withSettingsFile(c.AsService(server.NodeSettings, c.Validate))
}

func (s *setupRun) hasData() bool { return hasNodeData(s.settings.Data()) }

// hasNodeData reports whether a directory has a node's data, or remains of it. A waiting node leaves only its lock.
func hasNodeData(dir string) bool {
	return cluster.HasData(dir) || server.Exists(filepath.Join(dir, "partitions"))
}

func (s *setupRun) isFromSetup() bool { return areFromSetup(s.settings) }

// areFromSetup reports whether a run of `parterre setup` has written a node's settings.
func areFromSetup(settings server.Settings) bool {
	return settings["authority"] == server.Authority && settings["cluster"] == ""
}

// startOverAdvice returns the advice on how to free this host for another cluster. It changes nothing.
func (s *setupRun) startOverAdvice() string {
	recoveryKeys, _ := filepath.Glob("/etc/parterre/recovery.*") // the pattern is valid
	files := append([]string{s.settings.Data(), server.Authority, server.ArchiveKey}, recoveryKeys...)
	files = slices.DeleteFunc(files, func(file string) bool { return !server.Exists(file) })
	return "If that cluster is not needed, run `systemctl stop parterre`, and run this again after moving these away: " +
		strings.Join(files, " ")
}

// checkEmpty returns all signs that the host has a node, or is prepared for one by hand.
func (s *setupRun) checkEmpty() error {
	if s.hasData() {
		return fmt.Errorf("%s has the data of another cluster. %s", s.settings.Data(), s.startOverAdvice())
	}

	if name := s.settings["node"]; name != "" && name != firstNode && !s.isFromSetup() {
		return errors.Join(handMadeError("node"), s.checkNotHandMade())
	}

	data := s.settings.Data()
	dataErr := cmp.Or(checkServiceSees(data), checkServiceMayWrite(data)) // only the first of these errors is reported
	return errors.Join(dataErr, s.checkNotHandMade())
}

// handMadeError returns the error for a setting that the operator has set, and that a setup cannot keep.
func handMadeError(name string) error {
	if name == "http" {
		return fmt.Errorf("%s has its own value for http: remove that line, and give its address to --http-address",
			server.NodeSettings)
	}
	return fmt.Errorf("%s has its own value for %s: remove that line, or %s", server.NodeSettings, name, setUpByHand)
}

// checkNotHandMade returns an error for each setting that a setup would replace, or cannot work with.
func (s *setupRun) checkNotHandMade() error {
	errs := []error{
		server.CheckUnits("/", setUpByHand, server.NodeUnit),
		checkNoOverrides(overridingLine, server.NodeUnit, server.Environment),
	}
	for _, name := range restrictedSettings {
		if s.isHandMade(name) {
			errs = append(errs, handMadeError(name))
		}
	}

	if err := errors.Join(errs...); err != nil {
		return err
	}
	return checkOtherSettings()
}

// restrictedSettings must be absent from the node's file, except for the values that isHandMade allows.
var restrictedSettings = []string{
	"cluster", "advertise", "peer-cert", "peer-key", "peer-ca", "join", "authority", "http", "peer", "role", "auth",
	"http-cert",
}

// isHandMade reports whether one of the restrictedSettings has a value that a setup cannot keep.
func (s *setupRun) isHandMade(name string) bool {
	value := s.settings[name]
	if value == "" {
		return false
	}

	switch name {
	case "join", "authority":
		return !s.isFromSetup()
	case "http", "peer": // a setup moves a port on loopback to the host's address
		return !s.isFromSetup() && !strings.HasPrefix(value, "127.0.0.1:")
	case "role":
		return value != string(cluster.RoleVoter)
	case "auth": // with another value, the whole network could sell without a key
		return value != "on"
	case "http-cert":
		return s.httpPlain
	}
	return true
}

// checkNoConflict returns an error for each wanted setting to which the node's file already gives another value.
func (s *setupRun) checkNoConflict(wanted server.Settings) (err error) {
	for name, value := range wanted {
		if own := s.settings[name]; own != "" && own != value {
			err = errors.Join(err, fmt.Errorf("%s sets %s to %s, and this cluster has %s: remove that line",
				server.NodeSettings, name, own, value))
		}
	}
	return err
}

// checkPorts returns an error if another program has a port that the node will need.
func (s *setupRun) checkPorts(ctx context.Context) error {
	wanted := s.ownSettings(firstNode)
	wanted["admin"] = s.settings["admin"]

	// A running node occupies its own ports, so those are not checked.
	if server.Systemctl(ctx, "is-active", server.NodeUnit) == nil {
		for name, value := range s.settings {
			if wanted[name] == value { // the node has that port itself
				delete(wanted, name)
			}
		}
		if listensEverywhere(wanted["http"]) { // a trial at all addresses would meet the node itself
			delete(wanted, "http")
			return errors.Join(wanted.CheckPorts(), s.checkAPIPortIsFree())
		}
	}
	return wanted.CheckPorts()
}

// chooseAddress checks that the given address is this host's. If none is given, it takes the host's only address.
func (s *setupRun) chooseAddress() error {
	own, err := interfaceAddresses()
	if err != nil {
		return fmt.Errorf("reading this host's addresses: %w", err)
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
func (s *setupRun) checkSameFlags(ctx context.Context) error {
	var errs []error
	host, _, _ := net.SplitHostPort(cmp.Or(s.settings["advertise"], s.settings["peer"]))
	if s.address.IsValid() && s.address.String() != host {
		errs = append(errs, node.FlagError("address",
			`this node is at %s. To change that, follow the manual's page "Move a node"`, host))
	}

	for name, value := range s.flagSettings() {
		if s.settings[name] != value {
			errs = append(errs, fmt.Errorf("this node is set up without `%s: %s`: write that into %s on each host, and "+
				"restart one node after the other", name, value, server.NodeSettings))
		}
	}
	return errors.Join(append(errs, s.checkSamePartitions(ctx))...)
}

// checkSamePartitions returns an error if --partitions differs from the cluster's number.
func (s *setupRun) checkSamePartitions(ctx context.Context) error {
	if s.partitions == 0 || s.settings["partitions"] == fmt.Sprint(s.partitions) {
		return nil
	}
	// A node that has joined has no such setting, so its cluster must say the number.
	if status, err := s.api.Cluster(ctx); err == nil && len(status.Partitions) == s.partitions {
		return nil
	}
	return node.FlagError("partitions", "the number was fixed when this cluster was founded: leave the flag out")
}
