package venue

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// BackupWarning returns a warning if the nightly backup has stopped, or else nil.
func (h *House) BackupWarning(ctx context.Context) (*words.Text, error) {
	if isOverdue, err := h.Post.Store.IsBackupOverdue(ctx); !isOverdue {
		return nil, err
	}
	return words.NewText("The nightly backup has failed or stopped. Tell the person who runs your server."), nil
}
