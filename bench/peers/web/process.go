package web

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/gcpace"
)

const (
	// command precedes the driver's name in the first argument of a web server's process.
	command = "parterre-web-server-for-"
	// nodeCount is the size of the cluster whose nodes have the same share of the processors as a web server.
	nodeCount    = 3
	startTimeout = time.Minute
)

// Start starts a web server as a process of its own, and returns its clients. Closing the last of them ends the server.
// The driver's package must call ServeIfAsked with the same name, which gets config by way of JSON. log may be nil.
func Start(
	ctx context.Context, driver string, config any, clients int, log func(process, line string),
) ([]peers.Client, error) {
	return (&Front{log: log}).StartWeb(ctx, Name, driver, config, clients)
}

// StartWeb does what Start does, with the front's TLS and processors, and the mode's kind of clients.
func (f *Front) StartWeb(ctx context.Context, mode, driver string, config any, clients int) ([]peers.Client, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	encoded, err := json.Marshal(config)
	if err != nil {
		return nil, err
	}
	address, err := process.FreeAddress()
	if err != nil {
		return nil, err
	}
	var env []string
	if !f.allProcessors {
		env = process.ShareOf(nodeCount)
	}
	var lastLine string
	p, err := process.Launch(process.Command{
		Name: "web server", Path: program, Env: env,
		Args: []string{command + driver, address, string(encoded), f.certificate.Cert, f.certificate.Key},
		Log: func(name, line string) {
			lastLine = line
			if f.log != nil {
				f.log(name, line)
			}
		},
	})
	if err != nil {
		return nil, err
	}
	err = process.Await(ctx, startTimeout, func(ctx context.Context) error {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	}, p)
	if err != nil {
		p.Kill() // this also waits for the last line
		return nil, fmt.Errorf("%w; its last line: %q", err, lastLine)
	}
	r := &running{address: address, tls: f.certificate.Client(), pids: process.PIDs(p), end: func() error {
		p.Kill() // it has no data of its own
		return nil
	}}
	return r.connect(mode, clients), nil
}

// ServeIfAsked returns at once, unless Start has made this process for the driver. Then it serves in front of the
// clients that connect returns, and never returns. Call it from an init function.
func ServeIfAsked[Config any](driver string, connect func(*Config, context.Context) ([]peers.Client, error)) {
	if len(os.Args) != 6 || os.Args[1] != command+driver {
		return
	}
	fmt.Fprintln(os.Stderr, serve(os.Args[2], os.Args[3], os.Args[4], os.Args[5], connect))
	os.Exit(1)
}

// serve connects to the database and then listens, with TLS if it has a certificate. It returns only with an error.
func serve[Config any](
	address, encoded, cert, key string, connect func(*Config, context.Context) ([]peers.Client, error),
) error {
	defer gcpace.Start()() // as Parterre's nodes do
	var config Config
	if err := json.Unmarshal([]byte(encoded), &config); err != nil {
		return err
	}
	database, err := connect(&config, context.Background())
	if err != nil {
		return err
	}
	s := newServer(database)
	s.http.Addr = address
	if cert != "" {
		return s.http.ListenAndServeTLS(cert, key)
	}
	return s.http.ListenAndServe()
}
