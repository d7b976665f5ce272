package demodata

import (
	"context"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// records are the example's customers. The first two have orders; the last of Buyers has no record.
var records = []customers.Details{
	{
		Name: "Ada Lindner", Mail: "ada@buyer.example", Phone: "044 000 01 23", Address: "Quay 4, 8000 Town",
		Note: "Needs an aisle seat", Number: "10482",
	},
	{Name: "Ben Lindner", Mail: "ben@buyer.example", Phone: "044 000 01 24", Number: "10483"},
	{Name: "Heidi Müller", Phone: "044 000 04 56", Address: "Mill Lane 12, 8000 Town", Note: "Uses the hearing loop"},
	{Name: "Lakeside School", Mail: "school@buyer.example", Phone: "044 000 07 89", Note: "Pays by invoice"},
}

func addCustomers(ctx context.Context, shop *sale.Sale) error {
	all := &customers.Records{Store: shop.Store}
	for _, d := range records {
		if _, err := all.Remember(ctx, "", d); err != nil {
			return fmt.Errorf("the example's record of %s: %w", d.Name, err)
		}
	}
	return nil
}
