package etcd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/parterre/parterre/bench/internal/roads"
	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/web"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/bench/report"
)

// Txn is the mode without a web server.
const Txn = "txn"

// members are the nodes.
var members = []string{"e1", "e2", "e3"}

// connections are the numbers of connections that are tried.
var connections = []int{1, 4, 16}

// mostPerSecond is far above any measured rate.
const mostPerSecond = 15_000

const debianPackage = "etcd-server"

// Peer is etcd with three nodes.
type Peer struct{}

// Facts describes etcd's setup and guarantees.
func (Peer) Facts() peers.Facts {
	return peers.Facts{
		Name: "etcd", Title: "etcd, three nodes", Copies: 2,
		Durability: "answered when the log entry is fsynced on two of three nodes and applied",
		CanLose:    "no acknowledged order, if one machine is lost",
		Settings: []string{
			"three processes, quota-backend-bytes=8GiB, no automatic compaction", "requests go to the leader, plain text",
			"each process has its share of the processors (GOMAXPROCS)",
		},
		Modes: roads.Complete(peers.Mode{
			Name: Txn, Title: "one transaction a step", Transport: report.Single, MostPerSecond: mostPerSecond,
			Pools: connections,
		}, web.Mode("etcd's client", mostPerSecond, connections)),
	}
}

type server struct {
	setup     peers.Setup
	processes []*process.Process
	urls      []string
	leader    string
	control   *clientv3.Client
	version   string
	events    int
}

const (
	startTimeout = 30 * time.Second
	dialTimeout  = 5 * time.Second
	quotaBytes   = 8 << 30
)

// Start starts three nodes and finds their leader.
func (Peer) Start(ctx context.Context, setup peers.Setup) (peers.Server, error) {
	binary, err := peers.Binary("etcd", debianPackage)
	if err != nil {
		return nil, err
	}
	s := &server{setup: setup}
	if err := s.launch(binary); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if err := process.Await(ctx, startTimeout, s.findLeader, s.processes...); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *server) launch(binary string) error {
	cluster := make([]string, len(members))
	links := make([]string, len(members))
	for i, name := range members {
		client, clientErr := process.FreeAddress()
		link, linkErr := process.FreeAddress()
		if err := errors.Join(clientErr, linkErr); err != nil {
			return err
		}
		s.urls, links[i] = append(s.urls, "http://"+client), "http://"+link
		cluster[i] = name + "=" + links[i]
	}
	for i, name := range members {
		p, err := process.Launch(process.Command{
			Name: "etcd " + name, Path: binary, Dir: s.setup.Dir, Log: s.setup.Log, Env: process.ShareOf(len(links)),
			Args: []string{
				"--name", name, "--data-dir", filepath.Join(s.setup.Dir, name),
				"--listen-client-urls", s.urls[i], "--advertise-client-urls", s.urls[i],
				"--listen-peer-urls", links[i], "--initial-advertise-peer-urls", links[i],
				"--initial-cluster", strings.Join(cluster, ","), "--initial-cluster-state", "new",
				"--quota-backend-bytes", fmt.Sprint(int64(quotaBytes)), "--auto-compaction-retention", "0",
				"--logger", "zap", "--log-level", "warn",
			},
		})
		if err != nil {
			return err
		}
		s.processes = append(s.processes, p)
	}
	return nil
}

func connect(url string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{url}, DialTimeout: dialTimeout, Logger: zap.NewNop()})
}

// findLeader asks all nodes; every one must know the leader.
func (s *server) findLeader(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	if s.control == nil {
		control, err := connect(s.urls[0])
		if err != nil {
			return err
		}
		s.control = control
	}
	leader := ""
	for _, url := range s.urls {
		status, err := s.control.Status(ctx, url)
		if err != nil {
			return err
		}
		if status.Leader == 0 {
			return fmt.Errorf("etcd: %w: no leader", process.ErrNotReady)
		}
		s.version = status.Version
		if status.Leader == status.Header.MemberId {
			leader = url
		}
	}
	if leader == "" {
		return fmt.Errorf("etcd: %w: the leader is unknown", process.ErrNotReady)
	}
	s.leader = leader
	return nil
}

// Version returns the version of the running nodes.
func (s *server) Version() string { return "etcd " + s.version }

// Close kills the nodes. That loses nothing acknowledged, and the data is not needed afterwards.
func (s *server) Close() error {
	var errs []error
	if s.control != nil {
		errs = append(errs, s.control.Close())
	}
	for _, p := range s.processes {
		p.Kill()
	}
	return errors.Join(errs...)
}

// PIDs returns the ids of the nodes' processes.
func (s *server) PIDs() []int { return process.PIDs(s.processes...) }
