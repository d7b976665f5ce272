package ctl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
)

// AskConfig holds the settings of all commands that send requests to nodes. A command asks either the nodes of
// --endpoints, or a node on this machine through the owner's socket, which lies in its data directory and needs no key.
type AskConfig struct {
	endpoints   []string
	ca, keyFile string
	timeout     time.Duration
	output      string // table or json; "" where there is no choice
	Data        string // data directory of the local node to ask
	flags       *pflag.FlagSet
	isStatus    bool // the command is `parterre status`, so its errors must not advise that command
}

// localEndpoints returns the default HTTP addresses of local nodes: first for `parterre dev`, then for `parterre
// serve`. The latter comes last because other programs often use its port.
func localEndpoints() []string {
	return []string{
		"http://127.0.0.1:8081", "http://127.0.0.1:8082", "http://127.0.0.1:8083", "http://" + node.DefaultConfig().HTTP,
	}
}

// Register adds the flags. onTimeout is the help text of --timeout.
func (c *AskConfig) Register(f *pflag.FlagSet, timeout time.Duration, onTimeout string) {
	c.registerOwner(f)
	f.StringSliceVar(&c.endpoints, "endpoints", localEndpoints(),
		"HTTP addresses of the nodes; the first that answers is asked")
	f.StringVar(&c.ca, "ca", "",
		"certificate authority that signed the nodes' certificates (PEM), for https endpoints (default: the system's)")
	f.StringVar(&c.keyFile, "key-file", "", "file with the API key (default: the variable "+cli.KeyVariable+", then the "+
		"signed-in user)")
	f.DurationVar(&c.timeout, "timeout", timeout, onTimeout)
}

// registerOwner adds --data. The owner of a node's data directory needs no key.
func (c *AskConfig) registerOwner(f *pflag.FlagSet) {
	c.flags = f
	f.StringVar(&c.Data, "data", ownData(),
		"data directory of a local node; if that node runs, it is asked instead of --endpoints")
}

// ownData returns the default of --data: the directory that `parterre serve` would use here, if it exists, or else the
// directory of the installed service, if a node has used it.
func ownData() string {
	here := cmp.Or(os.Getenv(node.EnvName("data")), node.DefaultConfig().Data)
	if _, err := os.Stat(here); err == nil {
		return here
	}

	service := serviceData()
	if _, err := os.Stat(filepath.Join(service, node.OwnerSocket)); err == nil {
		return service // a node that waits for others has only its socket
	}
	if cluster.HasData(service) {
		return service
	}
	return here
}

// askedSocket returns the socket of the local node to ask, or "" if the request goes to --endpoints.
func (c *AskConfig) askedSocket() string {
	if c.flags.Changed("endpoints") && !c.flags.Changed("data") {
		return ""
	}
	socket := c.runningSocket()
	if socket == "" && c.flags.Changed("data") {
		// The caller has named this directory, so its socket is tried anyway. The error then says what is wrong.
		return filepath.Join(c.Data, node.OwnerSocket)
	}
	return socket
}

// runningSocket returns the socket of a node that runs on the data directory, or "" if the caller can reach no such
// node.
func (c *AskConfig) runningSocket() string {
	own := filepath.Join(c.Data, node.OwnerSocket)
	ofDev, _ := filepath.Glob(filepath.Join(c.Data, "*", node.OwnerSocket)) // parterre dev has a directory for each node
	for _, socket := range append([]string{own}, ofDev...) {
		if connection, err := net.Dial("unix", socket); err == nil {
			_ = connection.Close()
			return socket
		}
	}
	return ""
}

// RegisterOutput adds the flag --output, which Print follows.
func (c *AskConfig) RegisterOutput(f *pflag.FlagSet) {
	f.StringVarP(&c.output, "output", "o", "table", "table or json")
}

// action does a command's work with a client. args are the command's arguments.
type action func(ctx context.Context, api *client.Client, args []string, out io.Writer) error

// command makes a command that asks nodes.
func (c *AskConfig) command(std cli.Streams, use, short string, args cobra.PositionalArgs, do action) *cobra.Command {
	return &cobra.Command{Use: use, Short: short, Args: args, RunE: func(cmd *cobra.Command, args []string) error {
		return c.Run(cmd.Context(), func(ctx context.Context, api *client.Client) error { return do(ctx, api, args, std.Out) })
	}}
}

