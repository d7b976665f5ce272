//go:build hosts

package hosts

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/agekey"
	"github.com/parterre/parterre/internal/lastcopy"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

// changesNothing checks that a command fails with a message, and leaves the host's settings and directories alone.
func changesNothing(t *testing.T, h *testhosts.Host, command string, wants ...string) {
	t.Helper()
	const files = "find /etc/parterre /etc/systemd/system ! -type d -printf '%p %i %T@\n'; ls -d /var/lib/parterre*"
	before := h.Run(files)
	h.Fails(command, append(wants, "nothing was changed")...)
	if after := h.Run(files); after != before {
		t.Fatalf("%s has changed files:\n%s\nbecame\n%s", command, before, after)
	}
}

// staysOff checks that a replaced server runs nothing, and sends no copy.
func staysOff(h *testhosts.Host) {
	for _, unit := range []string{"parterre", "parterre-shop"} {
		h.Fails("systemctl is-active " + unit)
		h.Fails("systemctl start " + unit)
	}
	h.Fails("parterre backup send", "a restore has replaced this server")
}

func TestALostServerComesBackWithItsLaterSales(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		s, lost, fresh := startServices(t, lab), lab.Host(1), lab.Host(2)
		address := lab.ObjectStore().Address("tickets")
		printed := s.setUpShop(lost, testhosts.Credentials, "--backup '"+address+"'")
		e2e.HasAll(t, "the setup", printed, "This node encrypts its archive")
		key := testhosts.RecoveryKey(printed)
		s.openSale(lost)
		s.staffPage("/staff/").SavesAccount("CH93 0076 2011 6238 5295 7", "ch")
		buyers := []*e2e.Buyer{s.sell("anna")}
		lost.Run("systemctl is-active parterre-send.timer; systemctl start parterre-send")
		for _, name := range []string{"ben", "cleo", "dora", "emil"} {
			buyers = append(buyers, s.sell(name))
		}

		command := s.backupCommands("Replace a lost server", address)[0]
		restore := answering(key, "yes") + command
		other, err := agekey.Generate()
		e2e.Succeeds(t, err)
		s.prepare(fresh)
		changesNothing(t, fresh, answering(other.String(), "yes")+command, "not that of the backups")
		changesNothing(t, fresh, answering(key[:60], "yes")+command, "incomplete or mistyped")
		changesNothing(t, fresh, restore+" --copy yesterday", "no such copy", "server/n1/")
		changesNothing(t, fresh, restore, "still answers at 10.0.0.1")
		changesNothing(t, lost, restore, "this host has a shop")
		s.awaitArchive(lost, address)
		lost.Kill()

		fresh.KillBefore("enable --now parterre.service", restore)
		changesNothing(t, fresh, "parterre-shop setup "+shopURL+withPebble, "a restore is unfinished")
		fresh.KillAfter("enable --now parterre-shop.service", restore+" >/tmp/printed")
		out := fresh.Run("cat /tmp/printed; " + restore)
		t.Log(out)
		e2e.HasAll(t, "the restore", out, "from the cluster: 4", "Next invoice: 10000", "Restored "+shopURL, "relay rejoin",
			"parterre-shop setup "+shopURL)
		s.useNode(fresh)
		s.keeps(buyers...)
		e2e.NewBuyer(t).Get(buyers[0].At.String()).Sees("anna@buyer.test")
		s.goOnSelling()
		s.keeps(append(buyers, s.sell("fritz"))...)
		fresh.Run("systemctl start parterre-send parterre-shop-backup parterre-backup")
		lost.Boot()
		staysOff(lost)
		// As for a server that could not ask the address when it started: its node finds the mark, and ends the shop.
		lost.Run(`rm /var/lib/parterre-send/replaced
			printf '[Service]\nType=oneshot\nExecStart=/bin/false\n' >/etc/systemd/system/parterre-fence.service
			systemctl daemon-reload; systemctl start parterre-shop parterre`)
		lost.Await("systemctl is-failed parterre && ! systemctl is-active parterre-shop")
		lost.Fails("systemctl start parterre-send")
		staysOff(lost)
	})
}

