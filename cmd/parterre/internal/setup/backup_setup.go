package setup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/lastcopy"
	"github.com/parterre/parterre/internal/osuser"
	"github.com/parterre/parterre/raftlog/archive"
)

// This file has `parterre setup --backup ADDRESS`, in three steps: checkBackup changes nothing, prepareBackup writes
// keys and settings before the node starts, and finishBackup starts the hourly copies. The node then writes its log to
// the archive at that address, encrypted with the archive's key. That key is derived from the recovery key, which the
// operator keeps. s.node has the node's present settings, and s.pending is the task that this setup is doing.

// A drop-in is a file that adds lines to a systemd unit. If the backup address is a mounted directory, these two make
// the services wait for the mount, and let the node write there. parterre-fence.service checks at each boot whether a
// restore has replaced this server.
const (
	backupDropIn = "/etc/systemd/system/" + server.NodeUnit + ".d/setup-backup.conf"
	fenceDropIn  = "/etc/systemd/system/parterre-fence.service.d/setup-backup.conf"
)

// appliedBackup is a file with a hash of the address, key and variables with which a setup last restarted the node. The
// settings file cannot show that, since a run may be killed between writing it and the restart.
const appliedBackup = "/run/parterre-applied-backup"

// backupInterval is how often the node uploads its new log entries (the setting archive-interval). A change of leader
// can double that pause, and the loss of all nodes then still costs at most ten seconds of sales.
const backupInterval = "4s"

// backupFlags are the flags of `parterre setup` that concern backups.
type backupFlags struct {
	// backup has three states: "" if the flag is not given, lastcopy.Declined ("none") to switch backups off, or an
	// address. isSet is true only for an address.
	backup, restore backupAddress // restore is "" or an address
	copyName        string
	clusterID       string
	recovery        server.Recovery
	hasNoBackup     bool
	// step is the part of --backup that `parterre-shop setup` asks for, between its own steps; "" = all of a setup.
	step string
}

func (b *backupFlags) define(f *pflag.FlagSet) {
	f.StringVar((*string)(&b.backup), "backup", "", server.BackupUsage)
	f.StringVar((*string)(&b.restore), "restore", "",
		"backup `address` from which this empty host replaces a lost server or cluster; with a token, only the shop")
	f.StringVar(&b.copyName, "copy", "",
		"with --restore: the copy of settings and shop, as server/n1/2027-03-01T194000Z.age (default: the newest)")
	f.StringVar(&b.clusterID, "cluster", "",
		"with --restore: the `id` of the cluster whose sales are restored (default: the cluster that the copy names)")
	b.recovery.Define(f, "with --restore: ")
	f.BoolVar(&b.hasNoBackup, "without-backup", false, "with --restore: go on although the shop's database is empty")

	f.StringVar(&b.step, "backup-step", "", "check, prepare or finish")
	_ = f.MarkHidden("backup-step") // the flag exists
}

// read checks the flags, and brings the addresses into the form of the setting archive.
func (b *backupFlags) read(f *pflag.FlagSet, hasToken bool) (err error) {
	for name, address := range map[string]*backupAddress{"backup": &b.backup, "restore": &b.restore} {
		if !f.Changed(name) {
			continue
		}
		if *address, err = parseBackupAddress(string(*address)); err != nil {
			return node.FlagError(name, "%w", err)
		}
	}

	switch {
	case b.restore == lastcopy.Declined:
		return node.FlagError("restore", "name the address that --backup had")
	case f.Changed("cluster") && (b.restore == "" || hasToken):
		return node.FlagError("cluster", "it needs --restore, and no token")
	case f.Changed("cluster") && !clusterIDText.MatchString(b.clusterID):
		return node.FlagError("cluster", "%q is no id of a cluster: `parterre backup list` shows the ids", b.clusterID)
	case b.restore == "" && (f.Changed("copy") || b.hasNoBackup || len(b.recovery.Flags()) > 0):
		return errors.New("--copy, --next-invoice, --give-up-events, --new-payment-account and --without-backup need --restore")
	case b.restore != "" && slices.ContainsFunc([]string{"backup", "partitions", "regions", "http-plain"}, f.Changed):
		return errors.New("--restore brings the former settings back: leave --backup, --partitions, --regions and " +
			"--http-plain out")
	case b.backup != "" && hasToken:
		return node.FlagError("backup", "a host that joins takes the cluster's address: leave the flag out")
	}
	return nil
}

func (s *settingUp) prompt() server.Prompt { return server.Prompt{In: s.in, Out: s.out} }

// runBackupStep does a part of --backup for `parterre-shop setup`, which holds the lock and has the credentials.
func (s *settingUp) runBackupStep(ctx context.Context) error {
	if err := s.readHost(); err != nil {
		return err
	}
	defer s.api.Close()

	switch s.step {
	case "check":
		return s.checkBackup(ctx)
	case "prepare":
		return s.prepareBackup(ctx)
	case "finish":
		if err := s.awaitNode(ctx); err != nil {
			return err
		}
		return s.finishBackup(ctx)
	}
	return node.FlagError("backup-step", "%q is no step", s.step)
}

