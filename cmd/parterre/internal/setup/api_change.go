package setup

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
)

// This file gives the API of an existing node the address and the names of --http-address and --http-names. At the end
// of every setup with those flags, it connects to the API as a client does.

// apiTrialTimeout bounds one trial of this host's API.
const apiTrialTimeout = 10 * time.Second

// changesAPI reports whether the flags concern a node that an earlier setup has made.
func (s *setupRun) changesAPI() bool { return s.hasAPIFlags() && s.isFromSetup() && s.hasData() }

// wantedSettings returns the node's settings as they will be after changeAPI.
func (s *setupRun) wantedSettings() server.Settings {
	wanted := maps.Clone(s.settings)
	s.overrideAPI(wanted)
	return wanted
}

// needsRestartForAPI reports whether the node differs from the flags. It also asks the node, since an earlier run may
// have been killed between writing the settings and the restart.
func (s *setupRun) needsRestartForAPI(ctx context.Context) bool {
	if !s.changesAPI() {
		return false
	}

	wanted := s.wantedSettings()
	if wanted["http"] != s.settings["http"] || wanted[node.HTTPNamesSetting] != s.settings[node.HTTPNamesSetting] {
		return true
	}
	return s.tryAPI(ctx) != nil
}

// checkAPIChange returns an error if changeAPI would keep the node from starting, or could stop or expose sales.
func (s *setupRun) checkAPIChange(ctx context.Context) error {
	if !s.needsRestartForAPI(ctx) {
		return nil
	}

	moveErr := s.checkAPIMove(ctx)
	if errors.Is(moveErr, errNotCaughtUp) { // the check of the restart would wait again, and say the same
		return moveErr
	}
	return errors.Join(moveErr, s.checkAPIPortIsFree(), checkOtherSettings(), s.checkMayRestartNode(ctx))
}

// checkAPIPortIsFree returns an error if another program listens where the API is to move.
func (s *setupRun) checkAPIPortIsFree() error {
	present, wanted := s.settings["http"], s.wantedSettings()["http"]
	if wanted == present || listensEverywhere(present) { // the node has that port itself
		return nil
	}

	hosts := []string{s.httpAddress.String()}
	if s.httpAddress.IsUnspecified() { // a trial at all addresses would meet the node itself
		hosts = []string{"127.0.0.1"}
		addresses, _ := interfaceAddresses() // without them, fewer ports are tried
		for _, address := range addresses {
			hosts = append(hosts, address.String())
		}
	}

	_, port, _ := net.SplitHostPort(wanted)
	for _, host := range hosts {
		address := net.JoinHostPort(host, port)
		if address == present || !server.HasAddress(host) {
			continue
		}
		if err := (server.Settings{"http": address}).CheckPorts(); err != nil {
			return err
		}
	}
	return nil
}

// changeAPI writes the settings that the flags ask for, and restarts the node if it runs.
func (s *setupRun) changeAPI(ctx context.Context) error {
	if !s.needsRestartForAPI(ctx) {
		return nil
	}

	before := apiAddress(s.settings)
	if err := s.changeSettings(s.wantedSettings()); err != nil {
		return err
	}
	if !listensEverywhere(s.settings["http"]) && apiAddress(s.settings) != before {
		fmt.Fprintf(s.out, "The API leaves %s: its clients, such as a balancer or shop, need the new address.\n", before)
	}
	return server.Systemctl(ctx, "try-restart", server.NodeUnit)
}

// confirmAPI tries the API, if flags have concerned it, and says where clients reach it.
func (s *setupRun) confirmAPI(ctx context.Context) error {
	if !s.hasAPIFlags() {
		return nil
	}
	if err := s.tryAPI(ctx); err != nil {
		return fmt.Errorf("the API does not follow --http-address and --http-names (%w): look for PARTERRE_ variables in "+
			"%s, and run `sudo parterre setup` with only those flags", err, server.Environment)
	}

	fmt.Fprintf(s.out, "The API listens at %s.\n", s.settings["http"])
	if len(s.httpNames) > 0 {
		fmt.Fprintf(s.out, "Its certificate is also valid for %s. DNS was not checked.\n", strings.Join(s.httpNames, ", "))
	}
	if missing := s.uncertifiedAddresses(); len(missing) > 0 {
		fmt.Fprintf(s.out, "Its certificate is not valid for %s: if clients connect by IP address there, add that to "+
			"--http-names.\n", strings.Join(missing, ", "))
	}
	return nil
}

// uncertifiedAddresses returns the addresses at which the API listens, and which its own certificate lacks.
func (s *setupRun) uncertifiedAddresses() (missing []string) {
	if !listensEverywhere(s.settings["http"]) || !signsForAPI(s.settings) {
		return nil
	}

	certified := append(cli.List(s.settings[node.HTTPNamesSetting]), peerHost(s.settings))
	addresses, _ := interfaceAddresses() // they are only for this advice
	for _, address := range addresses {
		if !slices.Contains(certified, address.String()) {
			missing = append(missing, address.String())
		}
	}
	return missing
}

// tryAPI returns an error unless the running node listens where the flags say, with a certificate for their names.
func (s *setupRun) tryAPI(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, apiTrialTimeout)
	defer cancel()

	listener, err := s.askListener(ctx)
	if err != nil {
		return err
	}
	wanted := s.wantedSettings()["http"]
	areBothEverywhere := listensEverywhere(listener) && listensEverywhere(wanted)
	if s.httpAddress.IsValid() && listener != wanted && !areBothEverywhere {
		return fmt.Errorf("it listens at %s", listener)
	}

	if !signsForAPI(s.settings) {
		return nil
	}
	return tryCertificate(ctx, apiAddress(s.settings), s.httpNames)
}

// askListener returns the address at which the running node's API listens.
func (s *setupRun) askListener(ctx context.Context) (string, error) {
	api, err := s.settings.Connect() // a restore has closed s.api by now
	if err != nil {
		return "", err
	}
	defer api.Close()

	list, err := api.Members(ctx)
	if err != nil {
		return "", err
	}
	own := slices.IndexFunc(list.Members, func(m client.Member) bool { return m.Node == s.settings["node"] })
	if own < 0 {
		return "", errors.New("the node is no member")
	}
	return list.Members[own].HTTP, nil
}

// tryCertificate returns an error unless a client with the cluster's ca.crt accepts the API under each of the names.
func tryCertificate(ctx context.Context, address string, names []string) error {
	trusted, err := cli.Trusted(server.TrustedAuthority)
	if err != nil {
		return err
	}
	conn, err := (&tls.Dialer{Config: trusted}).DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()

	leaf := conn.(*tls.Conn).ConnectionState().PeerCertificates[0]
	for _, name := range names {
		if err := leaf.VerifyHostname(name); err != nil {
			return err
		}
	}
	return nil
}
