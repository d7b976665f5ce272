//go:build hosts

package tests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

// answersAs checks that a client accepts a host's API under a name, at one of the host's addresses.
func answersAs(h *testhosts.Host, name, address string) {
	h.Run(fmt.Sprintf("curl -fsS --cacert /etc/parterre/ca.crt --connect-to ::%s: https://%s:8080/readyz", address, name))
}

func TestClientsReachTheAPIByNameAndAtASecondAddress(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const name, process = "nodes.tickets.example", "systemctl show -P MainPID parterre"
		n1, n2, fresh := lab.Host(1), lab.Host(2), lab.Host(3)
		for i, h := range []*testhosts.Host{n1, n2} {
			h.Run(fmt.Sprintf("ip address add 192.168.1.%d/24 dev eth0", i+1))
			h.Run(`printf 'drain-delay: 0s\narchive-interval: 1s\n' >>/etc/parterre/parterre.yaml`)
		}
		refuses(t, n1, "--address n1.test", "--http-names n1.test")
		refuses(t, n1, "--address 10.0.0.1 --http-address 192.168.1.2", "no address of this host")
		refuses(t, n1, "--address 10.0.0.1 --http-plain --http-names n1.test", "leave the names out")

		founded := n1.Run("install -d -o parterre /mnt/backup\n" +
			"parterre setup --address 10.0.0.1 --backup /mnt/backup --http-address 192.168.1.1 --http-names " + name)
		answersAs(n1, name, "192.168.1.1")
		answersAs(n1, "192.168.1.1", "192.168.1.1")

		join := "parterre setup --http-address 0.0.0.0 --http-names n2.test " + testhosts.Token(founded)
		hasPrinted(t, n2.Run(join), "runs at https://10.0.0.2:8080", "not valid for 192.168.1.2")
		before := n2.Run(process)
		n2.Run(join)
		hasPrinted(t, n2.Run(process), before)
		answersAs(n2, name, "192.168.1.2")
		answersAs(n2, "n2.test", "10.0.0.2")

		hasPrinted(t, n2.Run("curl 'localhost:9080/readyz?verbose'"), "address") // as the runbook says

		// The host's address changes.
		n2.Run("systemctl stop parterre; ip address del 10.0.0.2/24 dev eth0")
		n2.Fails("parterre config check", "peer: 10.0.0.2:7080", "Move a node")
		refuses(t, n2, "", "peer: 10.0.0.2:7080", "Move a node")
		n2.Kill()
		n1.Await("parterre member remove n2")

		// A running node changes, although the first run is killed before the restart.
		change := strings.TrimPrefix(commandsOf(t, "install")[3], "sudo ")
		n1.KillBefore("try-restart parterre.service", change)
		hasPrinted(t, n1.Run(change), "also valid for "+name+", 192.168.1.1")
		answersAs(n1, "192.168.1.1", "192.168.1.1")
		answersAs(n1, name, "10.0.0.1")

		n1.Await("parterre backup send")
		n1.Kill()
		fresh.Run(`printf '%s\n' ` + testhosts.RecoveryKey(founded) + " yes | parterre setup --restore /mnt/backup " +
			"--copy $(cd /mnt/backup; ls server/n1/*.age | tail -1)")
		answersAs(fresh, name, "10.0.0.3")
		answersAs(fresh, name, "127.0.0.1")
	})
}
