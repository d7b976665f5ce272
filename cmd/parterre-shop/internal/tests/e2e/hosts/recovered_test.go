//go:build hostslong

package hosts

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestTheShopsHostIsRecoveredBehindTheFence(t *testing.T) {
	for name, others := range map[string][]int{"alone": nil, "of three": {2, 3}} {
		t.Run(name, func(t *testing.T) {
			testhosts.Run(t, func(lab *testhosts.Lab) {
				s, n1 := startServices(t, lab), lab.Host(1)
				n1.Run(`printf 'drain-delay: 0s\narchive-interval: 1s\n' >>/etc/parterre/parterre.yaml
					install -d -o parterre /mnt/backup`)
				s.setUpShop(n1, "", "--backup /mnt/backup")
				s.openSale(n1)
				anna := s.sell("anna")
				for _, number := range others {
					lab.Host(number).Run("parterre setup " + testhosts.Token(n1.Run("parterre setup --address 10.0.0.1")))
				}
				for _, number := range others {
					lab.Host(number).Kill()
				}

				n1.Run(`systemctl stop parterre; cd /var/lib
					parterre recover --data parterre | grep -oP 'data is from \K\S+Z' >/tmp/newest
					parterre recover --data parterre --to parterre.new </tmp/newest
					mv parterre parterre.old; mv parterre.new parterre; systemctl start parterre`)
				n1.Await("systemctl is-failed parterre")
				n1.KillBefore("enable --now parterre.service", "parterre setup <<<yes >printed")
				e2e.HasAll(t, "the setups", n1.Run("cat printed; parterre setup </dev/null"), "archives nothing more")

				n1.Run(`systemctl stop parterre-shop; cd /var/lib/parterre-shop
					sudo -u parterre-shop parterre-shop recover --config /etc/parterre/shop.yaml --yes --database-is-current
					systemctl start parterre-shop`)
				if len(others) > 0 {
					s.Core = lab.Client(s.key, n1)
				}
				s.awaitShop()
				s.keeps(anna, s.sell("ben"))
			})
		})
	}
}
