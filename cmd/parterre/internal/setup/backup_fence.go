package setup

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/osuser"
)

// This file keeps an old server from selling after `setup --restore` has replaced it by another host, since both would
// sell the same seats. That is called fencing. The restore leaves a mark at the backup address, and each server looks
// for that mark at its boot and before each hourly copy.

// fenceTimeout is how long a failing backup address may delay node and shop at a boot.
const fenceTimeout = 10 * time.Second

// newFence returns the command of parterre-fence.service.
func newFence() *cobra.Command {
	return &cobra.Command{
		Use:    "fence",
		Short:  "Keep node and shop from starting if a restore has replaced this server",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			// The check runs in a goroutine, since a read from a hung network share ignores the context. The command
			// must end by itself: if systemd had to end this unit, it would run it again before each start.
			done := make(chan error, 1)
			guard.Process("the command has no other work").Go(func() { done <- fence(cmd.Context()) })

			select {
			case err := <-done:
				return cli.Fail(cli.ExitFailure, err) // nil if err is nil
			case <-time.After(fenceTimeout + time.Second):
				return cli.Fail(cli.ExitFailure, errors.New("the backup address hangs: check its mount"))
			}
		},
	}
}

// fence asks the backup address whether a restore has replaced this server. If so, it writes the file that keeps node
// and shop from starting, and returns server.ErrReplaced.
func fence(ctx context.Context) error {
	settings, err := server.ReadSettings(server.NodeSettings)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, fenceTimeout)
	defer cancel()
	err = backupAddress(settings["archive"]).checkNotReplaced(ctx, settings)
	if errors.Is(err, server.ErrReplaced) {
		writeErr := server.Write(server.Replaced, err.Error()+"\n", osuser.User{}, 0o644)
		return errors.Join(err, writeErr)
	}
	return err
}

// checkNotReplaced returns server.ErrReplaced if the address says that a restore has replaced this server.
func (a backupAddress) checkNotReplaced(ctx context.Context, settings server.Settings) error {
	publicKey, err := readPublicKey()
	if err != nil {
		return err
	}
	// The mark names the cluster, and is made with the key. Without key, address or cluster there is none to look for.
	if publicKey == nil || !a.isSet() || !cluster.HasData(settings.Data()) {
		return nil
	}

	own, err := clusterInDirectory(settings.Data())
	if err != nil {
		return err
	}
	place, err := a.open()
	if err != nil {
		return err
	}

	// Partial result: a mark that has arrived whole stops this server, even if the read fails afterwards.
	isReplaced, err := place.IsReplaced(ctx, publicKey, own.ID, cmp.Or(settings["node"], firstNode))
	if isReplaced {
		return server.ErrReplaced
	}
	return a.explain(err)
}
