package node

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/httpapi"
)

// This file validates the settings of `parterre serve`. It collects all errors, so that the operator can correct them
// at once. markTemporary marks the errors that may go away by themselves, such as a file on a disk that is not mounted
// yet: with --sysexits they get another exit code.

// Validate returns everything that is wrong with the settings, by the flags' names.
func (c *Config) Validate() error {
	var errs []error
	checks := []func() []error{ // their results may include nil
		c.checkNameAndRole, c.checkDirectories, c.checkKeyFiles, c.checkChoices, c.checkAddresses, c.checkNumbers,
		c.checkTimes, c.checkStructured,
	}
	for _, check := range checks {
		errs = append(errs, check()...)
	}
	errs = slices.DeleteFunc(errs, func(err error) bool { return err == nil })

	// Some errors come from maps, whose order is random.
	slices.SortFunc(errs, func(a, b error) int { return cmp.Compare(a.Error(), b.Error()) })
	return errors.Join(errs...)
}

// FlagError returns an error about a flag.
func FlagError(flag, format string, args ...any) error {
	return fmt.Errorf("--%s: %w", flag, fmt.Errorf(format, args...))
}

func (c *Config) checkNameAndRole() (errs []error) {
	if c.Node == "" {
		errs = append(errs, FlagError("node", "missing: give this node's name here, or in the file of --config"))
	} else if !cluster.ValidName(c.Node) {
		errs = append(errs, FlagError("node", "%q is not a valid name: use 1 to %d characters of A-Z a-z 0-9 . _ -",
			c.Node, cluster.MaxNodeNameBytes))
	}

	if c.Role != "voter" && c.Role != "gateway" {
		errs = append(errs, FlagError("role", "%q is neither voter nor gateway", c.Role))
	}
	if c.Role == "gateway" && c.Join == "" {
		if isMember := !c.joinsItself && cluster.HasData(c.Data); !isMember {
			errs = append(errs, FlagError("role", "a gateway joins a running cluster: name its members with --join"))
		}
	}
	return errs
}

// checkDirectories checks that the node can write its data, its traces and its access log.
func (c *Config) checkDirectories() (errs []error) {
	if err := c.checkWritable(c.Data); err != nil {
		errs = append(errs, FlagError("data", "%w", err))
	}
	if c.Record != "" {
		if err := c.checkWritable(c.Record); err != nil {
			errs = append(errs, FlagError("record", "%w", err))
		}
	}
	if c.AccessLog != "" && c.AccessLog != "-" { // "-" is standard output
		if err := c.checkWritable(filepath.Dir(c.AccessLog)); err != nil {
			errs = append(errs, FlagError("access-log", "%w", err))
		}
	}
	return errs
}

// checkKeyFiles checks the keys for encryption, and a gateway's API key.
func (c *Config) checkKeyFiles() (errs []error) {
	if _, err := LoadEncryptionKeys(c.EncryptionKeyFile); err != nil {
		errs = append(errs, markTemporary(err))
	}
	errs = append(errs, c.checkArchiveKeyFile())

	if key, err := ReadKey(c.KeyFile); err != nil {
		errs = append(errs, markTemporary(err))
	} else if c.joinsItself && key == "" {
		errs = append(errs, FlagError("key-file",
			"missing: a gateway without --node joins by itself, with a key of the role gateway"))
	}
	return errs
}

// checkChoices checks the settings that are one of a few words.
func (c *Config) checkChoices() (errs []error) {
	if !slices.Contains([]string{"", "wal", "bolt"}, c.LogStore) {
		errs = append(errs, FlagError("log-store", "%q is neither wal nor bolt", c.LogStore))
	}
	if !slices.Contains([]access.Mode{"", access.Off, access.Warn, access.On}, access.Mode(c.Auth)) {
		errs = append(errs, FlagError("auth", "%q is neither off, warn nor on", c.Auth))
	}
	if err := peerport.NameCheck(c.PeerNames).Check(); err != nil {
		errs = append(errs, FlagError("peer-names", "%w", err))
	}

	// The logger is made only to check --log-format and --log-level.
	_, err := newLogger(io.Discard, c.LogFormat, c.LogLevel, new(slog.LevelVar))
	return append(errs, err)
}

// checkAddresses checks the addresses that the node listens on or advertises. Several ports may have the number 0, for
// which the system picks a free port.
func (c *Config) checkAddresses() (errs []error) {
	taken := map[string]string{}
	for _, port := range []struct{ flag, addr string }{{"http", c.HTTP}, {"peer", c.Peer}, {"admin", c.Admin}} {
		if port.flag == "admin" && port.addr == "" { // only this port is optional
			continue
		}
		if err := checkAddress(port.addr); err != nil {
			errs = append(errs, FlagError(port.flag, "want host:port: %w", err))
		} else if other := taken[port.addr]; other != "" && !strings.HasSuffix(port.addr, ":0") {
			errs = append(errs, FlagError(port.flag, "%s is the address of --%s", port.addr, other))
		}
		taken[port.addr] = port.flag
	}

	if c.AdvertiseHTTP != "" {
		if err := CheckRemote(c.AdvertiseHTTP); err != nil {
			errs = append(errs, FlagError("advertise-http", "want host:port: %w", err))
		}
	}
	if c.Advertise != "" {
		if err := CheckRemote(c.Advertise); err != nil {
			errs = append(errs, FlagError("advertise", "want host:port: %w", err))
		}
	}
	return errs
}

