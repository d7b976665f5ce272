package install

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/cli/settingsfile"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/osuser"
)

// Node has the settings of the server's node, by name.
type Node map[string]string

// readNode reads a node's settings.
func readNode(path string) (Node, error) {
	lines, err := settingsfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	n := Node{}
	for _, line := range lines {
		n[line.Name] = line.Value
	}
	return n, nil
}

// Data returns the node's data directory.
func (n Node) Data() string { return cmp.Or(n["data"], NodeData) }

// checkAlone returns an error unless the settings are for a single node that only its own machine reaches.
func (n Node) checkAlone() (err error) {
	for _, name := range []string{"cluster", "join", "auth", "http-cert"} {
		if n[name] != "" {
			err = errors.Join(err, fmt.Errorf("%s sets %s: remove that line, or %s", NodeSettings, name, byHand))
		}
	}
	if !strings.HasPrefix(n["http"], "127.0.0.1:") {
		err = errors.Join(err, fmt.Errorf("%s needs http: 127.0.0.1:8080, or another port there; or %s", NodeSettings, byHand))
	}
	if proxies, isSet := n["trusted-proxies"]; isSet && !slices.Contains(cli.List(proxies), "127.0.0.1") {
		err = errors.Join(err, fmt.Errorf("%s: add 127.0.0.1 to trusted-proxies, for the shop", NodeSettings))
	}
	return err
}

// trustShop lets the node take customers' addresses from the shop. The file keeps its owner and its rights.
func (n Node) trustShop() error {
	if _, isSet := n["trusted-proxies"]; isSet {
		return nil
	}
	text, err := os.ReadFile(NodeSettings)
	if err != nil {
		return err
	}
	file, err := os.Stat(NodeSettings)
	if err != nil {
		return err
	}
	return write(NodeSettings, string(text)+NodeAddition, osuser.Of(file), file.Mode())
}

// connect returns a client for the socket in the node's data directory, where root needs no key.
func (n Node) connect() (*client.Client, error) {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(n.Data(), "admin.sock"))
	}
	return client.New(client.Options{
		Endpoints: []string{"http://owner"}, Attempts: 1,
		HTTP: &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}},
	})
}

// newKey waits for the node, makes a key, and returns its secret. A secret is answered only once, so an earlier key of
// that name is revoked.
func (n Node) newKey(ctx context.Context, name string, key client.KeySettings) (secret string, err error) {
	api, err := n.connect()
	if err != nil {
		return "", err
	}
	defer api.Close()
	err = await(ctx, func(ctx context.Context) error {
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
