//go:build hostsbyhand

package hosts

import (
	"fmt"
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestHostsForAPerson(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const mailbox = testhosts.LabAddress + ":8025"
		s, store := startServices(t, lab), lab.ObjectStore()
		s.serve(mailbox, s.Box)
		for number := 1; number <= 4; number++ {
			go s.Box.Serve(lab.Host(number).Listen("127.0.0.1:2525"))
		}
		s.prepare(lab.Host(1))
		fmt.Printf(`Four hosts run at 10.0.0.1 to 10.0.0.4, and share /mnt. Installing the package has printed:
%s

%s

timers:   they never fire, so start their services
backups:  '%s', with %s
shop:     %s points to 10.0.0.1; use curl -k; to its setup add%s
mail:     the server is localhost:2525, without a login; read the mails at http://%s
Stripe:   any key that begins with sk_live_ or sk_test_, with "stripe: http://%s" in shop.yaml
`, lab.Host(1).Installed, testhosts.HandUsage, store.Address("tickets"), testhosts.Credentials,
			shopURL, withPebble, mailbox, providerAddress)
		lab.LeaveToAPerson(shopName)
	})
}