func (c *Config) checkNumbers() (errs []error) {
	positive := map[string]int64{
		"queue-commands":      int64(c.QueueCommands),
		"event-commands":      int64(c.EventCommands),
		"concurrent-requests": int64(c.ConcurrentRequests),
		"streams":             int64(c.Streams),
		"stream-operations":   int64(c.StreamOperations),
		"snapshot-bytes":      c.SnapshotBytes,
		"snapshot-send-bytes": c.SnapshotSendBytes,
		"record-file-bytes":   c.RecordFileBytes,
		"bodies-per-client":   c.BodiesPerClient,
	}
	for flag, n := range positive {
		if n < 1 {
			errs = append(errs, FlagError(flag, "%d, but must be at least 1", n))
		}
	}

	if c.Partitions > cluster.MaxPartitions {
		errs = append(errs, FlagError("partitions", "%d, but must be at most %d", c.Partitions, cluster.MaxPartitions))
	}

	notNegative := map[string]int64{
		"connections":             int64(c.Connections),
		"connections-per-address": int64(c.ConnsPerAddress),
		"unpaid-per-buyer":        int64(c.UnpaidPerBuyer),
		"unpaid-per-address":      int64(c.UnpaidPerAddress),
		"changes-bytes":           c.ChangesBytes,
		"partitions":              int64(c.Partitions),
		"archive-days":            int64(c.ArchiveDays),
	}
	for flag, n := range notNegative {
		if n < 0 {
			errs = append(errs, FlagError(flag, "%d, but must not be below 0", n))
		}
	}
	return errs
}

func (c *Config) checkTimes() (errs []error) {
	durations := map[string]struct{ value, minimum time.Duration }{
		"raft-heartbeat":   {c.RaftHeartbeat, minRaftTime},
		"raft-election":    {c.RaftElection, minRaftTime},
		"raft-lease":       {c.RaftLease, minRaftTime},
		"raft-commit":      {c.RaftCommit, time.Millisecond},
		"request-timeout":  {c.RequestTimeout, time.Millisecond},
		"record-file-age":  {c.RecordFileAge, time.Millisecond},
		"changes-age":      {c.ChangesAge, time.Second},
		"archive-interval": {c.ArchiveInterval, minArchiveInterval},
		"drain-timeout":    {c.DrainTimeout, time.Millisecond},
		"drain-delay":      {c.DrainDelay, 0},
	}
	for flag, d := range durations {
		if d.value < d.minimum {
			errs = append(errs, FlagError(flag, "%s, but must be at least %s", d.value, d.minimum))
		}
	}

	if c.RaftLease > c.RaftHeartbeat {
		errs = append(errs, FlagError("raft-lease",
			"must not exceed --raft-heartbeat: a leader must step down before others may elect"))
	}
	if c.RaftElection < c.RaftHeartbeat {
		errs = append(errs, FlagError("raft-election", "must not be below --raft-heartbeat"))
	}
	return errs
}

// checkStructured parses the settings that have parts, and the files of certificates.
func (c *Config) checkStructured() []error {
	_, certificatesErr := c.loadCertificates()
	_, joinErr := c.joinAddresses()
	_, urlsErr := c.publicURLs()
	_, membersErr := c.foundingMembers()
	_, signInErr := c.SignIn.settings()
	_, archiveErr := c.archiveOptions(nil) // no keys are needed to check the address
	limitsErr := c.setClientLimits(&httpapi.Options{})
	errs := []error{archiveErr, certificatesErr, joinErr, urlsErr, membersErr, signInErr, limitsErr, c.checkHTTPNames()}

	if c.Join != "" && c.Cluster != "" {
		errs = append(errs, FlagError("join", "cannot be combined with --cluster: a node founds a cluster or joins one"))
	}
	for _, host := range c.adminHosts() {
		if strings.ContainsAny(host, ":/ ") {
			errs = append(errs, FlagError("admin-hosts", "%q is not a host name without a port", host))
		}
	}
	return errs
}

// minArchiveInterval is a lower bound because each interval creates an object in the archive.
const minArchiveInterval = 100 * time.Millisecond

// minRaftTime is the shortest heartbeat, election or lease timeout that Raft accepts.
const minRaftTime = 5 * time.Millisecond

// checkAddress requires a host:port whose port is a number or a known service.
func checkAddress(addr string) error {
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	if port == "" {
		return errors.New("the port is missing")
	}
	_, err = net.LookupPort("tcp", port)
	return err
}

// CheckRemote requires an address that another machine can dial.
func CheckRemote(addr string) error {
	if err := checkAddress(addr); err != nil {
		return err
	}

	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	isAnyHost := host == "" || net.ParseIP(host).IsUnspecified()
	if isAnyHost || port == "0" {
		return fmt.Errorf("%q is not an address that another node can dial", addr)
	}
	return nil
}

// checkWritableDir returns an error if a directory cannot be written or created. It creates and removes a test
// directory in it, or in its nearest existing parent, because permission bits do not reveal read-only or special file
// systems.
func checkWritableDir(path string) error {
	if path == "" {
		return errors.New("missing: a directory must be named")
	}

	absolute, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	existing, err := nearestExisting(absolute)
	if err != nil {
		return markTemporary(err)
	}

	probe, err := os.MkdirTemp(existing, ".parterre-check-")
	if err != nil {
		return markTemporary(fmt.Errorf("%s cannot be written: %w", existing, err))
	}
	return os.Remove(probe)
}

// nearestExisting returns an absolute path if it exists, or else its nearest parent that exists.
func nearestExisting(path string) (string, error) {
	for {
		_, err := os.Stat(path)
		isRoot := path == filepath.Dir(path)
		if !errors.Is(err, fs.ErrNotExist) || isRoot {
			return path, err
		}
		path = filepath.Dir(path)
	}
}
