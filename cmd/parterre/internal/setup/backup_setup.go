package setup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/lastcopy"
	"github.com/parterre/parterre/internal/osuser"
)

// This file has the first two steps of `parterre setup --backup ADDRESS`: checkBackup changes nothing, and
// prepareBackup writes keys and settings before the node starts. The node then writes its log to the archive at that
// address, encrypted with the archive's key. That key is derived from the recovery key, which the operator keeps. The
// last step, finishBackup, is in backup_finish.go.

// A drop-in is a file that adds lines to a systemd unit. If the backup address is a mounted directory, these two make
// the services wait for the mount, and let the node write there. parterre-fence.service checks at each boot whether a
// restore has replaced this server.
const (
	backupDropIn = "/etc/systemd/system/" + server.NodeUnit + ".d/setup-backup.conf"
	fenceDropIn  = "/etc/systemd/system/parterre-fence.service.d/setup-backup.conf"
)

// appliedBackupFile has a hash of the address, key and variables with which a setup last restarted the node. The
// settings file cannot show that, since a run may be killed between writing it and the restart.
const appliedBackupFile = "/run/parterre-applied-backup"

// backupInterval is how often the node uploads its new log entries (the setting archive-interval). A change of leader
// can double that pause, and the loss of all nodes then still costs at most ten seconds of sales.
const backupInterval = "4s"

