package setup

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the work of `parterre setup` on the first host. It writes the node's settings and the cluster's
// certificate authority, starts the node, and prints the first API key and a token with which other hosts join.

// The names of a new cluster's node and key.
const (
	firstNode = "n1"
	firstKey  = "first"
)

// checkFounding returns all that keeps a host without data from founding a cluster.
func (s *setupRun) checkFounding(ctx context.Context) error {
	hasAuthority := server.Exists(server.Authority)
	// Settings and authority from a setup show that this host was a member. The exception is an interrupted founding,
	// which sets `join` only once the cluster exists.
	wasMember := hasAuthority && s.isFromSetup() && (s.pendingTask != taskFounding || s.settings["join"] != "")

	// A host without data is not always new. These cases show that it belongs, or has belonged, to another cluster.
	switch {
	case hasAuthority && s.pendingTask == taskJoin:
		return errors.New("this host has begun to join a cluster: run this with its token. " + s.startOverAdvice())
	case wasMember:
		return fmt.Errorf("this host was %s of a cluster, but %s is empty. If its disk is not mounted, mount it. If the disk "+
			"is lost, run `parterre member remove %[1]s` and `parterre member token` on another node, and then this with the "+
			"token. %[3]s", s.settings["node"], s.settings.Data(), s.startOverAdvice())
	case server.Exists(server.ShopSettings):
		return fmt.Errorf("this host has a shop, whose orders a new cluster would not have: restore its node, or move %s away",
			server.ShopSettings)
	case server.Exists(server.Backups + "/node/latest"):
		return fmt.Errorf("%s has backups of a node, which a new node's backups would replace: restore them, or move them away",
			server.Backups)
	case !s.hasBackupFlag() && s.archiveAddress().isSet():
		// A cluster's id is derived from its founders' names and addresses. So a new cluster could get the id of one
		// that was founded on this host before, and write into that cluster's archive.
		return fmt.Errorf("%s names an archive, which may be another cluster's. To join that cluster, run this with a token. "+
			"To found a new one, add --backup with its address, which checks it", server.NodeSettings)
	}

	wanted := s.flagSettings()
	if s.partitions != 0 {
		wanted["partitions"] = strconv.Itoa(s.partitions)
	}
	err := errors.Join(s.checkEmpty(), s.checkNoAuthority(), s.checkNoConflict(wanted), s.chooseAddress())
	if err != nil {
		return err
	}

	if s.pendingTask == taskFounding && s.isFromSetup() && hasAuthority { // the node may be founding at this moment
		return s.checkSameFlags(ctx)
	}
	return s.checkPorts(ctx)
}

// foundCluster makes this host the only node of a new cluster.
func (s *setupRun) foundCluster(ctx context.Context) error {
	if err := s.beginTask(taskFounding); err != nil {
		return err
	}

	own := s.ownSettings(firstNode)
	own["join"] = "" // until the cluster exists
	if s.partitions != 0 {
		own["partitions"] = strconv.Itoa(s.partitions)
	}
	if err := s.changeSettings(own); err != nil {
		return err
	}

	if err := s.createAuthority(); err != nil {
		return err
	}
	return s.finishFounding(ctx)
}

// finishFounding starts the first node, and prints its first key and a token. The task ends only once the key is
// printed, so that the next run replaces a key that nobody has seen.
func (s *setupRun) finishFounding(ctx context.Context) error {
	if err := s.startNode(ctx); err != nil {
		return err
	}

	// The cluster exists now. With `join`, the node founds no second cluster if its disk is ever emptied.
	if err := s.changeSettings(server.Settings{"join": s.settings["peer"]}); err != nil {
		return err
	}
	if err := server.Await(ctx, s.demandKeys); err != nil {
		return err
	}

	key, err := s.settings.NewKey(ctx, firstKey, client.KeySettings{Roles: []string{"seller", "planner"}})
	if err != nil {
		return err
	}
	s.printAddress()
	if _, err := fmt.Fprintf(s.out, "The first key (seller, planner), shown once: %s\n", key); err != nil {
		return err
	}

	if err := s.endTask(); err != nil {
		return err
	}
	return s.printTokenIfNeeded(ctx)
}

// demandKeys makes the new cluster refuse requests without a key. A new cluster usually does so by itself. But a node
// that was restarted in its first second takes itself for an upgraded old cluster: it would allow such requests, and
// wait before it raises its feature level.
func (s *setupRun) demandKeys(ctx context.Context) error {
	if err := s.api.RaiseLevel(ctx); err != nil {
		return err
	}
	_, err := s.api.SetAccess(ctx, "on")
	return err
}
