package setup

import (
	"context"
	"fmt"
	"io"

	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
)

// reportVersions says whether a bucket keeps the backups that Parterre deletes. That is no reason to stop backups, so
// it only warns.
func reportVersions(ctx context.Context, out io.Writer, place offsite.Place) {
	found, err := archive.CheckVersions(ctx, place.Store)
	if err != nil {
		fmt.Fprintf(out, "Warning: %v.\n", err)
		return
	}
	if found != "" {
		fmt.Fprintln(out, found)
	}
}
