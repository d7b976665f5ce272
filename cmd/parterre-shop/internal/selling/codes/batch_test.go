package codes

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// A form names its batch, so staff can put a promo code into the batch of a gift card.
func TestABatchNeitherShowsNorEndsAGiftCard(t *testing.T) {
	s, ctx := storetest.Open(t, storetest.Database(t)), t.Context()
	list := List{s}
	card := &Code{Kind: GiftCard, Batch: "shared", Amount: 5000, Currency: "CHF"}
	if err := list.MakeMany(ctx, card, 1); err != nil {
		t.Fatal(err)
	}
	if err := list.Make(&Code{Kind: Plain, Name: "SPRING", Batch: "shared"}); err != nil {
		t.Fatal(err)
	}
	if err := list.EndBatch("shared"); err != nil {
		t.Fatal(err)
	}

	shown, err := list.OfBatch(ctx, "shared")
	if err != nil || len(shown) != 1 || shown[0].Text != "SPRING" || shown[0].Until == 0 {
		t.Errorf("the batch has %+v: %v", shown, err)
	}

	cards, err := list.NewestCards(ctx, 2)
	if err != nil || len(cards) != 1 || cards[0].Until != 0 {
		t.Errorf("the gift cards are %+v: %v", cards, err)
	}
}
