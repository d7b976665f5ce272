//go:build deploy

package deploy

import (
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestDeployInKubernetes(t *testing.T) {
	inLab(t, func(l *lab) {
		k := startKubernetes(l)
		k.validate()
		page := l.blocksOf("deploy/kubernetes/README.md", 7)
		nodes, shop, relay, backUp, stop, plan, carryOut := page[0], page[1], page[2], page[3], page[4], page[5], page[6]
		database, bucket := k.startDatabase(), s3mem.New()
		e2e.Succeeds(t, bucket.CreateBucket("backups"))
		s3 := "?insecure=true&endpoint=" + l.offer(gofakes3.New(bucket).Server()) + "&"
		var hasWebhook atomic.Bool
		receiver := l.offer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { hasWebhook.Store(true) }))
		l.sh(`secret=whsec_$(openssl rand -base64 24)
			echo "endpoints: [{name: crm, url: 'http://$1', private: true, secrets: [$secret]}]" \
				>deploy/kubernetes/webhooks.yaml`, receiver)
		l.resolve("tickets.example", ingressAddress)

		boss := k.follow(strings.Replace(nodes, "?", s3, 1))
		l.useKey(boss, client.Options{Endpoints: []string{"http://" + k.behind("parterre", 3)[0]}})
		k.follow(shop)
		k.follow(relay)
		ingress := k.startIngress()
		l.openSale()
		anna := l.sell("anna")
		k.follow(backUp)
		ben := l.sell("ben") // the backup lacks this purchase

		k.follow(stop)
		ingress.stop()
		database.run("psql", "-c", "alter database shop rename to shop_old", "-c", "create database shop owner shop")
		k.follow(plan)
		k.follow(carryOut)
		k.startIngress()
		l.keeps(anna, ben)

		k.follow(l.sh(`sed -n 's/^#   //p' deploy/kubernetes/gateways.yaml`) + `
			kubectl apply -f gateways.yaml && kubectl rollout status deployment/parterre-gateways`)
		k.behind("parterre", 4)
		l.keeps(anna, ben, l.sell("cleo"))
		database.awaitOrders("3")
		l.sh(`bash in-parterre-webhooks-* parterre-relay webhooks resume crm --since 2020-01-01T00:00:00Z`)
		poll.For(t, "a webhook arrives", hasWebhook.Load)
	})
}

// validate has the API server check all manifests, and two that are wrong on purpose.
func (k *kubelet) validate() {
	const apply = "kubectl apply --dry-run=server --validate=strict --warnings-as-errors -f "
	k.sh(apply + "deploy/kubernetes")
	for edit, reason := range map[string]string{"s/preStop/prestop/": "unknown field", "/capabilities/d": "PodSecurity"} {
		_, err := k.try(`sed $1 deploy/kubernetes/shop.yaml | `+apply+"-", edit)
		if err == nil || !strings.Contains(err.Error(), reason) {
			k.t.Errorf("after %s, the check must fail with %q: %v", edit, reason, err)
		}
	}
	for image := range strings.SplitSeq(k.sh(`grep -oh 'image: [^ ]*' deploy/kubernetes/*.yaml`), "\n") {
		if !pinnedImage.MatchString(image) {
			k.t.Errorf("%s has no version", image)
		}
	}
}

// follow carries out a block of the page with the real kubectl, except for its exec, and runs the pods meanwhile.
func (k *kubelet) follow(block string) (out string) {
	k.t.Helper()
	block = regexp.MustCompile(`kubectl exec (\S+) --`).ReplaceAllString(block, "bash ~/in-$1")
	done := make(chan error, 1)
	go func() {
		var err error
		out, err = k.try("cd deploy/kubernetes\n" + strings.ReplaceAll(block, "…", "secret"))
		done <- err
	}()
	for {
		select {
		case err := <-done:
			e2e.Succeeds(k.t, err)
			k.sync()
			return out
		case <-time.After(250 * time.Millisecond):
			k.sync()
		}
	}
}

// behind returns the addresses to which a service leads, and checks their number.
func (k *kubelet) behind(name string, count int) (addresses []string) {
	var service struct {
		Spec struct {
			Selector struct{ App string }
			Ports    []struct{ TargetPort string }
		}
	}
	var pods struct{ Items []podObject }
	k.call("GET", "services/"+name, "", &service)
	k.call("GET", "pods?labelSelector=app%3D"+service.Spec.Selector.App, "", &pods)
	for _, o := range pods.Items {
		addresses = append(addresses, k.pods[o.Metadata.UID].ports[service.Spec.Ports[0].TargetPort])
	}
	if len(addresses) != count {
		k.t.Fatalf("the service %s leads to %q", name, addresses)
	}
	return addresses
}

const ingressAddress = "10.244.0.200"

// startIngress starts HAProxy with shop.cfg in place of an ingress controller.
func (k *kubelet) startIngress() *container {
	c, nodes := k.newContainer("ingress", "haproxy", "0:0", ingressAddress), k.behind("parterre", 3)
	c.env = []string{
		"SHOP=" + k.behind("parterre-shop", 2)[0], "N1=" + nodes[0], "N2=" + nodes[1], "N3=" + nodes[2],
		"CERTIFICATE=/tickets.pem",
	}
	k.sh(`cp tickets.pem deploy/haproxy/shop.cfg $1`, c.root)
	c.start("haproxy", "-n", "100", "-f", "/shop.cfg")
	return c
}

// startDatabase starts the PostgreSQL that the operator provides.
func (k *kubelet) startDatabase() *container {
	const address = "10.244.0.201"
	c := k.newContainer("database", "postgres:", "999:999", address)
	k.resolve("db.example", address)
	c.env = []string{"SHOP_PASSWORD=secret", "RELAY_PASSWORD=secret"}
	k.sh(`install -d -o 999 $1/var/run/postgresql
		install -Dt $1/docker-entrypoint-initdb.d deploy/compose/databases.sql`, c.root)
	c.start(c.complete(nil, nil)...)
	return c
}
