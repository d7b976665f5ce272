package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/internal/enrol"
	"github.com/parterre/parterre/internal/gcpace"
	"github.com/parterre/parterre/internal/httpserver"
	"github.com/parterre/parterre/internal/tracing"
	"github.com/parterre/parterre/raftlog"
)

// This file has `parterre serve`: it starts a node, runs it, and drains it at the end. The "front" is the node's HTTP
// servers, the "reloader" holds its log and certificates, and the "owner's socket" is a Unix socket in the data
// directory, on which requests need no key.

// newServe creates `parterre serve`, which runs one node.
func newServe(std cli.Streams) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run one node until SIGTERM, then drain",
		Long: "Run one node. A node without data waits for all founding nodes of --cluster, founds the cluster with them and\n" +
			"serves; or, with --join, waits until a running cluster counts it as a member. A node with data starts at once.\n" +
			"A gateway without --node joins by itself, under a name for this start only, and leaves when it is stopped.\n" +
			"On SIGTERM the node drains: it fails /readyz, hands over its leaderships, and empties its queues.",
	}

	// Errors in the command line go through logExit, too, so that they get the log's format.
	settings, file := ServeFlags(cmd)
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		return settings.logExit(std, cli.ExitUsage, cobra.NoArgs(cmd, args))
	}
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return settings.logExit(std, cli.ExitUsage, err) })

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := settings.resolve(cmd.Flags(), *file, os.LookupEnv); err != nil {
			return settings.logExit(std, cli.ExitUsage, err)
		}
		if err := settings.Validate(); err != nil {
			return settings.logExit(std, cli.ExitUsage, err)
		}

		r, err := newReloader(cmd.Flags(), settings, std.Err)
		if err != nil {
			return settings.logExit(std, cli.ExitUsage, err)
		}
		slog.SetDefault(r.log) // libraries write there, too

		stopSignals := followSignals(r.log)
		defer stopSignals()
		stopReloading := r.follow()
		defer stopReloading()

		for _, warning := range settings.warnings(cmd.Flags(), r.certificates) {
			r.log.Warn(warning)
		}
		if warning := settings.plainArchiveWarning(); warning != "" {
			r.log.Warn(warning)
		}

		registry, err := newRegistry(settings.Data)
		if err != nil {
			return settings.logExit(std, cli.ExitFailure, err)
		}
		err = serve(cmd.Context(), settings, r, registry)
		return settings.logExit(std, cli.ExitFailure, err)
	}
	return cmd
}

// runningNode is a node while this process runs it.
type runningNode struct {
	*Config
	log             *slog.Logger
	front           *front
	node            *cluster.Node
	fatal           chan error // the node had to stop, since its disk failed
	ownerSocketOnce sync.Once  // opens the owner's socket
}

// serve runs a node until ctx ends (drain) or the node must stop (a disk fault).
func serve(ctx context.Context, c *Config, r *reloader, registry *prometheus.Registry) error {
	// gcpace makes garbage collections rare, by letting the heap grow by Headroom bytes between two of them.
	useLargePages(gcpace.Headroom)
	stopPacing := gcpace.Start()
	defer stopPacing()

	for _, port := range r.certificates {
		registry.MustRegister(port.expiryMetric())
	}
	if !raftMetrics {
		r.log.Warn("built without tag hashicorpmetrics: no raft_* metrics", "remedy", "make build")
	}

	config, err := c.clusterConfig(r.certificates["peer"])
	if err != nil {
		return err
	}
	config.Logger = r.log
	config.Registerer = registry
	if err := FollowFaults(&config, c.FaultDisk, c.FaultClock, r.log); err != nil {
		return err
	}

	listeners, err := c.listen()
	if err != nil {
		return err
	}
	if c.Cluster == "" && len(config.Members) > 0 {
		r.log.Warn("there is no data, and neither --cluster nor --join is set: this node founds a new, empty cluster of its own",
			"data", c.Data, "remedy", "if there should be data, stop the node and name its directory with --data")
	}

	// The front starts before the node, since cluster.Start may wait long for the other nodes.
	p := &runningNode{Config: c, log: r.log, fatal: make(chan error, 1)}
	p.front = startFront(c, listeners, r.certificates, registry, r.log)

	config.Listener = listeners.peer
	config.HTTP = listeners.http.Addr().String()
	config.PeerStrangers = listeners.files.peer // limits the incoming connections that are not a member's
	enrolment := c.enrolment(r)
	if enrolment != nil {
		config.Enrol = enrolment.Serve
	}
	config.OnFatal = func(err error) { p.fatal <- err }
	config.Facts = func() cluster.Facts { return *r.facts.Load() }
	config.OnWaiting = p.showWaiting(c.obstacles(r.certificates))

	if p.node, err = cluster.Start(ctx, config); err != nil {
		p.front.close()
		if ctx.Err() != nil {
			return nil // stopped while it waited for the others
		}
		return err
	}

	// If enrolment is nil, its handler answers that the node has no authority.
	p.front.tokens.Handle("POST "+enrol.TokenPath, enrolment.Tokens(p.node))
	return p.run(ctx, r, config)
}

