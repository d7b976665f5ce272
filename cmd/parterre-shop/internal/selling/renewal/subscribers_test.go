package renewal

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

func TestBuyersWithoutNamesAreToldApartByTheirEmails(t *testing.T) {
	earlier := &Subscriber{Buyer: sale.Person{Mail: "anna@buyer.test"}}
	for address, want := range map[string]bool{"Anna@buyer.test": true, "ben@buyer.test": false, "": false} {
		later := &Subscriber{Buyer: sale.Person{Mail: address}}
		if got := later.renews(earlier); got != want {
			t.Errorf("%q renews: %t", address, got)
		}
	}
}