func TestARunningShopGetsAnAddressAndOutlastsItsFailure(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const warning = "No backup has left this server"
		s, bucket, h, second := startServices(t, lab), lab.ObjectStore(), lab.Host(1), lab.Host(2)
		address := bucket.Address("tickets")
		h.Run(withoutDraining)
		s.setUpShop(h, "", "")
		h.Run("systemctl start parterre-shop-backup; cp /var/lib/parterre-backup/shop/latest /root/before-all-events")
		s.openSale(h)
		anna := s.sell("anna")
		s.staffPage("/staff/").Says(warning+" yet", "sudo parterre setup --backup")
		changesNothing(t, h, answering("")+"parterre setup --backup '"+address+"'", "needs credentials")
		changesNothing(t, h, answering("wrong", "wrong")+"parterre setup --backup '"+address+"'", "credentials may list")
		changesNothing(t, h, "parterre setup --backup /var/lib/parterre-backup", "would be lost with it")
		t.Log(h.Run(s.backupCommands("Keep copies elsewhere", address)[0]))
		s.awaitShop()
		s.staffPage("/staff/").Lacks(warning)
		e2e.HasAll(t, "the secrets", h.Run("cd /etc/parterre; stat -c '%n %a %U' *"),
			"environment 600 root", "recovery.key 600 root", "recovery.pub 640 root", "archive.key 640 root")
		second.Fails(testhosts.Credentials+"parterre backup verify --archive '"+address+"'", "is encrypted")
		lab.Resolve("second.example", second)
		changesNothing(t, second, testhosts.Credentials+"parterre-shop setup https://second.example"+withPebble+
			" --backup '"+address+"'", "another installation")

		bucket.Stop()
		h.Run("date -u -d '181 minutes ago' +%FT%TZ >" + lastcopy.File)
		h.Fails("parterre backup send", "Check that the bucket exists")
		ben := s.sell("ben")
		s.staffPage("/staff/").Says(warning+" for over three hours", "sudo parterre backup send")
		bucket.Start()
		h.Await("systemctl start parterre-send")
		s.staffPage("/staff/").Lacks(warning)

		// A path that a service or a restored copy has chosen opens none of root's files.
		h.Run("echo 'encryption-key-file: /etc/parterre/recovery.key' >>/etc/parterre/parterre.yaml")
		h.Fails("parterre backup send", "recovery.key: permission denied")
		h.Run(`sed -i '$d' /etc/parterre/parterre.yaml
			cp /var/lib/parterre-shop/shop.keys /var/lib/parterre-backup/shop/hourly /root
			sed -i.own 's#^database:.*#database: /root/hourly#; s#^keys:.*#keys: /root/shop.keys#' /etc/parterre/shop.yaml`)
		h.Fails("parterre backup send", "the backup failed")
		h.Run("mv /etc/parterre/shop.yaml{.own,}")

		cleo := s.sell("cleo")
		s.mendDamage(h)
		s.mendDeletion(h)
		s.keeps(anna, ben, cleo)
		e2e.NewBuyer(t).Get(ben.At.String()).Sees("ben@buyer.test")

		h.Run("parterre-shop setup " + shopURL + withPebble + " --backup none")
		h.Fails("systemctl is-active parterre-send.timer")
		s.awaitShop()
		s.staffPage("/staff/").Lacks(warning)

		out := h.Run("parterre-shop restore /root/before-all-events")
		e2e.HasAll(t, "the restore", out, "has no purchases", "from the cluster: 3")
		e2e.HasAll(t, "the setup", h.Run("parterre-shop setup "+shopURL+withPebble), "/staff/link/")
		s.keeps(anna, ben, cleo)
	})
}

