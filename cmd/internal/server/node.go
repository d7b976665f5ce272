package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"

	"github.com/parterre/parterre/httpapi/client"
)

// Data returns the data directory of the node with these settings.
func (s Settings) Data() string { return cmp.Or(s["data"], NodeData) }

// Connect returns a client for the socket in the node's data directory, where root needs no key.
func (s Settings) Connect() (*client.Client, error) {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(s.Data(), "admin.sock"))
	}
	return client.New(client.Options{
		Endpoints: []string{"http://owner"}, Attempts: 1,
		HTTP: &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}},
	})
}

// NewKey waits for the node, makes a key, and returns its secret. A secret is answered only once, so an earlier key of
// that name is revoked.
func (s Settings) NewKey(ctx context.Context, name string, key client.KeySettings) (secret string, err error) {
	api, err := s.Connect()
	if err != nil {
		return "", err
	}
	defer api.Close()
	err = Await(ctx, func(ctx context.Context) error {
		if _, err := api.DeleteKey(ctx, name); err != nil && client.CodeOf(err) != "unknown_key" {
			return err
		}
		made, err := api.PutKey(ctx, name, key)
		if err != nil {
			return err
		}
		secret = made.Secret
		if secret == "" {
			return errors.New("another request made the key meanwhile")
		}
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("this server's node made no key (%w): `journalctl -u parterre` says more", err)
	}
	return secret, nil
}

// CheckPorts returns an error for each address at which the node could not listen.
func (s Settings) CheckPorts() (wrong error) {
	if err := s.CheckAddresses(); err != nil {
		return err
	}

	for _, name := range []string{"http", "peer", "admin"} {
		if s[name] == "" {
			continue
		}
		if l, err := net.Listen("tcp", s[name]); err != nil {
			wrong = errors.Join(wrong, fmt.Errorf("the node cannot listen (%w): stop the program that `ss -ltnp` shows "+
				"there, or change the port of %s in %s", err, name, NodeSettings))
		} else {
			_ = l.Close()
		}
	}
	return wrong
}
