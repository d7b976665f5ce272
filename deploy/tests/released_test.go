//go:build hosts

package tests

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

// serverFixture has the directory of a node's backup address, the files of its host as files.tar, and a givenBySetup.
const serverFixture = "server.tar.gz"

// givenBySetup is what a release has given to its operator.
type givenBySetup struct {
	RecoveryKey, APIKey string
	Orders              []string
}

// TestRecordReleaseServer keeps a host after `parterre setup --backup`: its authority, keys, settings and data, which
// has the key of a token for joining, and its backups. One sale is later than the last copy.
func TestRecordReleaseServer(t *testing.T) {
	released.Recording(t)
	testhosts.Run(t, func(lab *testhosts.Lab) {
		h, dir := lab.Host(1), t.TempDir()
		h.Run("echo 'drain-delay: 0s' >>/etc/parterre/parterre.yaml; install -d -o parterre /mnt/backup")
		out := h.Run("parterre setup --backup /mnt/backup")
		given := givenBySetup{RecoveryKey: testhosts.RecoveryKey(out), APIKey: testhosts.Key(out)}
		sellsOverTLS(h, given.APIKey, 1)
		h.Run("parterre backup send")
		sellsOverTLS(h, given.APIKey, 2)
		given.Orders = regexp.MustCompile(`"order": *"[^"]+"`).FindAllString(h.Run(listOrders), -1)
		hasPrinted(t, h.Run("parterre key list"), "join")
		h.Await(`applied=$(parterre status -o json | grep -m 1 '"applied"' | tr -dc 0-9)
			[ $(parterre backup list | awk 'END {print $NF}') -ge $applied ]`)

		h.Run(`systemctl stop parterre
			tar -c --sparse -f /mnt/files.tar -C / etc/parterre var/lib/parterre var/lib/parterre-send \
				$(cd / && find etc/systemd/system -path '*parterre*' ! -type d)`)
		lab.Shell(`cp -r mnt/backup mnt/files.tar "$1"`, dir)
		released.WriteJSON(t, filepath.Join(dir, "given.json"), given)
		released.Save(t, serverFixture, released.Pack(t, dir))
	})
}

const listOrders = "parterre order list opening -o json"

// onReleasedServer runs a test for each release, on an empty host that has the release's backups in /mnt/backup, and
// the files of the release's host in /mnt/files.tar.
func onReleasedServer(t *testing.T, test func(t *testing.T, h *testhosts.Host, given givenBySetup)) {
	for _, file := range released.Files(t, serverFixture) {
		t.Run(released.Release(file), func(t *testing.T) {
			testhosts.Run(t, func(lab *testhosts.Lab) {
				h, dir := lab.Host(1), released.Unpack(t, file)
				var given givenBySetup
				released.ReadJSON(t, filepath.Join(dir, "given.json"), &given)
				if len(given.Orders) == 0 {
					t.Fatal("the fixture names no order")
				}

				lab.Shell(`cp -r "$1/backup" "$1/files.tar" mnt`, dir)
				h.Run("chown -R parterre: /mnt/backup")
				test(t, h, given)
			})
		})
	}
}

func TestAReleasedServerGoesOn(t *testing.T) {
	onReleasedServer(t, func(t *testing.T, h *testhosts.Host, given givenBySetup) {
		h.Run(`tar -x -f /mnt/files.tar -C /
			sudo -u parterre parterre moved --data /var/lib/parterre
			systemctl daemon-reload; systemctl start parterre`)
		hasPrinted(t, h.Await(listOrders), given.Orders...)
		sellsOverTLS(h, given.APIKey, 3)
		h.Await("parterre backup send")
	})
}

func TestAReleasedClusterComesBackFromItsBackup(t *testing.T) {
	onReleasedServer(t, func(t *testing.T, h *testhosts.Host, given givenBySetup) {
		h.Run(`printf '%s\n' ` + given.RecoveryKey + " yes | parterre setup --restore /mnt/backup")
		hasPrinted(t, h.Await(listOrders), given.Orders...)
		h.Run("parterre event state on_sale opening")
		sellsOverTLS(h, given.APIKey, 3)
	})
}
