package sale

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Most events sell tickets. The shop also sells gift cards and takes donations as places of special events.

// eventKinds has the events that sell gift cards or take donations, by their keys.
type eventKinds map[string]shows.Kind

func readEventKinds(ctx context.Context, db store.Querier) (eventKinds, error) {
	all := eventKinds{}
	for scan := range store.RowsIn(ctx, db, `select scope, kind from shows where kind in ($1, $2)`,
		string(shows.GiftCard), string(shows.Donation)) {
		var event, kind string
		if err := scan(&event, &kind); err != nil {
			return nil, err
		}
		all[event] = shows.Kind(kind)
	}
	return all, nil
}

func (k eventKinds) isGiftCard(event string) bool { return k[event] == shows.GiftCard }

func (k eventKinds) isCardOrDonation(event string) bool { return k[event] != "" }

// isSpentOfCard reports whether a line of a bill charges what was spent of a gift card before the card was cancelled.
func (k eventKinds) isSpentOfCard(l *BillLine) bool {
	return l.Kept && !l.IsFee && k.isGiftCard(l.Event)
}
