package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/authority"
	"github.com/parterre/parterre/internal/osuser"
)

// This file has the steps that all kinds of `parterre setup` share: they write the node's settings and the
// cluster's own certificate authority, start the node's systemd service, and wait until it is ready.

// regionTimeout is the value of Raft's timeouts for nodes in different regions (--regions). It outlasts a TCP
// retransmission between regions, so that a lost packet causes no election. A failover can take five such timeouts and
// some round trips, which must stay within 5 s.
const regionTimeout = "750ms"

// flagSettings returns the settings that --regions and --http-plain ask for.
func (s *setupRun) flagSettings() server.Settings {
	wanted := server.Settings{}
	if s.regions {
		wanted = server.Settings{"raft-heartbeat": regionTimeout, "raft-election": regionTimeout, "raft-lease": regionTimeout}
	}
	if s.httpPlain {
		wanted["http-plain"] = "true"
	}
	return wanted
}

// ownSettings returns the settings of a node at this host's address, with those that the flags ask for.
func (s *setupRun) ownSettings(name string) server.Settings {
	own := s.flagSettings()
	maps.Copy(own, s.settingsAtAddress(name, s.settings))
	return own
}

// settingsAtAddress returns the settings that put a node at this host's address. The node keeps the ports and the data
// directory of its present settings. `join` gets its own address, since a node with `join` founds no second cluster if
// its disk is emptied.
func (s *setupRun) settingsAtAddress(name string, present server.Settings) server.Settings {
	_, port, _ := net.SplitHostPort(cmp.Or(present["peer"], node.DefaultConfig().Peer))
	peer := net.JoinHostPort(s.address.String(), port)

	own := server.Settings{
		"node": name, "data": present.Data(), "authority": server.Authority, "peer": peer, "join": peer,
	}
	maps.Copy(own, s.apiSettings(present))
	return own
}

// archiveAddress returns the backup address in the node's settings.
func (s *setupRun) archiveAddress() backupAddress { return backupAddress(s.settings["archive"]) }

// changeSettings changes the node's settings.
func (s *setupRun) changeSettings(changes server.Settings) (err error) {
	if err := server.Set(server.NodeSettings, changes); err != nil {
		return err
	}
	s.settings, err = server.ReadSettings(server.NodeSettings)
	return err
}

// servesPlainHTTP reports whether a node with these settings serves its API without TLS.
func servesPlainHTTP(settings server.Settings) bool {
	plain, _ := typed.YesOrNo(settings["http-plain"]) // a missing setting means no
	return plain
}

// apiURL returns the URL of the API at a member's host:port.
func (s *setupRun) apiURL(address string) string {
	if servesPlainHTTP(s.settings) {
		return "http://" + address
	}
	return "https://" + address
}

// writeForNode writes a file that only root and the node can read.
func (s *setupRun) writeForNode(path, text string) error {
	return server.Write(path, text, osuser.User{Group: s.user.Group}, 0o640)
}

// createAuthority writes a new certificate authority for the cluster, or completes the files of an interrupted run.
func (s *setupRun) createAuthority() (err error) {
	var signer *authority.Authority
	if server.Exists(server.Authority) {
		signer, err = authority.Load(server.Authority)
	} else {
		signer, err = authority.New()
	}
	if err != nil {
		return err
	}
	return s.writeAuthority(signer)
}

// writeAuthority writes the authority with its private key for the node, and its certificates for clients.
func (s *setupRun) writeAuthority(signer *authority.Authority) error {
	if err := s.writeForNode(server.Authority, string(signer.PEM())); err != nil {
		return err
	}
	return server.Write(server.TrustedAuthority, string(signer.CertificatesPEM()), osuser.User{}, 0o644)
}

// checkNoAuthority returns an error if writeAuthority would replace a file that no setup has written. The files count
// as a setup's if a setup has written the node's settings, or if an interrupted setup is pending.
func (s *setupRun) checkNoAuthority() error {
	for _, file := range []string{server.Authority, server.TrustedAuthority} {
		if server.Exists(file) && !s.isFromSetup() && s.pendingTask == "" {
			return fmt.Errorf("%s exists already: move it away, or %s", file, setUpByHand)
		}
	}
	return nil
}

