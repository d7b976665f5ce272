package demodata

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// Buyers have bought two seats each for the show with a waiting list. A refund of their orders makes offers.
var Buyers = []string{"Ada Lindner", "Ben Lindner", "Cleo Lindner"}

// SellOut sells the dates that have a waiting list: to Buyers at the shop's till, and the rest outside the shop. It
// also adds the customers' records and a reservation. It needs Season.HasOrders, and comes after Describe.
func (s *Season) SellOut(ctx context.Context, shop *sale.Sale) error {
	if err := addCustomers(ctx, shop); err != nil {
		return err
	}
	if err := addReservation(ctx, shop); err != nil {
		return err
	}
	return eachShow(func(sh *show) error {
		if sh.keep == 0 {
			return nil
		}
		for _, name := range Buyers {
			if err := sellPair(ctx, shop, sh.key, name); err != nil {
				return fmt.Errorf("the example's order of %s: %w", name, err)
			}
		}
		return sell(ctx, shop.Core, sh.key, sh.dates[0].sold)
	})
}

func holdPair(ctx context.Context, shop *sale.Sale, event string) (*sale.Purchase, error) {
	p := &sale.Purchase{ID: rand.Text(), Event: event, Language: "en"}
	p.Request.ByStaff, p.Request.BestAvailable = true, &client.BestAvailable{Types: map[string]int{adult.Key: 2}}
	if err := shop.Start(ctx, p); err != nil {
		return nil, err
	}
	return shop.Find(ctx, p.ID)
}

func sellPair(ctx context.Context, shop *sale.Sale, event, name string) error {
	p, err := holdPair(ctx, shop, event)
	if err != nil {
		return err
	}
	who := sale.Person{Name: name, Mail: strings.ToLower(strings.Fields(name)[0]) + "@buyer.example"}
	paid := &sale.Payment{Means: sale.Terminal, Till: "1", Amount: p.ToPay()}
	return shop.CheckoutFor(ctx, p, who, paid, &orderhistory.Action{Who: "example", What: sale.ActionChosen})
}
