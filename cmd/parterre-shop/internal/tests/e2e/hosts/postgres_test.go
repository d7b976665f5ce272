//go:build hostslong

package hosts

import (
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

// startPostgres gives a host a server with the empty database shop.
const startPostgres = `cd /; bin=$(ls -d /usr/lib/postgresql/*/bin | tail -1)
	install -d -o postgres /srv/pg /run/postgresql; ln -s /run /var/run
	sudo -u postgres $bin/initdb -D /srv/pg -A trust -E UTF8 --locale C --no-sync
	sudo -u postgres $bin/pg_ctl -D /srv/pg -l /srv/pg/log -o '-c fsync=off -h 127.0.0.1' start
	createuser -U postgres shop; createdb -U postgres --owner shop shop`

func TestAShopWithPostgreSQLComesBackFromAChosenCopy(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		s, h := startServices(t, lab), lab.Host(1)
		h.Run(withoutDraining + "; install -d -o parterre /mnt/backup; " + startPostgres)
		key := testhosts.RecoveryKey(s.setUpShop(h, "", "--backup /mnt/backup"))
		h.Run(`sed -i 's#^database:.*#database: postgres://shop@127.0.0.1/shop?sslmode=disable#' /etc/parterre/shop.yaml
			systemctl restart parterre-shop`)
		s.awaitShop()
		s.createEvent(h) // a database that no setup has made is open
		s.awaitPage("/e/" + shoptest.Event)
		s.staffPage("/staff/").SavesAccount("CH93 0076 2011 6238 5295 7", "ch")
		anna := s.sell("anna")
		chosen := regexp.MustCompile(`server/\S+age`).FindString(h.Await("parterre backup send"))
		ben := s.sell("ben")
		h.Await("systemctl start parterre-send; ls /mnt/backup/server/n1/*.age | tail -1 | grep -v " + chosen)
		h.Run("systemctl stop parterre-shop parterre")
		h.Replace()

		h.Run(startPostgres)
		restore := "parterre setup --restore /mnt/backup --copy " + chosen + " --next-invoice 350"
		screen := h.Fails(`answer() { until grep -qs "$1\|nothing was changed" screen; do sleep 0.1; done; echo $2; }
			{ answer 'Recovery key:' `+key+`; answer yes/no yes; } | script -qefc '`+restore+`' screen`,
			"(yes/no) yes", "no shop has used", "pg_restore")
		if strings.Contains(screen, key) {
			t.Errorf("the terminal shows the key:\n%s", screen)
		}
		h.Run(`cat /var/lib/parterre-shop/restored.backup | pg_restore -U postgres --single-transaction --dbname shop`)
		e2e.HasAll(t, "the restore", h.Run(restore), "from the cluster: 1", "Next invoice: 350")
		s.useNode(h)
		s.keeps(anna, ben)
		e2e.NewBuyer(t).Get(anna.At.String()).Sees("anna@buyer.test")
		h.Fails("ls /var/lib/parterre-shop/restored.backup")
	})
}
