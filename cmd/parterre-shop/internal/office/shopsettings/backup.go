package shopsettings

import (
	"context"
	"errors"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/internal/lastcopy"
)

// BackupWarnings returns a warning each if the nightly backup has stopped or never begun, if a pooler is in its way,
// and if no copy leaves the server.
func (h *House) BackupWarnings(ctx context.Context) (warnings []*i18n.Text, _ error) {
	isOverdue, err := h.Post.Store.IsBackupOverdue(ctx)
	if err != nil {
		return nil, err
	}
	lacksFirst, err := h.Post.Store.LacksFirstBackup(ctx)
	if err != nil {
		return nil, err
	}

	if lacksFirst {
		warnings = append(warnings, i18n.NewText("The shop knows of no nightly backup. The person who runs your server "+
			"can make one every night with: %s", "parterre-shop backup --nightly FILE"))
	}
	if isOverdue {
		warnings = append(warnings,
			i18n.NewText("The nightly backup has failed or stopped. Tell the person who runs your server."))
	}
	if h.isBackupPooled(ctx) {
		warnings = append(warnings, i18n.NewText("Backups need a direct URL of the database, since a connection pooler "+
			"is in front of it. Tell the person who runs your server to set --backup-database."))
	}
	if warning := h.copyWarning(); warning != nil {
		warnings = append(warnings, warning)
	}
	return warnings, nil
}

// ExpectsCopies reports whether this shop knows when a copy leaves its server.
func (h *House) ExpectsCopies() bool {
	if h.LastCopy == nil {
		return false
	}
	_, isExpected := h.LastCopy()
	return isExpected
}

// copyWarning returns a warning if no copy has left the server lately, or else nil.
func (h *House) copyWarning() *i18n.Text {
	if !h.ExpectsCopies() {
		return nil
	}
	switch at, _ := h.LastCopy(); {
	case at.IsZero():
		return i18n.NewText("No backup has left this server yet. The person who runs it can set that up with: %s",
			"sudo parterre setup --backup ADDRESS")
	case time.Since(at) > lastcopy.Patience:
		return i18n.NewText("No backup has left this server for over three hours. The person who runs it sees why with: %s",
			"sudo parterre backup send")
	}
	return nil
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