// showWaiting returns a function that tells the operator, on the owner's socket, why this node waits for others. It
// adds the obstacles, which are faults in this node's own settings that may keep the others from reaching it.
func (p *runningNode) showWaiting(obstacles []string) func(reason string) {
	return func(reason string) {
		reason = strings.Join(append([]string{reason}, obstacles...), ". Also, ")
		p.front.waitReason.Store(&reason)
		p.ownerSocketOnce.Do(p.openOwnerSocket)
	}
}

// openOwnerSocket lets the owner of the data directory send requests without a key. The node must have locked the
// directory, which it has when it waits for others or runs.
func (p *runningNode) openOwnerSocket() {
	listener, err := listenForOwner(p.Data)
	if err != nil {
		p.log.Warn("cannot open the owner's socket: local commands need a key", "error", err)
		return
	}
	p.front.serveOwner(listener)
}

// run serves requests with the node, until ctx ends or something breaks.
func (p *runningNode) run(ctx context.Context, r *reloader, config cluster.Config) error {
	if err := p.front.files.check(p.node.Partitions(), len(p.node.Members().Members)); err != nil {
		p.log.Warn("the node may run out of files in a rush", "error", err)
	}

	options, err := p.httpOptions()
	if err != nil {
		return p.giveUp(err)
	}

	recorder, err := p.startRecorder(p.node, config.Registerer, p.log)
	if err != nil {
		return p.giveUp(err)
	}
	// A drain ends the recording itself, before it closes the node. The deferred call is for all other exits.
	endRecording := sync.OnceFunc(func() { closeRecorder(recorder, p.log) })
	defer endRecording()

	accessLog, err := r.accessLog.open(p.AccessLog)
	if err != nil {
		return p.giveUp(err)
	}
	defer r.accessLog.close()

	tracer, flush := tracing.Start("parterre", cli.Version(), p.Node, p.log)
	defer flush()

	options.AccessLog = accessLog
	options.Tracer = tracer
	options.Node = p.node
	options.Recorder = recorderOf(recorder)
	options.Logger = p.log
	options.Registerer = config.Registerer
	options.SignIn = p.SignIn.start(ctx, p.log)

	setLimits := p.front.serveNode(options)
	r.onLimits(setLimits)
	p.ownerSocketOnce.Do(p.openOwnerSocket)
	p.log.Info("serving", "node", p.Node, "http", config.HTTP, "peer", config.Listener.Addr().String(),
		"version", cli.Version(), "connections", p.front.files.connections(p.Connections))

	select {
	case err := <-p.fatal:
		return p.failStop(err)
	case err := <-p.front.failed:
		return p.giveUp(err)
	case <-ctx.Done():
		return p.drain(endRecording)
	}
}

// giveUp closes a node that has started but cannot serve.
func (p *runningNode) giveUp(err error) error {
	p.front.close()
	return errors.Join(err, p.node.Close())
}

// failStop stops a node without draining, since it must not acknowledge anything more. Its peer port is already closed.
func (p *runningNode) failStop(err error) error {
	p.front.close()
	return fmt.Errorf("this node had to stop: %w", err)
}

