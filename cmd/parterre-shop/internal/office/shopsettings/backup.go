package shopsettings

import (
	"context"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// BackupWarnings returns a warning if the nightly backup has stopped, and a warning if a pooler is in its way.
func (h *House) BackupWarnings(ctx context.Context) (warnings []*i18n.Text, _ error) {
	isOverdue, err := h.Post.Store.IsBackupOverdue(ctx)
	if isOverdue {
		warnings = append(warnings,
			i18n.NewText("The nightly backup has failed or stopped. Tell the person who runs your server."))
	}
	if h.isBackupPooled(ctx) {
		warnings = append(warnings, i18n.NewText("Backups need a direct URL of the database, since a connection pooler "+
			"is in front of it. Tell the person who runs your server to set --backup-database."))
	}
	return warnings, err
}

// poolerLimit bounds how long a page waits to learn whether a pooler answers.
const poolerLimit = 3 * time.Second

// isBackupPooled reports whether a pooler answers at the URL for backups. It ignores other failures, since the direct
// URL may be open only to the machine that makes the backups.
func (h *House) isBackupPooled(ctx context.Context) bool {
	if !store.IsPostgres(h.Backups.URL()) {
		return false
	}
	isPooled, _ := h.pooled.Read(ctx, "", probeValid, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, poolerLimit)
		defer cancel()
		return errors.Is(store.RefusePooler(ctx, h.Backups.URL()), store.ErrPooler), nil
	})
	return isPooled
}
