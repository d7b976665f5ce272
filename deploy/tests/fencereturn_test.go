//go:build hostslong

package tests

import (
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

// loseN1AndN2 switches those hosts off, and recovers n3.
func (c *bucketCluster) loseN1AndN2() {
	c.n1.Kill()
	c.n2.Kill()
	c.isolateN3()
	c.recoverN3()
}

func TestLostHostsThatComeBackSellNothing(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		c := setUpBucketCluster(t, lab)
		c.loseN1AndN2()

		c.n3.Kill()
		c.n3.Boot()
		c.n3.Await("systemctl is-failed parterre")
		refuses(t, c.n3, "</dev/null", "not yes")
		c.n3.KillBefore("enable --now parterre.service", "parterre setup <<<yes")
		token := testhosts.Token(c.n3.Run("parterre setup </dev/null"))

		for _, h := range []*testhosts.Host{c.n1, c.n2} {
			h.Boot()
			h.Fails("systemctl is-active parterre")
			h.Fails("parterre backup send", "has replaced this server")
		}
		former, successor := c.sellAt(c.n1, c.n2), c.sellAt(c.n3)
		successor.awaitMore(10)
		successor.sharesNoSeatWith(former)

		// The guide lets a former host join.
		const losesNothing = 0
		lab.Distance(c.n3, c.n1, 0, losesNothing)
		c.n1.Run(stopAndEmpty + "; parterre setup " + token)
	})
}

func TestARecoveryGoesOnWithoutItsBucketAndIsFencedLater(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		c := setUpBucketCluster(t, lab)
		c.loseN1AndN2()
		c.bucket.Stop()
		c.n3.Fails("parterre setup <<<no", "nothing is fenced", "was not started")
		c.n3.Fails("parterre setup <<<yes", "NOTHING IS FENCED", "ptj1_")
		sellsOverTLS(c.n3, c.key, 2)

		// The former cluster runs without its bucket, too.
		c.n1.Boot()
		c.n2.Boot()
		sellsOverTLS(c.n1, c.key, 3)
		c.bucket.Start()
		hasPrinted(t, c.n3.Run("parterre setup --stop-former <<<yes"), "ORDERS MAY BE MISSING", "parterre restore --from")
		for _, h := range []*testhosts.Host{c.n1, c.n2} {
			h.Await("systemctl is-failed parterre && test -e /var/lib/parterre-send/replaced")
		}

		// A node that has seen the mark stays off without its bucket.
		c.bucket.Stop()
		c.n1.Run("rm /var/lib/parterre-send/replaced; systemctl start parterre")
		c.n1.Await("systemctl is-failed parterre")
	})
}

func TestARestoreStopsACutOffServerAndCanBeUndone(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		former, fresh := lab.Host(1), lab.Host(2)
		former.Run(`echo 'archive-interval: 1s' >>/etc/parterre/parterre.yaml; install -d -o parterre /mnt/backup`)
		key := testhosts.RecoveryKey(former.Run("parterre setup --backup /mnt/backup"))
		former.Cut() // it still reaches the directory
		former.Run("(while sleep 0.2; do parterre key make k --role reader --events e$RANDOM || true; done) >/dev/null 2>&1 &")

		out := fresh.Run("parterre setup --restore /mnt/backup --stop-former <<<$'" + key + `\nyes'`)
		hasPrinted(t, out, "archives nothing more", "ORDERS MAY BE MISSING")
		former.Await("systemctl is-failed parterre && test -e /var/lib/parterre-send/replaced")

		fresh.Kill()
		former.Run("rm /mnt/backup/server/replaced-* /var/lib/parterre-send/replaced")
		former.Kill()
		former.Boot()
		former.Await("parterre key list")
	})
}