// runBackupStep does a part of --backup for `parterre-shop setup`, which holds the lock and has the credentials.
func (s *setupRun) runBackupStep(ctx context.Context) error {
	if err := s.readHost(); err != nil {
		return err
	}
	defer s.api.Close()

	switch s.backupStep {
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
	return node.FlagError("backup-step", "%q is no step", s.backupStep)
}

// checkBackup returns an error if anything keeps this host from using the address of --backup.
func (s *setupRun) checkBackup(ctx context.Context) error {
	if err := server.CheckNoRestore(); err != nil {
		return err
	}
	if !s.hasBackupFlag() {
		return nil
	}

	if err := checkNoBackupVariables(); err != nil {
		return err
	}
	if s.backupTo.isSet() {
		if err := s.checkGatewayHasName(); err != nil {
			return err
		}
	}
	if err := s.checkMayRestartNode(ctx); err != nil {
		return err
	}
	if err := s.confirmArchiveEnds(ctx, server.IsTerminal); err != nil {
		return err
	}

	if s.backupStep == "" { // with a step, `parterre-shop setup` has found the credentials already
		if err := s.prompt().FindCredentials(ctx, string(s.backupTo)); err != nil {
			return err
		}
	}
	if err := s.backupTo.check(ctx, s.settings); err != nil {
		return err
	}
	return s.checkEncryption(ctx)
}

// confirmArchiveEnds warns if --backup none would end an archive, which an operator may not expect who only wants to end
// the shop's warning about copies. Only a terminal is asked, since scripts for release 1.0.0 have no answer.
func (s *setupRun) confirmArchiveEnds(ctx context.Context, isTerminal func() bool) error {
	if s.backupTo != lastcopy.Declined || !s.archiveAddress().isSet() {
		return nil
	}

	fmt.Fprintf(s.out, "Warning: --backup none ends this host's hourly copies, and also its node's archive at %s.\n"+
		"A restore from there will lack later sales, and cannot stop this server from selling the same seats.\n",
		s.archiveAddress())
	if isTerminal() && !isYes(s.prompt().Ask(ctx, "End the archive? (yes/no) ")) {
		return errors.New("the answer was not yes")
	}
	return nil
}

// checkNoBackupVariables returns an error if the service's environment has a setting that concerns backups. The node
// would prefer the variable to its file of settings, but the setup and the hourly copy read only the file.
func checkNoBackupVariables() error {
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
	return nil
}

// checkMayRestartNode returns an error if a voter is down, since the others must keep a majority during the restart.
func (s *setupRun) checkMayRestartNode(ctx context.Context) error {
	members, err := s.readMembership(ctx)
	if errors.Is(err, errNotCaughtUp) { // it may be part of the majority already
		return err
	}
	if err != nil {
		return nil // a node that does not answer loses nothing by a restart
	}
	return s.checkRestartKeepsMajority(members)
}

func (s *setupRun) checkRestartKeepsMajority(members membership) error {
	isThisNode := func(m client.Member) bool { return m.Node == s.nodeName() }
	isLearner := slices.ContainsFunc(slices.Concat(members.caughtUp, members.behind), isThisNode)
	if isLearner || s.isGateway() { // no majority counts on them
		return nil
	}

	for _, m := range members.voters {
		if !m.Reachable {
			return fmt.Errorf("%s does not answer, so restarting this node could stop sales: start or replace %[1]s first", m.Node)
		}
	}
	return nil
}

// prepareBackup writes the files that the node's backups need before it starts.
func (s *setupRun) prepareBackup(ctx context.Context) error {
	if err := s.prepareKeys(); err != nil {
		return err
	}

	// A joining host has got its address with the cluster's settings, and not from --backup.
	isJoining := s.pendingTask == taskJoin
	// The drop-in of release 1.0.0 names the share, and would keep a recovered node from starting while that hangs.
	mayAwaitShare := s.unfenced != nil && server.Exists(backupDropIn)
	if isJoining || mayAwaitShare {
		if err := allowWriting(ctx, s.archiveAddress()); err != nil {
			return err
		}
	}

	if !s.hasBackupFlag() {
		return nil
	}
	if err := s.markBackupAddress(ctx); err != nil {
		return err
	}
	return s.applyBackup(ctx)
}

// prepareKeys creates the recovery key for a backup address or for a new cluster. A cluster gets its key before any
// host joins, so that all hosts have the same key when an address is set later.
func (s *setupRun) prepareKeys() error {
	isNewCluster := s.pendingTask == taskFounding || s.pendingTask == taskGrow
	if !isNewCluster && !s.backupTo.isSet() {
		return nil
	}
	if err := ensureRecoveryKey(); err != nil {
		return err
	}
	if s.backupTo.isSet() || s.archiveAddress().isSet() {
		return nil
	}

	// A new cluster without an address gets the archive's key now, so that it also encrypts an archive that is set by
	// hand.
	noOtherChanges := server.Settings{}
	return s.useArchiveKey(noOtherChanges)
}

// markBackupAddress marks the address of --backup as this installation's.
func (s *setupRun) markBackupAddress(ctx context.Context) error {
	if !s.backupTo.isSet() {
		return nil
	}
	publicKey, err := readPublicKey()
	if err != nil {
		return err
	}
	_, err = s.backupTo.openAndMark(ctx, s.settings, publicKey)
	return err
}

// applyBackup gives the node the address of --backup. It restarts a running node, unless an earlier run has done all.
func (s *setupRun) applyBackup(ctx context.Context) error {
	former := s.archiveAddress()
	encrypts, err := s.willEncrypt(ctx)
	if err != nil {
		return err
	}
	leavesAddress := former.isSet() && !former.isSameAs(s.backupTo)
	if encrypts && leavesAddress && !s.settings.EncryptsArchive() {
		s.formerPlainArchive = former
	}

	if err := s.useArchive(ctx, s.backupTo, encrypts); err != nil {
		return err
	}
	if leavesAddress {
		fmt.Fprintf(s.out, "The backups at %s no longer expire, so they keep erased customers. Delete them once no "+
			"host uses that address, and you need them no more.\n", former)
	}

	wantedHash, err := s.backupSettingsHash()
	if err != nil {
		return err
	}
	appliedHash, _ := os.ReadFile(appliedBackupFile) // a missing file differs
	s.isBackupUnchanged = former == s.backupTo && string(appliedHash) == wantedHash && s.isArchiveHealthy(ctx)
	if s.isBackupUnchanged {
		return nil
	}
	return restartAndRecord(ctx, wantedHash)
}

// backupSettingsHash returns the content for appliedBackupFile.
func (s *setupRun) backupSettingsHash() (string, error) {
	key, _ := os.ReadFile(s.settings[node.ArchiveKeySetting]) // the archive may have no such key
	variables, err := server.ReadVariables(server.Environment)
	if err != nil {
		return "", err
	}

	values := fmt.Append(nil, s.backupTo, s.settings["archive-interval"], variables, key)
	return fmt.Sprintf("%x\n", sha256.Sum256(values)), nil
}

// restartAndRecord restarts the node if it runs. It writes appliedBackupFile only afterwards, so that the next run
// repeats a restart that was interrupted.
func restartAndRecord(ctx context.Context, hash string) error {
	removeErr := os.RemoveAll(appliedBackupFile)
	restartErr := server.Systemctl(ctx, "try-restart", server.NodeUnit)
	if err := errors.Join(removeErr, restartErr); err != nil {
		return err
	}
	return server.Write(appliedBackupFile, hash, osuser.User{}, 0o600)
}

// isArchiveHealthy reports whether the node runs, and has no trouble with its archive.
func (s *setupRun) isArchiveHealthy(ctx context.Context) bool {
	readiness, err := s.api.Ready(ctx)
	if err != nil {
		return false
	}

	for _, check := range readiness.Checks {
		if check.Check == "archive" && !check.OK {
			return false
		}
	}
	return s.checkTrial(ctx) == nil
}

// useArchive gives the node an archive, and the means to write to it.
func (s *setupRun) useArchive(ctx context.Context, address backupAddress, encrypts bool) error {
	if err := address.saveCredentials(); err != nil {
		return err
	}
	if err := allowWriting(ctx, address); err != nil {
		return err
	}

	if encrypts {
		return s.useArchiveKey(archiveSettings(s.settings, address))
	}
	return s.changeSettings(archiveSettings(s.settings, address))
}

// archiveSettings returns the changes that give a node an archive.
func archiveSettings(settings server.Settings, address backupAddress) server.Settings {
	changes := server.Settings{"archive": string(address)}
	if address.isSet() && settings["archive-interval"] == "" {
		changes["archive-interval"] = backupInterval
	}
	return changes
}

// allowWriting lets the node's service write to an address that is a directory. For another address, it takes that
// right back.
func allowWriting(ctx context.Context, address backupAddress) error {
	if address.directory() == "" {
		return removeBackupDropIns(ctx)
	}

	const awaitShares = "[Unit]\nAfter=remote-fs.target\n"
	// The drop-in must not name the directory, as ReadWritePaths would: systemd looks each such path up before a start,
	// and waits for as long as the share hangs. File owners guard the rest, but the node's user owns the nightly backups.
	mayWrite := "\n[Service]\nProtectSystem=full\n"
	if !isWithin(address.directory(), server.Backups) {
		mayWrite += "ReadOnlyPaths=-" + server.Backups + "\n"
	}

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

// removeBackupDropIns keeps a former directory's share from delaying the services.
func removeBackupDropIns(ctx context.Context) error {
	if err := errors.Join(os.RemoveAll(backupDropIn), os.RemoveAll(fenceDropIn)); err != nil {
		return err
	}
	return server.Systemctl(ctx, "daemon-reload")
}