// checkBackup returns an error if anything keeps this host from using the address of --backup.
func (s *settingUp) checkBackup(ctx context.Context) error {
	if err := server.CheckNoRestore(); err != nil {
		return err
	}
	if s.backup == "" {
		return nil
	}

	// The node prefers an environment variable to its file of settings, but the setup and the hourly copy read only the
	// file. So the settings that concern backups must not be variables.
	variables, err := server.ReadVariables(server.Environment)
	if err != nil {
		return err
	}
	for _, name := range []string{
		"archive", "archive-days", node.ArchiveKeySetting, node.EncryptionKeySetting, "data", "node",
	} {
		if variables[node.EnvName(name)] != "" {
			return fmt.Errorf("%s sets %s: move that to %s, as %s",
				server.Environment, node.EnvName(name), server.NodeSettings, name)
		}
	}

	// The node restarts with its new address, and the other voters must keep a majority meanwhile.
	members, _ := s.roster(ctx) // a node that does not answer loses nothing by a restart
	for _, m := range members.voters {
		if !m.Reachable {
			return fmt.Errorf("%s does not answer, so restarting this node could stop sales: start or replace %[1]s first", m.Node)
		}
	}

	if s.step == "" { // with a step, `parterre-shop setup` has found the credentials already
		if err := s.prompt().FindCredentials(ctx, string(s.backup)); err != nil {
			return err
		}
	}

	if err := s.backup.check(ctx, s.node); err != nil {
		return err
	}
	return s.checkEncryption(ctx)
}

// prepareBackup writes the files that the node's backups need before it starts.
func (s *settingUp) prepareBackup(ctx context.Context) error {
	isNewCluster := s.pending == taskFounding || s.pending == taskGrow // a single server grows into a cluster
	// A cluster gets its key before any host joins, so that all hosts have the same key when an address is set later.
	if s.backup.isSet() || isNewCluster {
		if err := ensureRecoveryKey(); err != nil {
			return err
		}
	}

	// With the key in place, a new cluster also encrypts an archive that is set by hand.
	if isNewCluster && !backupAddress(s.node["archive"]).isSet() && !s.backup.isSet() {
		noOtherChanges := server.Settings{}
		if err := s.useArchiveKey(noOtherChanges); err != nil {
			return err
		}
	}

	// A joining host has got its address with the cluster's settings, and not from --backup.
	if s.pending == taskJoin {
		if err := allowWriting(ctx, backupAddress(s.node["archive"])); err != nil {
			return err
		}
	}

	if s.backup == "" {
		return nil
	}
	if s.backup.isSet() {
		key, err := readPublicKey()
		if err != nil {
			return err
		}
		if _, err := s.backup.openAndMark(ctx, s.node, key); err != nil {
			return err
		}
	}
	return s.applyBackup(ctx)
}

// applyBackup gives the node the address of --backup. It restarts a running node, unless an earlier run has done all.
func (s *settingUp) applyBackup(ctx context.Context) error {
	former := backupAddress(s.node["archive"])
	isSame := former == s.backup // the same text; isSameAs also accepts another spelling of the same place

	encrypts, err := s.willEncrypt(ctx)
	if err != nil {
		return err
	}
	leavesAddress := former.isSet() && !former.isSameAs(s.backup)
	if encrypts && leavesAddress && !s.node.EncryptsArchive() {
		s.leftPlainArchive = former
	}

	if err := s.useArchive(ctx, s.backup, encrypts); err != nil {
		return err
	}

	key, _ := os.ReadFile(s.node[node.ArchiveKeySetting]) // the archive may have no such key
	variables, err := server.ReadVariables(server.Environment)
	if err != nil {
		return err
	}

	// The restart is skipped if the last one was made with the same values, and the archive works.
	values := fmt.Append(nil, s.backup, s.node["archive-interval"], variables, key)
	wanted := fmt.Sprintf("%x\n", sha256.Sum256(values))
	applied, _ := os.ReadFile(appliedBackup) // a missing file differs
	s.isBackupRepeated = isSame && string(applied) == wanted && s.isArchiveHealthy(ctx)
	if s.isBackupRepeated {
		return nil
	}

	// The hash is written only after the restart, so the next run repeats a restart that was interrupted.
	removeErr := os.RemoveAll(appliedBackup)
	restartErr := server.Systemctl(ctx, "try-restart", server.NodeUnit)
	if err := errors.Join(removeErr, restartErr); err != nil {
		return err
	}
	return server.Write(appliedBackup, wanted, osuser.User{}, 0o600)
}

// isArchiveHealthy reports whether the node runs, and has no trouble with its archive.
func (s *settingUp) isArchiveHealthy(ctx context.Context) bool {
	readiness, err := s.api.Ready(ctx)
	if err != nil {
		return false
	}

	for _, check := range readiness.Checks {
		if check.Check == "archive" && !check.OK {
			return false
		}
	}
	return true
}

