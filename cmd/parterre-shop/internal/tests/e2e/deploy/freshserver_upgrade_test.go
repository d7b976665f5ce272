//go:build freshserver

package deploy

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// ownUnit is a unit as users of 0.3.0 had to write it. It has the name and the directory that the package uses now.
const ownUnit = `[Service]
User=www-data
StateDirectory=parterre-shop
WorkingDirectory=/var/lib/parterre-shop
AmbientCapabilities=CAP_NET_BIND_SERVICE
Environment=PARTERRE_KEY=%s PARTERRE_SHOP_MAIL=smtp://localhost:2525
Environment=STRIPE_SECRET_KEY=sk_test STRIPE_WEBHOOK_SECRET=whsec_test
ExecStart=/usr/local/bin/parterre-shop serve --http :80 --url http://tickets.example --stripe http://%s
[Install]
WantedBy=multi-user.target
`

func TestThePackageUpgradesARunningInstallation(t *testing.T) {
	d := bootDebian(t, false)
	d.Box.TakesShortNames = true // 0.3.0 greets without a domain
	d.upload(*oldPackage, "old.deb")
	d.upload(filepath.Join(filepath.Dir(*oldPackage), "parterre-shop"), "parterre-shop")
	d.upload(*newPackage, packageName)
	d.run(`sudo apt install -y --no-install-recommends ./old.deb; sudo install parterre-shop /usr/local/bin
		sudo sed -i 's/^http: .*/http: 0.0.0.0:8080/' /etc/parterre/parterre.yaml; sudo systemctl enable --now parterre`)
	key := d.await("sudo parterre key make shop --role box_office --role planner --data /var/lib/parterre 2>/dev/null")
	api, err := client.New(client.Options{Endpoints: []string{"http://" + d.Node}, Key: key})
	e2e.Succeeds(t, err)
	defer api.Close()
	shoptest.OpenSale(t, api, 4, 900)
	d.run("echo '" + fmt.Sprintf(ownUnit, key, d.provider) + "' | sudo tee /etc/systemd/system/parterre-shop.service\n" +
		"sudo systemctl enable --now parterre-shop")
	const awaitPages = "curl -fs http://tickets.example"
	d.await(awaitPages)
	first := d.buys("anna")

	const list = listServices + "; cat /etc/parterre/*; find /etc/systemd/system; stat -c %U /var/lib/parterre-shop;" +
		"systemctl list-units --state active --no-legend 'parterre*'"
	before := d.run(list)
	install, restart, _ := strings.Cut(manualCommands(t, "shop/install", "Update"), " &&\n")
	d.run(install)
	d.fails("sudo /usr/bin/"+setUp, "/var/lib/parterre has data already")
	d.prints(list, before)
	b := d.browser().Get("http://tickets.example/e/" + shoptest.Event)
	b.Send("quantity", url.Values{"quantity": {"1"}}).Sees("/checkout")

	d.run("sudo ln -sf /usr/bin/parterre-shop /usr/local/bin\n" + restart)
	d.await(awaitPages)
	d.prints("for unit in parterre parterre-shop; do sudo readlink /proc/$(systemctl show -P MainPID $unit)/exe; done",
		"/usr/bin/parterre\n/usr/bin/parterre-shop")
	d.browser().Get(first).Sees("anna@buyer.test")
	b.Get(b.At.String()).Pay("ben")
	d.buys("cleo")
}