// startNode starts the node, now and at each boot, and waits until it is ready. It restarts a running node only for
// --backup.
func (s *setupRun) startNode(ctx context.Context) error {
	if err := s.prepareBackup(ctx); err != nil {
		return err
	}
	if err := server.Start(ctx, server.NodeUnit); err != nil {
		return err
	}
	return s.awaitNode(ctx)
}

// journalAdvice ends the errors about a node that does not become ready.
const journalAdvice = "`journalctl -u parterre` says more"

// awaitNode waits until the node is ready. It gives up early if the node has failed permanently.
func (s *setupRun) awaitNode(ctx context.Context) error {
	var previousReason, permanentErr error

	// Await repeats this function until it returns nil, or the time is up.
	waitErr := server.Await(ctx, func(ctx context.Context) error {
		reason := s.checkReady(ctx)
		wasCutShort := ctx.Err() != nil
		if wasCutShort && previousReason != nil {
			reason = previousReason // it says more than "deadline exceeded"
		}
		previousReason = reason

		permanentErr = s.findPermanentFailure(ctx, reason)
		if permanentErr != nil {
			return nil // waiting longer would not help
		}
		return reason
	})

	if permanentErr != nil {
		return permanentErr
	}
	if waitErr != nil {
		return s.explainNotReady(waitErr)
	}
	return nil
}

// findPermanentFailure returns an error if the node's data is unusable, or systemd has given its service up. notReady
// is the result of checkReady: systemd is not asked about a node that is ready.
func (s *setupRun) findPermanentFailure(ctx context.Context, notReady error) error {
	isGivenUp := notReady != nil && hasServiceFailed(ctx)
	if err := s.checkDataUsable(); err != nil {
		return err
	}
	if isGivenUp {
		return errors.New("the node cannot start: run `parterre config check`. " + journalAdvice)
	}
	return nil
}

// hasServiceFailed reports whether the node's service is in systemd's state "failed".
func hasServiceFailed(ctx context.Context) bool {
	return server.Systemctl(ctx, "is-failed", server.NodeUnit) == nil
}

// explainNotReady adds the remedy to the reason why the node has not become ready in time.
func (s *setupRun) explainNotReady(reason error) error {
	isJoining := s.token != nil
	if isJoining {
		return fmt.Errorf("the node has not caught up yet (%w). Much data takes longer. Check that no firewall keeps the "+
			"other nodes from %s. %s", reason, s.settings["peer"], journalAdvice)
	}
	return fmt.Errorf("the node is not ready (%w): %s", reason, journalAdvice)
}

// checkDataUsable returns an error if the node will never start with its data, as after its removal from the cluster.
// It reports only a *cluster.StartError, and only for a node whose settings a setup has written.
func (s *setupRun) checkDataUsable() error {
	err := cluster.CheckData(cluster.Config{Node: s.settings["node"], Dir: s.settings.Data()})
	if refusal, is := errors.AsType[*cluster.StartError](err); is && s.isFromSetup() {
		return fmt.Errorf(`%s. Follow "Replace a lost node" on the manual's page "Add, remove and replace nodes"`, refusal.Problem)
	}
	return nil
}

// checkReady returns the first reason why the node is not ready.
func (s *setupRun) checkReady(ctx context.Context) error {
	readiness, err := s.api.Ready(ctx)
	if err != nil {
		return err
	}
	if readiness.Status == "ready" {
		return nil
	}

	for _, check := range readiness.Checks {
		if !check.OK {
			return errors.New(check.Detail)
		}
	}
	return errors.New("it is starting")
}

// printAddress tells where clients find the node.
func (s *setupRun) printAddress() {
	trust := " Clients trust " + server.TrustedAuthority + "."
	if !signsForAPI(s.settings) {
		trust = ""
	}
	fmt.Fprintf(s.out, "%s runs at %s.%s\n", s.settings["node"], s.apiURL(apiAddress(s.settings)), trust)
}