// useArchive gives the node an archive, and the means to write to it.
func (s *settingUp) useArchive(ctx context.Context, address backupAddress, encrypts bool) error {
	if address.isSet() && address.directory() == "" { // only an address that is no directory has credentials
		if err := server.SaveCredentials(); err != nil {
			return err
		}
	}
	if err := allowWriting(ctx, address); err != nil {
		return err
	}

	if encrypts {
		return s.useArchiveKey(archiveSettings(s.node, address))
	}
	return s.set(archiveSettings(s.node, address))
}

// archiveSettings returns the changes that give a node an archive.
func archiveSettings(settings server.Settings, address backupAddress) server.Settings {
	changes := server.Settings{"archive": string(address)}
	if address.isSet() && settings["archive-interval"] == "" {
		changes["archive-interval"] = backupInterval
	}
	return changes
}

// allowWriting opens an address's directory to the node's service, if it names a directory.
func allowWriting(ctx context.Context, address backupAddress) error {
	if address.directory() == "" {
		return nil
	}

	const awaitShares = "[Unit]\nAfter=remote-fs.target\n"
	// The dash makes systemd ignore a missing directory, so the node still starts and sells. A % must be doubled.
	mayWrite := fmt.Sprintf("\n[Service]\nReadWritePaths=%q\n", "-"+strings.ReplaceAll(address.directory(), "%", "%%"))

	for file, text := range map[string]string{backupDropIn: awaitShares + mayWrite, fenceDropIn: awaitShares} {
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := server.Write(file, text, osuser.User{}, 0o644); err != nil {
			return err
		}
	}

	return server.Systemctl(ctx, "daemon-reload")
}

// finishBackup prints the recovery key, and begins or ends the hourly copies. The node runs.
func (s *settingUp) finishBackup(ctx context.Context) error {
	if s.backup == lastcopy.Declined {
		fmt.Fprintln(s.out, "No backup leaves this server, and nothing warns of that. The node writes no archive either.")
		err := errors.Join(server.Systemctl(ctx, "disable", "--now", server.SendUnit),
			os.RemoveAll(server.HourlyDatabase), os.RemoveAll(lastcopy.File))
		if err != nil {
			return err
		}
	}

	address := backupAddress(s.node["archive"])
	if address.isSet() && !s.node.EncryptsArchive() {
		fmt.Fprintf(s.out, "Warning: %s.\n", server.PlainArchiveWarning)
	}
	if err := printRecoveryKey(s.out); err != nil {
		return err
	}

	if !address.isSet() || !server.Exists(server.RecoveryRecipient) {
		return nil
	}
	if err := s.beginSending(ctx, address); err != nil {
		return err
	}

	// The rest is advice for an operator who has given --backup.
	if s.backup == "" {
		return nil
	}
	if !server.Exists(server.RecoveryKey) {
		fmt.Fprintln(s.out, "A restore needs the current recovery key: check that you have it. It is in "+server.RecoveryKey+
			" on the host that made it.")
	}
	if s.leftPlainArchive != "" {
		fmt.Fprintf(s.out, "The former archive at %s is not encrypted. Once all hosts use the new address: %s.\n",
			s.leftPlainArchive, retirePlainArchive)
	}

	members, err := s.roster(ctx)
	if err != nil {
		return err
	}
	if len(members.voters) > 1 && !s.isBackupRepeated {
		fmt.Fprintf(s.out, "On each host that lacks this change, one after the other, run: sudo parterre setup --backup '%s'\n",
			address)
	}
	return nil
}

// beginSending sends a copy now and every hour.
func (s *settingUp) beginSending(ctx context.Context, address backupAddress) error {
	if err := server.Start(ctx, server.SendUnit); err != nil {
		return err
	}

	members, err := s.roster(ctx)
	if err != nil {
		return err
	}
	if s.backup != "" && len(members.voters) == 1 { // else another node may lead, which has no address yet
		if err := s.awaitArchive(ctx, address); err != nil {
			return err
		}
	}

	sent, err := sendCopy(ctx, io.Discard, s.out)
	if err != nil {
		return fmt.Errorf("no copy was sent: %w", err)
	}
	checked, err := s.checkKeyIsCopied(ctx, sent)
	if err != nil {
		return fmt.Errorf("the copy %s would not open the archive: %w", sent.name, err)
	}

	fmt.Fprintf(s.out, "Backups go to %s. A copy of this server is there, and is renewed every hour.\n", address)
	fmt.Fprint(s.out, checked)
	return nil
}

// awaitArchive waits until this node's cluster could be restored from the address.
func (s *settingUp) awaitArchive(ctx context.Context, address backupAddress) error {
	own, err := cluster.ArchivedCluster(s.node.Data(), "") // "": the program's version is not needed here
	if err != nil {
		return err
	}
	place, err := address.open()
	if err != nil {
		return err
	}

	err = server.Await(ctx, func(ctx context.Context) error {
		if _, _, err := archive.Find(ctx, address.below(own.ID)); err != nil {
			return err
		}
		_, err := place.Ends(ctx, own) // it fails until every partition has something in the archive
		return err
	})
	if err != nil {
		return fmt.Errorf("the node has not archived its state yet (%w). Much data takes longer; "+
			"`journalctl -u parterre` shows failures", err)
	}
	return nil
}
