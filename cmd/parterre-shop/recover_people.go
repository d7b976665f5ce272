package main

import (
	"context"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/people"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// endSignIns ends the links and sessions that a backup may have brought back. The cluster knows nothing of them, so
// this is needed even if it agrees with the database.
func (c *recovering) endSignIns(ctx context.Context, db *store.Store) error {
	count, err := (&people.People{Store: db}).Count(ctx)
	if err != nil || count == 0 {
		return err
	}
	fmt.Fprintln(c.out, "Check Settings, People, and let all check their passkeys: a restore undoes changes of both.")
	switch {
	case c.isCurrent:
	case c.isConfirmed:
		return people.EndAll(db)
	default:
		fmt.Fprintln(c.out, "A backup has sign-in links that were used since. --yes ends all links, and signs people out.")
	}
	return nil
}
