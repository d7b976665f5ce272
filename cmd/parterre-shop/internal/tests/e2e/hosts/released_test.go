//go:build hosts

package hosts

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

// backupFixture has the directory of a server's backup address, the provider's payments, and a givenByServer.
const backupFixture = "backup.tar.gz"

// givenByServer is what a server of a release has given to its operator and its buyers.
type givenByServer struct {
	RecoveryKey, APIKey string
	Orders              []string // links
}

// TestRecordReleaseBackupOfAShop keeps the backups that `parterre-shop setup --backup` begins. One sale is later than
// the last copy, and so only in the archive.
func TestRecordReleaseBackupOfAShop(t *testing.T) {
	released.Recording(t)
	testhosts.Run(t, func(lab *testhosts.Lab) {
		s, h, dir := startServices(t, lab), lab.Host(1), t.TempDir()
		h.Run(withoutDraining + "; install -d -o parterre /mnt/backup")
		given := givenByServer{RecoveryKey: testhosts.RecoveryKey(s.setUpShop(h, "", "--backup /mnt/backup"))}
		s.openSale(h)
		given.APIKey = s.key
		given.Orders = append(given.Orders, s.sell("anna").At.String())
		h.Run("rm /mnt/backup/server/n1/*; parterre backup send") // each copy takes a megabyte
		given.Orders = append(given.Orders, s.sell("ben").At.String())
		s.awaitArchive(h, "file:///mnt/backup")
		h.Kill()

		const list = "/v1/checkout/sessions?limit=100&expand[]=data.payment_intent.latest_charge.refunds"
		payments := httptest.NewRecorder()
		s.Bank.ServeHTTP(payments, httptest.NewRequest(http.MethodGet, list, nil))
		e2e.Succeeds(t, os.WriteFile(filepath.Join(dir, "payments.json"), payments.Body.Bytes(), 0o600))
		released.WriteJSON(t, filepath.Join(dir, "given.json"), given)
		lab.Shell(`cp -r mnt/backup "$1"`, dir)
		released.Save(t, backupFixture, released.Pack(t, dir))
	})
}

func TestAReleasedShopComesBackFromItsBackup(t *testing.T) {
	for _, file := range released.Files(t, backupFixture) {
		t.Run(released.Release(file), func(t *testing.T) {
			testhosts.Run(t, func(lab *testhosts.Lab) {
				s, h, dir := startServices(t, lab), lab.Host(2), released.Unpack(t, file)
				var given givenByServer
				released.ReadJSON(t, filepath.Join(dir, "given.json"), &given)
				e2e.Succeeds(t, s.Bank.Load(released.Read(t, filepath.Join(dir, "payments.json"))))
				lab.Shell(`cp -r "$1/backup" mnt`, dir)
				h.Run(withoutDraining + "; chown -R parterre: /mnt/backup")
				s.prepare(h)

				out := h.Run(answering(given.RecoveryKey, "yes") + "parterre setup --restore /mnt/backup")
				e2e.HasAll(t, "the restore", out, "from the cluster: 1", "Restored "+shopURL)

				// The copy trusts the certificate authority of the lab in which it was made.
				h.Run(`cat /mnt/pebble.crt >"$(sed -n 's/^acme-ca: *//p' /etc/parterre/shop.yaml | tr -d \"\')"
					systemctl restart parterre-shop`)
				s.key = given.APIKey
				s.useNode(h)
				s.awaitShop()
				var buyers []*e2e.Buyer
				for _, link := range given.Orders {
					buyers = append(buyers, e2e.NewBuyer(t).Get(link).Sees("Your tickets"))
				}
				s.keeps(buyers...)
			})
		})
	}
}
