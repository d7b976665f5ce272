//go:build hosts

package tests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestTokensAndPreferencesWaitForAnOlderMember(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const ready = "curl -fs 127.0.0.1:9080/readyz"
		guide := commandsOf(t, "upgrade")
		useAuthority := "cd /mnt\n" + guide[0] + " &&\n" + guide[1]
		n1, n2, n3, other := lab.Host(1), lab.Host(2), lab.Host(3), lab.Host(4)
		lab.ConfigureByHand(n1, n2, n3)
		n3.Run("cp /media/0.4.0/parterre /usr/bin")
		other.Run("cp /media/0.4.0/parterre /usr/bin; systemctl start parterre")
		joinAtOnce(t, "echo 'drain-delay: 0s' >>/etc/parterre/parterre.yaml; systemctl start parterre", n1, n2, n3)
		n3.Await(ready)
		for _, arguments := range []string{"", "--address 10.0.0.1", "--http-names nodes.test"} {
			refusal := refuses(t, n1, arguments, "From a hand-made cluster to setup")
			if strings.Contains(refusal, "remove that line") {
				t.Errorf("the refusal has further advice:\n%s", refusal)
			}
		}
		n1.Run(useAuthority)
		n2.Run(useAuthority)
		for _, command := range []string{"token", "prefer n1"} {
			t.Log(n1.Await("if parterre member " + command + " 2>refusal; then exit 1; fi; cat refusal; grep -q 'level.*n3' refusal"))
		}

		n3.Run("dpkg --install /media/parterre.deb\n" + useAuthority)
		n1.Await("parterre member raise-level")
		n1.Await("parterre member prefer n1")
		n1.Await("[ $(parterre status | grep -c renews) = 3 ]")
		token := testhosts.Token(n1.Await("parterre member token"))

		other.Await(ready)
		other.Run("systemctl stop parterre; dpkg --install /media/parterre.deb")
		refuses(t, other, token, "/var/lib/parterre")
		other.Replace()
		hasPrinted(t, other.Run("parterre setup "+token), "n4")
	})
}

func TestAnUpgradedServerGrowsOverIPv6(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const grow = "parterre setup --address fd00::1 --backup none"
		n1, abandoned, n3, n4 := lab.Host(1), lab.Host(2), lab.Host(3), lab.Host(4)
		for i, h := range []*testhosts.Host{n1, abandoned, n3, n4} {
			h.Run(fmt.Sprintf("ip address add fd00::%d/64 dev eth0 nodad", i+1))
			h.Run("echo 'drain-delay: 0s' >>/etc/parterre/parterre.yaml")
		}
		n1.Run("cp /media/0.4.0/parterre /usr/bin; systemctl enable --now parterre")
		key := testhosts.Key(n1.Await("parterre key make shop --role seller --data /var/lib/parterre"))
		n1.Run("dpkg --install /media/parterre.deb")
		refuses(t, n1, "--address fd00::1", "raise-level")
		n1.Run("systemctl restart parterre")
		n1.Await("parterre member raise-level")

		// The node starts, as after a power cut, when its data has the new address and its settings have the old one.
		const obstacle = "/etc/parterre/parterre.yaml.partial"
		n1.Fails("mkdir -p "+obstacle+"/full; "+grow, obstacle)
		n1.Run("rm -r " + obstacle + "; systemctl start parterre")
		n1.Await("! systemctl is-active parterre || curl -fs 127.0.0.1:9080/readyz")
		join := "parterre setup " + testhosts.Token(n1.Run(grow))
		abandoned.KillBefore("enable --now parterre.service", join)
		hasPrinted(t, joinAtOnce(t, join, n3, n4), "n1, n3 and n4 vote", "parterre member remove n2")
		n3.Run("curl -fsS --cacert /etc/parterre/ca.crt -H 'Authorization: Bearer " + key + "' https://[fd00::4]:8080/v1/events")
		n1.Await("parterre member remove n2")
		n1.Run("dpkg --install /media/parterre.deb; systemctl restart parterre")
		n1.Await("parterre status")

		n1.Run("systemctl stop parterre")
		n3.Await("parterre member remove n1")
		n1.Fails("parterre setup", "n1 was removed", "Replace a lost node")
		refuses(t, n1, "", "nothing was changed", "n1 was removed")
	})
}
