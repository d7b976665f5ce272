package node

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/internal/gcpace"
	"github.com/parterre/parterre/raftlog"
)

// This file has `parterre serve`. It turns the settings into the options of the cluster's node and of the HTTP API, and
// then hands over to a runningNode. The "front" is the node's HTTP servers, and the "reloader" holds its log and
// certificates.

// newServe creates `parterre serve`, which runs one node.
func newServe(std cli.Streams) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run one node until SIGTERM, then drain",
		Long: "Run one node. A node with data starts at once. A node without data waits for all nodes of --cluster,\n" +
			"founds the cluster with them, and then serves requests. With --join, it waits instead until a running\n" +
			"cluster has added it as a member.\n\n" +
			"A gateway without --node joins the cluster by itself, with a new name at each start. It leaves the\n" +
			"cluster when it is stopped.\n\n" +
			"On SIGTERM, the node drains: /readyz fails, the node hands its leader roles over to other nodes, and\n" +
			"it finishes the work in its queues.",
	}

	// Errors in the command line go through logExit, too, so that they get the log's format.
	settings, file := ServeFlags(cmd)
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		return settings.logExit(std, cli.ExitUsage, cobra.NoArgs(cmd, args))
	}
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return settings.logExit(std, cli.ExitUsage, err) })

	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		r, err := settings.prepare(cmd.Flags(), *file, std.Err)
		if err != nil {
			return settings.logExit(std, cli.ExitUsage, err)
		}
		slog.SetDefault(r.log) // libraries write there, too

		stopSignals := followSignals(r.log)
		defer stopSignals()
		stopReloading := r.follow()
		defer stopReloading()

		settings.logWarnings(cmd.Flags(), r)
		registry, err := newRegistry(settings.Data)
		if err != nil {
			return settings.logExit(std, cli.ExitFailure, err)
		}
		err = serve(cmd.Context(), settings, r, registry)
		if _, isFenced := errors.AsType[fencedError](err); isFenced && settings.Sysexits {
			return settings.logExit(std, exitWrongSettings, err) // after that code, systemd does not restart the node
		}
		return settings.logExit(std, cli.ExitFailure, err)
	}
	return cmd
}

// prepare completes and validates the settings. It returns the reloader, which has the log and the certificates.
func (c *Config) prepare(flags *pflag.FlagSet, file string, logOutput io.Writer) (*reloader, error) {
	if err := c.resolve(flags, file, os.LookupEnv); err != nil {
		return nil, err
	}
	if err := c.CheckNotLost(c.settingsFile); err != nil {
		return nil, err
	}
	if err := c.Validate(); err != nil {
		return nil, err
	}
	return newReloader(flags, c, logOutput)
}

// logWarnings logs the likely mistakes in the settings.
func (c *Config) logWarnings(flags *pflag.FlagSet, r *reloader) {
	for _, warning := range c.warnings(flags, r.certificates) {
		r.log.Warn(warning)
	}
	if warning := c.plainArchiveWarning(); warning != "" {
		r.log.Warn(warning)
	}
}

// serve runs a node until ctx ends (drain) or the node must stop (a disk fault, or its cluster is replaced).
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

	if err := c.checkFenced(); err != nil {
		return err
	}
	marks := c.newMarkWatch(r.log)
	if err := marks.start(ctx); err != nil {
		return err
	}

	listeners, err := c.listen()
	if err != nil {
		return err
	}
	foundsClusterAlone := c.Cluster == "" && len(config.Members) > 0
	if foundsClusterAlone {
		r.log.Warn("there is no data, and neither --cluster nor --join is set: this node founds a new, empty cluster of its own",
			"data", c.Data, "remedy", "if there should be data, stop the node and name its directory with --data")
	}

	// The front starts before the node, since the node may wait long for the other nodes.
	n := &runningNode{settings: c, reloader: r, log: r.log, marks: marks, fatal: make(chan error, 1)}
	n.front = startFront(c, listeners, r.certificates, registry, r.log)
	if err := n.start(ctx, config, listeners); err != nil {
		n.front.close()
		if ctx.Err() != nil {
			return nil // stopped while it waited for the others
		}
		return err
	}
	return n.run(ctx, listeners)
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