// drain stops a node gracefully: it reports not ready, hands over leaderships, finishes requests and closes the Raft
// groups. The listeners stay open meanwhile, and new requests are forwarded to the new leaders.
func (p *runningNode) drain(endRecording func()) error {
	p.log.Info("unready; draining starts after the delay; a second signal stops the node at once",
		"delay", p.DrainDelay.String(), "timeout", p.DrainTimeout.String())
	ctx, cancel := context.WithTimeout(context.Background(), p.DrainTimeout+p.DrainDelay)
	defer cancel()

	// Requests are still served during the delay, in which load balancers notice that /readyz fails.
	p.front.failReadiness()
	select {
	case <-time.After(p.DrainDelay):
	case err := <-p.fatal:
		return p.failStop(err)
	}

	// If the handover fails, the remaining steps still run, and the error is reported at the end.
	p.front.endStreams()
	drainErr := p.node.Drain(ctx)

	// Open requests get two thirds of the remaining time. The last third is kept for Leave.
	deadline, _ := ctx.Deadline()
	requestsCtx, cancelRequests := context.WithTimeout(ctx, time.Until(deadline)*2/3)
	defer cancelRequests()
	p.front.shutdown(requestsCtx)

	p.node.Leave(ctx) // only a gateway that joined by itself leaves the cluster
	p.node.ShipRest() // uploads the entries that the archive still lacks
	endRecording()    // it reads the events, so the node must still be open
	closeErr := p.node.Close()
	if err := errors.Join(drainErr, closeErr); err != nil {
		return fmt.Errorf("drain: %w", err)
	}

	p.log.Info("drained")
	return nil
}

// clusterConfig returns the node's configuration from the settings, without the parts that need a running process.
func (c *Config) clusterConfig(peers *certificates) (cluster.Config, error) {
	config := cluster.Config{
		Node: c.Node, Dir: c.Data, Version: cli.Version(), LogStore: c.LogStore, NoFastFail: !c.FastFail,
		Auth: access.Mode(c.Auth), CachedWrites: !c.DirectWrites, PublicHTTP: c.AdvertiseHTTP,
		Timing: raftlog.Timing{
			Heartbeat: c.RaftHeartbeat, Election: c.RaftElection, LeaderLease: c.RaftLease, Commit: c.RaftCommit,
		},
		Limits: cluster.Limits{
			QueueCommands: c.QueueCommands, EventCommands: c.EventCommands, SnapshotBytes: c.SnapshotBytes,
			SnapshotSendBytes: c.SnapshotSendBytes, ChangesBytes: c.ChangesBytes, ChangesAge: c.ChangesAge,
		},
	}

	var err error
	if config.Keys, err = LoadEncryptionKeys(c.EncryptionKeyFile); err != nil {
		return config, err
	}
	archiveKeys, err := c.archiveKeys()
	if err != nil {
		return config, err
	}
	if config.Archive, err = c.archiveOptions(archiveKeys); err != nil {
		return config, err
	}

	if c.ChangesBytes == 0 {
		config.Limits.ChangesBytes = -1 // in Limits, 0 would mean the default
	}
	if peers != nil {
		config.TLS = peerport.TLS{Config: peers.current.Load, Names: peerport.NameCheck(c.PeerNames)}
	}

	err = c.setMembers(&config)
	return config, err
}

// httpOptions returns the HTTP API's options from the settings.
func (c *Config) httpOptions() (httpapi.Options, error) {
	options := httpapi.Options{
		NodeName: c.Node, Version: cli.Version(), Auth: access.Mode(c.Auth),
		Limits: httpapi.Limits{
			ConcurrentRequests: c.ConcurrentRequests, RequestTimeout: c.RequestTimeout,
			Streams: c.Streams, StreamOperations: c.StreamOperations,
		},
	}

	var urlsErr error
	options.PublicURLs, urlsErr = c.publicURLs()
	limitsErr := c.setClientLimits(&options)
	return options, errors.Join(urlsErr, limitsErr)
}

// listeners are a node's three ports, bound before anything else so that a port in use is reported at once.
type listeners struct {
	http, peer, admin net.Listener
	files             nodeFiles // how the process's limit on open files is divided
}

// listen binds the ports that have an address, and divides the limit on open files among them.
func (c *Config) listen() (*listeners, error) {
	budget, err := httpserver.OpenFiles()
	if err != nil {
		return nil, err
	}

	l := &listeners{files: divideFiles(budget)}
	ports := []struct {
		flag, addr string
		into       *net.Listener
	}{{"http", c.HTTP, &l.http}, {"peer", c.Peer, &l.peer}, {"admin", c.Admin, &l.admin}}
	for _, port := range ports {
		if port.addr == "" {
			continue
		}
		listener, err := net.Listen("tcp", port.addr)
		if err != nil {
			l.close()
			return nil, fmt.Errorf("--%s: %w", port.flag, err)
		}
		*port.into = listener
	}
	return l, nil
}

func (l *listeners) close() {
	for _, listener := range []net.Listener{l.http, l.peer, l.admin} {
		if listener != nil {
			_ = listener.Close()
		}
	}
}
