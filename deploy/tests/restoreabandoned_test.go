//go:build hostslong

package tests

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestAnAbandonedRestoreStopsNoServerThatHasRunSince(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const listArchive = "parterre backup list --archive file:///mnt/backup"
		former, fresh := lab.Host(1), lab.Host(2)
		former.Run(`echo 'archive-interval: 1s' >>/etc/parterre/parterre.yaml; install -d -o parterre /mnt/backup`)
		key := testhosts.RecoveryKey(former.Run("parterre setup --backup /mnt/backup"))
		former.Kill()
		restore := "parterre setup --restore /mnt/backup <<<$'" + key + `\nyes'`
		listFormer := listArchive + "/" + fresh.Run("basename $(dirname /mnt/backup/*/cluster.json)")
		fresh.KillAfter("enable --now parterre.service", restore+" >printed")
		fresh.Run("grep 'no rehearsal' printed; " + listFormer + " | awk 'END {print $NF}' >restored")

		former.Boot()
		former.Await("parterre key make later --role reader")
		fresh.Await("[ $(" + listFormer + " | awk 'END {print $NF}') -gt $(cat restored) ]")
		former.Kill()
		fresh.Await("parterre key make newest --role reader")
		fresh.Run("systemctl restart parterre") // a stop archives everything
		lab.Host(3).Fails(strings.Replace(restore, "yes", "no", 1), "of an unfinished restore", "not yes")
		former.Boot()
		fresh.Fails(restore, "has run since this restore began")
		fresh.Run("ls /mnt/backup/server/replaced-*")
		fresh.Fails("systemctl is-enabled parterre")
		fresh.Fails("systemctl is-active parterre")
		former.Await("systemctl start parterre-send; systemctl is-active parterre")
	})
}
