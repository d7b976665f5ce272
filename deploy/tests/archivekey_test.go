//go:build hosts

package tests

import (
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestTheArchiveIsNoKeyToTheCluster(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		live, other, fresh := lab.Host(1), lab.Host(2), lab.Host(3)
		live.Run(`printf 'drain-delay: 0s\narchive-interval: 1s\n' >>/etc/parterre/parterre.yaml
			install -d -o parterre /mnt/backup`)
		out := live.Run("parterre setup --backup /mnt/backup")
		key, recoveryKey := testhosts.Key(out), testhosts.RecoveryKey(out)
		liveID := live.Run("basename $(dirname /mnt/backup/*/cluster.json)")
		sellsOverTLS(live, key, 1)

		// The credentials alone make no copy of the cluster, on which links and invitations could be signed.
		const restoreCopy = "parterre restore --from file:///mnt/backup --node n1 --peer 127.0.0.1:7081 --data rehearsal"
		other.Fails(restoreCopy, "is encrypted", "--recovery-key-file")
		other.Run(`test ! -e rehearsal; [ -z "$(grep -rL ^age-encryption /mnt/backup/*/0)" ]`)

		// The manual's rehearsal needs the recovery key. Without the archive's key, it adds nothing to the address.
		other.Run("echo " + recoveryKey + " >recovery.key\n" + commandsOf(t, "restore")[2])
		other.Run("parterre backup verify --archive file:///mnt/backup --recovery-key-file recovery.key")
		serveRehearsal(other, "")
		other.Await("grep 'writes nothing plain' log")
		other.Run(stopRehearsal + "; [ $(ls /mnt/backup/*/cluster.json | wc -l) = 1 ]")

		// The live server sells two more orders, and is lost.
		sellsOverTLS(live, key, 2)
		sellsOverTLS(live, key, 3)
		other.Write("/etc/archive.key", live.Read("/etc/parterre/archive.key"))
		live.Run("systemctl stop parterre")
		live.Kill()

		// A stranger plants a plain archive with newer entries, and one that is encrypted with another key.
		other.Run("mv rehearsal kept; age-keygen -o own.key")
		for _, flags := range []string{"--partitions 1", "--partitions 2 --archive-key-file own.key"} {
			archiveRehearsal(other, flags)
			other.Run("rm -r rehearsal")
		}
		restore := func(answer string) string {
			return "--restore /mnt/backup <<<$'" + recoveryKey + `\n` + answer + "'"
		}

		// A rehearsal that has kept all settings archives last. It could be a successor, so the operator decides.
		other.Run("mv kept rehearsal")
		archiveRehearsal(other, "--archive-key-file /etc/archive.key")
		out = refuses(t, fresh, restore("yes"), "another cluster may be later", "--cluster ID", "made of "+liveID,
			"its archive is not encrypted", "keys do not open its archive")
		planted := regexp.MustCompile(`Skipping the cluster (\w+): its archive is not`).FindStringSubmatch(out)[1]
		refuses(t, fresh, restore("yes")+" --cluster "+planted, "is not encrypted")

		rehearsed := regexp.MustCompile(`(\w+) up to \S+ \(made of`).FindStringSubmatch(out)[1]
		fresh.Run("rm -r /mnt/backup/" + rehearsed)
		hasPrinted(t, fresh.Run("parterre setup "+restore("yes")), "The cluster is "+liveID, "This node encrypts its archive")
		fresh.Run(`[ $(parterre order list opening -o json | grep -c '"order":') = 3 ]; parterre backup verify`)
		if keys := fresh.Run("parterre key list"); strings.Contains(keys, "planted") {
			t.Errorf("the restored cluster has a stranger's key:\n%s", keys)
		}
	})
}

func TestASetupFailsUntilACopyHasTheArchivesKey(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		h := lab.Host(1)
		h.Run(`printf 'drain-delay: 0s\narchive-interval: 1s\n' >>/etc/parterre/parterre.yaml
			install -d -o parterre /mnt/backup /mnt/backup/server /mnt/plain; touch /mnt/backup/server/n1
			parterre setup`)

		// The node gets a plain archive, as release 1.0.0 has left it. The same address stays plain.
		h.Run(`sed -i 's#^archive-key-file:.*#archive: file:///mnt/plain#' /etc/parterre/parterre.yaml
			rm /etc/parterre/archive.key`)
		letServiceWrite(h, "/mnt/plain")
		hasPrinted(t, h.Run("parterre setup --backup /mnt/plain"), "Warning: the archive is not encrypted")
		h.Run("journalctl -u parterre | grep 'archive is not encrypted'")
		h.Await("(parterre status || true) | grep '^note: n1: backup: the archive is not encrypted'")

		// A key by hand encrypts no archive in place.
		h.Run(`age-keygen -o /etc/parterre/own.key; chown parterre /etc/parterre/own.key
			echo 'archive-key-file: /etc/parterre/own.key' >>/etc/parterre/parterre.yaml`)
		refuses(t, h, "--backup /mnt/plain", "not encrypted, and this node encrypts")
		h.Fails("parterre setup", "would not open the archive", "an object is not encrypted")
		h.Run("sed -i '/^archive-key-file:/d' /etc/parterre/parterre.yaml")

		h.Fails("parterre setup --backup /mnt/backup", "no copy was sent", "unfinished")
		h.Run("rm /mnt/backup/server/n1")
		hasPrinted(t, h.Run("parterre setup --backup /mnt/backup"), "opened with the recovery key. Its key opens")
		h.Run(`parterre backup create --archive file:///mnt/backup; parterre backup verify
			[ -z "$(grep -rL ^age-encryption /mnt/backup/*/0)" ]`)
		refuses(t, h, "--backup /mnt/plain", "not encrypted, and this node encrypts")

		// An address that was set by hand has no owner's mark. A new recovery key would not open its archive.
		h.Run("cp /etc/parterre/archive.key stolen.key; rm -r /etc/parterre/recovery.* /mnt/backup/server")
		refuses(t, h, "--backup /mnt/backup", "the key from this setup would not open")

		// A new recovery key brings a new key for the archive, so a stolen disk opens nothing at the new address.
		hasPrinted(t, h.Run("install -d -o parterre /mnt/next; parterre setup --backup /mnt/next"), "former key is kept")
		h.Run(`parterre backup verify
			parterre backup verify --archive file:///mnt/backup --archive-key-file /etc/parterre/archive.key.until-*`)
		h.Fails("parterre backup verify --archive-key-file stolen.key", "none of the given keys opens")
	})
}