// mendDeletion deletes the shop's database, so that the shop creates an empty one, and follows the backups' advice.
func (s *services) mendDeletion(h *testhosts.Host) {
	h.Run("systemctl stop parterre-shop; rm /var/lib/parterre-shop/shop.db*; systemctl start parterre-shop")
	h.Await("journalctl -u parterre-shop | grep 'parterre-shop recover'")
	h.Fails("parterre backup send", "hourly has some", "sudo parterre-shop restore")
	h.Fails("systemctl start parterre-shop-backup")
	h.Run("parterre-shop restore --new-payment-account")
}

// mendDamage damages the shop's database, and follows the shop's advice.
func (s *services) mendDamage(h *testhosts.Host) {
	restore := s.backupCommands("Restore a backup", "")[0]
	changesNothing(s.t, h, restore, "not damaged")
	changesNothing(s.t, h, restore+" /etc/parterre/parterre.yaml", "cannot be restored")
	h.Run(`systemctl stop parterre-shop
		dd if=/dev/zero of=/var/lib/parterre-shop/shop.db bs=4096 seek=1 count=400 conv=notrunc
		systemctl start parterre-shop`)
	h.Await("systemctl is-failed parterre-shop; journalctl -u parterre-shop | grep '" + restore + "'")
	h.KillAfter("disable --now parterre-shop.service", "parterre-shop restore")
	h.KillBefore("enable --now parterre-shop.service", "parterre-shop restore")
	changesNothing(s.t, h, "parterre-shop setup "+shopURL+withPebble, "unfinished", restore)
	e2e.HasAll(s.t, "the restore", h.Run(restore), "parterre-shop setup "+shopURL)
	h.Run(`cd /var/lib/parterre-shop; ls old.*/shop.db; [ -z "$(find . ! -user parterre-shop)" ]`)
}

func TestTheShopsLostHostJoinsTheSurvivors(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		const address = "/mnt/our backups"
		s, n1, n2, n3, fresh := startServices(t, lab), lab.Host(1), lab.Host(2), lab.Host(3), lab.Host(4)
		fresh.Run(withoutDraining)
		n1.Run(withoutDraining + "; mkdir '" + address + "'")
		changesNothing(t, n1, "parterre setup --backup '"+address+"'", "sudo chown")
		n1.Run("chown parterre: '" + address + "'")
		key := testhosts.RecoveryKey(s.setUpShop(n1, "", "--backup '"+address+"'"))
		s.openSale(n1)
		anna := s.sell("anna")
		join := "parterre setup " + testhosts.Token(n1.Run("parterre setup --address 10.0.0.1"))
		n2.Run(join)
		n3.Run(join) // its copy is the newest, and has no shop
		n3.Run("grep '^archive-interval:.*4s' /etc/parterre/parterre.yaml")
		s.awaitShop()
		ben := s.sell("ben")
		n1.Kill()

		s.prepare(fresh)
		changesNothing(t, fresh, answering(key, "yes")+s.backupCommands("Replace a lost server", address)[0],
			"add a token from `parterre member token`")
		commands := s.backupCommands("Replace the shop's host in a cluster", address)
		restore := strings.Replace(commands[1], "ptj1_…", testhosts.Token(n2.Await(commands[0])), 1)
		changesNothing(t, fresh, answering(key, "no")+restore, "not yes")
		fresh.KillBefore("restart parterre.service", answering(key, "yes")+restore)
		t.Log(fresh.Run(answering(key, "yes") + restore))
		fresh.Run("grep '^trusted-proxies:.*10.0.0.4' /etc/parterre/parterre.yaml")
		e2e.HasAll(t, "the next setup", fresh.Run("parterre setup"), "n2, n3 and n4 vote", "The shop uses https://10.0.0.2")
		s.Core = lab.Client(s.key, n2)
		s.awaitShop()
		s.keeps(anna, ben, s.sell("cleo"))
		fresh.Await("parterre status")
		n1.Boot()
		staysOff(n1)
		n2.Await("systemctl start parterre-send")
	})
}
