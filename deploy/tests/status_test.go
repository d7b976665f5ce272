//go:build hosts

package tests

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

// The table in cmd/parterre/status_onestep_test.go has the causes that need neither root nor systemd.
func TestStatusAndSetupNameWhatWouldStopTheCluster(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		n1, n2, n3 := lab.Host(1), lab.Host(2), lab.Host(3)
		n3.Run(`mkdir -p /var/lib/parterre /etc/systemd/system/parterre.service.d
			mount -t tmpfs -o size=200m,mode=700,uid=$(id -u parterre) disk /var/lib/parterre
			printf '[Service]\nRestartSec=1s\n' >/etc/systemd/system/parterre.service.d/override.conf; systemctl daemon-reload`)
		join := "parterre setup " + testhosts.Token(n1.Run("echo 'archive: none' >>/etc/parterre/parterre.yaml; parterre setup"))
		n2.Run(join)
		hasPrinted(t, n3.Run(join), "vote: any one may fail")

		n2.Run("ip route add prohibit 10.0.0.3")
		awaitWarning(n1, "n2 cannot reach n3 at 10.0.0.3:7080.*firewall")
		out := n1.Run("parterre setup")
		hasPrinted(t, out, "n1, n2 and n3 vote.", "n3 cannot reach n2 at 10.0.0.2:7080", "firewall")
		if strings.Contains(out, "may fail") || strings.Contains(out, "remove") {
			t.Errorf("setup with a closed port:\n%s", out)
		}
		n2.Run("ip route delete prohibit 10.0.0.3")

		n3.Run("fallocate -l 160M /var/lib/parterre/filler")
		awaitWarning(n1, "n3: space: the disk of /var/lib/parterre is nearly full")
		n3.Run("rm /var/lib/parterre/filler")

		const crash = `pid=$(systemctl show -P MainPID parterre); [ $pid != 0 ]; kill -KILL $pid`
		n3.Await(crash + "; parterre status 2>&1 | grep 'systemd keeps starting it.*journalctl -u parterre'")
		n3.Await(crash + "; [ $(systemctl show -P NRestarts parterre) -ge 2 ]")
		awaitWarning(n3, "has failed and restarted . times.*journalctl -u parterre")

		n3.Run("systemctl stop parterre")
		n3.Fails("parterre status", "is stopped (inactive)", "journalctl -u parterre", "systemctl start parterre")
		n3.Run("echo 'mistyped: 1' >>/etc/parterre/parterre.yaml; systemctl start parterre")
		n3.Await("(parterre member list || true) 2>&1 | grep 'service parterre has failed: .*journalctl -u parterre'")
		awaitWarning(n1, "n3 is unreachable.*journalctl -u parterre")
	})
}

// awaitWarning waits until `parterre status` exits with 1, and prints a line that matches a pattern.
func awaitWarning(h *testhosts.Host, pattern string) {
	h.Await("code=0; parterre status >status 2>&1 || code=$?; cat status; [ $code = 1 ]; grep '" + pattern + "' status")
}
