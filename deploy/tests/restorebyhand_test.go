//go:build hostslong

package tests

import (
	"testing"

	"github.com/parterre/parterre/internal/lastcopy"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestAClusterThatWasFoundedByHandComesBack(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const ownDirectory = `install -d -m 700 -o parterre /srv/node; mkdir -p /etc/systemd/system/parterre.service.d
			printf '[Service]\nReadWritePaths=/srv/node\n' >/etc/systemd/system/parterre.service.d/override.conf
			`
		hosts := []*testhosts.Host{lab.Host(1), lab.Host(2), lab.Host(3)}
		n1 := hosts[0]
		lab.ConfigureByHand(hosts...)
		for _, h := range hosts {
			h.Run(ownDirectory + `cd /etc/parterre
				sed -i 's#^data:.*#data: /srv/node\ndrain-delay: 0s\narchive-interval: 1s#' parterre.yaml
				systemctl enable --now parterre`)
		}
		n1.Await("parterre status --data /srv/node; install -d -o parterre /mnt/backup")
		key := testhosts.RecoveryKey(n1.Run("parterre setup --backup /mnt/backup"))
		for _, h := range hosts[1:] {
			h.Write("/etc/parterre/recovery.pub", n1.Read("/etc/parterre/recovery.pub"))
			h.Await("parterre setup --backup /mnt/backup")
		}
		n1.Await("parterre backup verify --archive file:///mnt/backup")
		n1.Await("install -d -m 777 -o parterre /etc/parterre/open; parterre backup send")
		for _, h := range hosts {
			h.Kill()
		}

		restore := "parterre setup --restore /mnt/backup --copy $(cd /mnt/backup; ls server/n1/*.age | tail -1) <<<$'" +
			key + `\nyes'`
		lab.Host(4).Fails(restore, "nothing was changed", "give this host those addresses")
		n1.Replace()
		n1.Fails(restore, "nothing was changed", "create that directory")
		n1.Run(ownDirectory + restore + ` >printed; grep 'This node is alone' printed
			stat -c '%U %a' /etc/parterre/open | grep 'root 755'`)

		// A copy does not count while the node cannot archive.
		n1.Run("chmod -R a-w /mnt/backup; parterre key make late --role operator --data /srv/node")
		n1.Await("rm -f " + lastcopy.File + "; parterre backup send 2>&1 | grep 'sales do not reach the address'")
		n1.Fails("ls " + lastcopy.File)
	})
}
