package recovery

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file checks the API key with which the shop calls the cluster. A key may be limited to some events, and a
// recovery would take the events that it cannot see for lost. An event is "at stake" if it is recent or still ahead,
// and has valid tickets.

// ownKey returns the name of the shop's key, and the events that it sees. If the cluster needs no key, it returns ""
// and nil, which stands for all events.
func ownKey(ctx context.Context, s *sale.Sale) (name string, visible scope.Names, _ error) {
	me, err := s.Core.Me(ctx)
	if client.CodeOf(err) == client.CodeKeyRequired { // the cluster needs no key
		return "", nil, nil
	}
	if err != nil {
		return "", nil, err
	}
	return me.Key, scope.Names(me.Events), nil
}

// explainUnknownKey returns the error for a node that does not know the shop's key. Such a node lists no events, so the
// error names all that are at stake.
func explainUnknownKey(ctx context.Context, s *sale.Sale) error {
	copied, err := copiedEvents(ctx, s)
	if err != nil {
		return err
	}

	var atStake strings.Builder
	for _, e := range copied {
		if !e.isAtStake() {
			continue
		}
		tickets, err := countValid(ctx, s, e.key)
		if err != nil {
			return err
		}
		fmt.Fprintf(&atStake, "The event %s may be missing in the cluster. Tickets at stake: %d\n", e.key, tickets)
	}

	return fmt.Errorf("the node does not know the shop's key (%s), so it may be empty or not restored. "+
		"Nothing was changed.\n%sCheck --endpoints, and that the cluster's restore has succeeded.\n"+
		"Make a new key only if this one was revoked, or is newer than the cluster's backup. "+
		"See docs/how-to/shop/recover.md", client.CodeKeyUnknown, &atStake)
}

// checkKey returns an error if the shop's key cannot see events with valid tickets, which would look lost. It also
// notes in r.visible which events the key sees.
func (r *Recovery) checkKey(ctx context.Context) error {
	name, visible, err := ownKey(ctx, r.sale)
	if err != nil {
		return err
	}
	r.visible = visible

	// Look at the events of the shop's copy first.
	var hidden []string
	for _, e := range r.copied {
		if !r.visible.Has(e.key) && e.isAtStake() {
			hidden = append(hidden, e.key)
		}
	}

	// r.records describes the purchases that a restored database lacks, whose events may not be in the copy. A line is
	// nil if the record had no room for it.
	for _, purchase := range r.records {
		for _, l := range purchase.Lines {
			if l != nil && !r.visible.Has(l.Event) && !slices.Contains(hidden, l.Event) {
				hidden = append(hidden, l.Event)
			}
		}
	}

	if len(hidden) > 0 {
		return fmt.Errorf("the key %s cannot see the events %q, which have tickets. Nothing was changed: "+
			"use a key that sees all events of this shop", name, hidden)
	}
	return nil
}