// Print writes an answer as JSON, if that was asked for, or as text.
func (c *AskConfig) Print(out io.Writer, answer any, text func(io.Writer) error) error {
	if c.output != "json" {
		return text(out)
	}
	return PrintJSON(out, answer)
}

// PrintJSON writes an answer as indented JSON.
func PrintJSON(out io.Writer, answer any) error {
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(answer)
}

func printJSONLine(out io.Writer, value any) error {
	return cli.Fail(cli.ExitFailure, json.NewEncoder(out).Encode(value))
}

// Run calls do with a client. The exit code of its error distinguishes a refusal from no answer.
func (c *AskConfig) Run(ctx context.Context, do func(context.Context, *client.Client) error) error {
	if c.output != "" && c.output != "table" && c.output != "json" {
		return fmt.Errorf("--output: %q is neither table nor json", c.output)
	}

	api, err := c.client(ctx)
	if err != nil {
		return err
	}
	defer api.Close()

	if c.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.timeout)
		defer cancel()
	}

	err = do(ctx, api)
	if err == nil {
		return nil
	}
	if _, hasExitCode := errors.AsType[*cli.Error](err); hasExitCode {
		return err
	}
	return c.asFailure(ctx, err)
}

// asFailure gives the error of a request its exit code, and adds advice if no node has answered.
func (c *AskConfig) asFailure(ctx context.Context, err error) *cli.Error {
	// After retries, an error can have both a node's refusal and the failure of the last attempt to reach a node.
	_, wasRefused := errors.AsType[*client.Problem](err)
	_, wasUnanswered := errors.AsType[*url.Error](err)
	_, isLocal := errors.AsType[*fs.PathError](err) // a file has failed, such as standard output on a full disk
	if (wasRefused || isLocal) && !wasUnanswered {
		return &cli.Error{Code: cli.ExitFailure, Err: err}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = c.timeoutError()
	}
	hint := cmp.Or(c.silentServiceHint(context.WithoutCancel(ctx)), c.otherNodesHint())
	return &cli.Error{Code: cli.ExitUnreachable, Err: fmt.Errorf("no node answered: %w%s", err, hint)}
}

func (c *AskConfig) timeoutError() error {
	if c.isStatus {
		return fmt.Errorf("no answer within %s", c.timeout)
	}
	return fmt.Errorf("no answer within %s. Changes need a majority of the nodes: 'parterre status' shows them", c.timeout)
}

// otherNodesHint returns a hint on how to ask other nodes, or "" if the caller named the nodes.
func (c *AskConfig) otherNodesHint() string {
	switch {
	case c.askedSocket() != "":
		return fmt.Sprintf(". Only the node of %s was asked: name others with --endpoints", c.Data)
	case c.flags.Changed("endpoints"):
		return ""
	case server.IsFresh():
		return ". This host is not set up: run `sudo parterre setup`, with a token to join a cluster, or " +
			"`sudo parterre-shop setup URL`. To ask other nodes, use --data DIR or --endpoints"
	}
	return fmt.Sprintf(". No node of yours runs with the data directory %s: name another one with --data DIR, "+
		"or nodes with --endpoints", c.Data)
}

// client creates a client for the owner's socket, or else for the endpoints.
func (c *AskConfig) client(ctx context.Context) (*client.Client, error) {
	key, err := node.ReadKey(c.keyFile)
	if err != nil {
		return nil, err
	}

	// The socket needs no key, and a key only names the caller there. The host "owner" is never looked up, since
	// overSocket always dials the socket.
	if socket := c.askedSocket(); socket != "" {
		return client.New(client.Options{
			Endpoints: []string{"http://owner"}, Attempts: 2, AttemptTimeout: c.timeout, Key: key,
			HTTP: overSocket(socket),
		})
	}

	if key == "" && c.keyFile == "" {
		key = signedIn(ctx) // the token of `parterre login`
	}
	c.preferService() // may replace the default endpoints by the address of this machine's service
	trusted, err := cli.Trusted(c.ca)
	if err != nil {
		return nil, err
	}

	api, err := client.New(client.Options{
		Endpoints: c.endpoints, Attempts: 2 * len(c.endpoints), AttemptTimeout: c.timeout, Key: key, TLS: trusted,
	})
	if err != nil {
		return nil, fmt.Errorf("--endpoints: %w", err)
	}
	return api, nil
}

// overSocket returns an HTTP client that connects to a Unix socket.
func overSocket(path string) *http.Client {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", path)
	}
	return &http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
}
