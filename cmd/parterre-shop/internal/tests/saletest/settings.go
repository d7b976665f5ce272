package saletest

import (
	"context"

	"github.com/parterre/parterre/httpapi/client"
)

// PatchEvent changes an event's settings, and returns when every read shows the change. Without that wait, the shop
// may read the old settings for a moment.
func PatchEvent(ctx context.Context, core *client.Client, event string, to client.Settings) error {
	changed, err := core.PatchEvent(ctx, event, to)
	if err != nil {
		return err
	}
	_, err = core.Event(ctx, event, client.MinRevision(changed.Revision))
	return err
}
