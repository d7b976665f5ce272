package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// access is what a command needs to use a cluster that it did not start. The zero value suits its own nodes.
type access struct {
	ca     string
	apiKey string
	tls    *tls.Config
}

func (a *access) flags(f *pflag.FlagSet) {
	f.StringVar(&a.ca, "ca", "",
		"certificate authority that signed the nodes' certificates "+
			"(PEM; default: the authorities that this machine trusts)")
}

// read reads the API key and the authority, if there are endpoints to use them for.
func (a *access) read(endpoints []string) (err error) {
	if len(endpoints) == 0 {
		if a.ca != "" {
			return errors.New("--ca: name the cluster's nodes with --endpoints")
		}
		return nil
	}
	a.apiKey = os.Getenv(cli.KeyVariable)
	a.tls, err = cli.Trusted(a.ca)
	return err
}

// checkable returns the cluster's status, or an error if the key may not read what a check needs. So a replay fails
// before its load, and not after it.
func checkable(ctx context.Context, api *client.Client) (*client.ClusterStatus, error) {
	status, err := api.Cluster(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the cluster's status: %w", err)
	}
	if _, err := api.Changes(ctx, 0, client.After{}); isRefusedKey(err) {
		return nil, fmt.Errorf("cannot read the cluster's changes: %w", err)
	}
	return status, nil
}

func isRefusedKey(err error) bool {
	var p *client.Problem
	return errors.As(err, &p) && (p.Status == 401 || p.Status == 403)
}

// withAccessAdvice adds what to do to an error about the nodes' certificates or the API key, which needs some roles.
func withAccessAdvice(err error, roles string) error {
	if errors.As(err, new(x509.UnknownAuthorityError)) {
		return fmt.Errorf("%w\nName the authority that signed the nodes' certificates with --ca", err)
	}
	if !isRefusedKey(err) {
		return err
	}
	return fmt.Errorf("%w\nSet %s to a key for all events and charts, with the roles %s", err, cli.KeyVariable, roles)
}

// versionsOf returns the versions that a cluster's nodes run, or "" if they name none.
func versionsOf(status *client.ClusterStatus) string {
	var versions []string
	for _, n := range status.Nodes {
		if n.Version != "" {
			versions = append(versions, n.Version)
		}
	}
	slices.Sort(versions)
	return strings.Join(slices.Compact(versions), ", ")
}
