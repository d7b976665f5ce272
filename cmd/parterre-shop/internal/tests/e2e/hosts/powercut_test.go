//go:build hosts

package hosts

import (
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestAShopSellsAgainAfterAPowerCut(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		s, h := startServices(t, lab), lab.Host(1)
		s.setUpShop(h, "", "")
		s.openSale(h)
		anna := s.sell("anna")
		h.Kill()
		h.Boot()
		s.awaitShop()
		s.keeps(anna, s.sell("ben"))
	})
}
