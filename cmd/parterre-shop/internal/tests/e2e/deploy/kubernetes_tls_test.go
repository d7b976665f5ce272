//go:build deploy

package deploy

import (
	"crypto/tls"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestDeployInKubernetesWithTLS(t *testing.T) {
	inLab(t, func(l *lab) {
		k := startKubernetes(l)
		k.hasTLS = true
		overlay := k.readOverlay()
		guide := overlay.change(k.readGuide())

		k.follow(overlay.makeAuthority)
		k.follow(guide.makeKey)
		buyers := k.sellAndRestoreShop(guide)
		k.awaitHealth("/data/parterre")
		k.awaitEncryptedArchive()
		k.checkNames()
		k.checkPods()

		k.stopAll()
		k.recoverFromDisk()
		k.restoreFromArchive()
		totals, err := replay.Agree(t.Context(), l.Core, l.Bank, shoptest.Event)
		if err != nil || totals.Places != int64(len(buyers)) {
			t.Errorf("the restored cluster has %+v: %v", totals, err)
		}
	})
}

// overlayGuide has the commands of the overlay's page.
type overlayGuide struct {
	makeAuthority, carryOut, goBack string
	table                           *strings.Replacer
}

func (k *kubelet) readOverlay() overlayGuide {
	const page = "deploy/kubernetes-tls/README.md"
	var pairs []string
	for _, row := range regexp.MustCompile("(?m)^\\| `(.+)` \\| `(.+)` \\|$").FindAllStringSubmatch(k.sh("cat "+page), -1) {
		pairs = append(pairs, row[1], row[2])
	}
	blocks := k.blocksOf(page, 3)
	return overlayGuide{blocks[0], blocks[1], blocks[2], strings.NewReplacer(pairs...)}
}

// change replaces the guide's commands as the overlay's page says.
func (o overlayGuide) change(g kubernetesGuide) kubernetesGuide {
	for _, block := range []*string{&g.nodes, &g.shop, &g.relay, &g.gateways, &g.plan, &g.carryOut} {
		*block = o.table.Replace(*block)
	}
	g.carryOut = regexp.MustCompile(`(?m)^sed .*`).ReplaceAllLiteralString(g.carryOut, o.carryOut)
	return g
}

// expecting returns the settings of a client that trusts ca.crt, and knows the node by a name.
func (k *kubelet) expecting(name string) *tls.Config {
	config := k.trusting("deploy/kubernetes/ca.crt")
	config.ServerName = name
	return config
}

// checkNames asks each node by all names that lead to it.
func (k *kubelet) checkNames() {
	for _, p := range k.pods {
		var names []string
		switch {
		case strings.HasPrefix(p.name, "parterre-gateways"):
			names = []string{"parterre"}
		case p.ports["peer"] != "":
			names = []string{"parterre", "parterre-nodes", p.name + ".parterre-nodes"}
		}

		for _, name := range names {
			for _, domain := range []string{"", ".default", ".default.svc", ".default.svc.cluster.local"} {
				connection, err := tls.Dial("tcp", p.ports["http"], k.expecting(name+domain))
				e2e.Succeeds(k.t, err)
				e2e.Succeeds(k.t, connection.Close())
			}
		}
	}
}

// checkPods checks that only nodes have the authority's key, and that their metrics show both certificates.
func (k *kubelet) checkPods() {
	for _, p := range k.pods {
		found := k.sh(`cd $1 && grep -rlsF --exclude-dir={proc,dev,usr,etc} -e "$2" . || true`, p.root,
			k.sh(`grep -A1 'BEGIN PRIVATE KEY' deploy/kubernetes/authority.pem | tail -n 1`))
		isNode := p.ports["peer"] != ""
		if (found != "") != isNode {
			k.t.Errorf("%s has the authority's key in %q", p.name, found)
		}
		if !isNode {
			continue
		}

		ports := k.sh(`curl -fsS http://$1/metrics | grep -c '^parterre_tls_not_after_seconds'`, p.ports["admin"])
		if ports != "2" {
			k.t.Errorf("%s has certificates for %s ports", p.name, ports)
		}
	}
	if log, err := k.try(`grep 'open to all users' *.log`); err == nil {
		k.t.Error(log)
	}
}

// applyOverlayByMistake applies the overlay to nodes without TLS, and checks the effects that its page names.
func (k *kubelet) applyOverlayByMistake() {
	node := "http://" + k.addresses["parterre-2"]
	k.follow(k.readOverlay().makeAuthority + `
		kubectl apply -k ../kubernetes-tls -l part=nodes
		until curl -fs ` + node + `:9080/metrics | grep parterre_tls_not_after; do sleep 0.3; done`)
	poll.For(k.t, "status names the node with TLS", func() bool {
		_, err := k.try(`bash in-parterre-0 parterre status --data /data/parterre`)
		return err != nil && strings.Contains(err.Error(), "parterre-2 is unreachable")
	})

	if k.statusAt(node+":9080/readyz") == http.StatusOK {
		k.t.Error("the node with TLS is ready, so the rollout would go on")
	}
	if status := k.statusAt(node + ":8080/v1/charts"); status != http.StatusBadRequest {
		k.t.Errorf("a client without TLS gets %d", status)
	}
	k.sh(`bash in-parterre-0 parterre key make meanwhile --role seller --data /data/parterre`) // needs a majority
}

// stopAll stops the nodes, and the programs that would end at the sight of another cluster.
func (k *kubelet) stopAll() {
	k.follow(`kubectl delete deployment --all --cascade=foreground`)
	k.follow(`kubectl scale statefulset parterre --replicas 0
		kubectl wait --for=delete pod -l app=parterre,role=voter`)
}

// recoverFromDisk runs recover.yaml, and answers its question.
func (k *kubelet) recoverFromDisk() {
	k.follow(`kubectl apply -f recover.yaml
		until grep -s 'To continue' ~/parterre-recover.log; do sleep 0.3; done
		sed -n 's/^The newest surviving data is from \(.*\)\.$/\1/p' ~/parterre-recover.log >~/parterre-recover.input
		kubectl wait --for=jsonpath={.status.phase}=Succeeded pod/parterre-recover
		grep 'holds the new cluster' ~/parterre-recover.log`)
}

// restoreFromArchive runs restore.yaml, and lets the other voters join, as deploy/README.md says.
func (k *kubelet) restoreFromArchive() {
	k.follow(`sed '/--at=/d' restore.yaml | kubectl apply -f -
		kubectl wait --for=jsonpath={.status.phase}=Succeeded --timeout=2m pod/parterre-restore
		sed -i -e '/^  parterre-0: /,+2s#/data/parterre#/data/recovered#' \
			-e '/^  parterre-[12]: /,+3{s#/data/parterre#/data/joined#;s#cluster: .*#join: parterre-0.parterre-nodes:7080#}' \
			cluster.yaml
		kubectl apply -k ../kubernetes-tls -l part=nodes
		until [ $(kubectl get pod parterre-0 -o jsonpath={.status.phase}) = Running ]; do sleep 0.3; done`)

	// A command in the pod's network stands in for port-forward.
	k.follow(`export PARTERRE_KEY=` + k.boss + `
		member() { nsenter --net=` + k.named("parterre-0").root + `.net ` + k.built + `/parterre member "$@" \
			--endpoints https://localhost:8080 --ca ca.crt; }
		for node in parterre-1 parterre-2; do
			member add $node --peer $node.parterre-nodes:7080 --wait
			member promote $node
		done
		kubectl rollout status statefulset/parterre`)
	k.awaitHealth("/data/recovered")
}

func (k *kubelet) named(name string) *runningPod {
	for _, p := range k.pods {
		if p.name == name {
			return p
		}
	}
	k.t.Fatalf("no pod is named %s", name)
	return nil
}
