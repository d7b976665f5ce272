//go:build hosts

package tests

import (
	"regexp"
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestARecoveryStopsTheHostsThatWereOnlyCutOff(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		c := setUpBucketCluster(t, lab)
		former := c.sellAt(c.n1, c.n2)

		// A rehearsal has all of the live settings and keys, and archives to the live address.
		c.n2.Await(testhosts.Credentials + "parterre restore --from '" + c.bucket.Address("tickets") +
			"' --node n1 --peer 127.0.0.1:7081 --data rehearsal")
		c.n2.Run(`cp -r /etc/parterre copy; grep ^archive /etc/parterre/parterre.yaml >copy/parterre.yaml
			` + testhosts.Credentials + `parterre serve --config copy/parterre.yaml --node n1 --peer 127.0.0.1:7081 \
				--http 127.0.0.1:8081 --admin 127.0.0.1:9081 --data rehearsal --drain-delay 0s >log 2>&1 & echo $! >pid`)
		c.n2.Await("[ $(parterre backup list | grep -oE '[0-9a-f]{32}' | sort -u | wc -l) = 2 ]")
		former.awaitMore(5)
		c.n2.Run(stopRehearsal)

		c.isolateN3()
		former.awaitMore(3)
		c.recoverN3()
		successor := c.sellAt(c.n3)

		// Neither a start by hand nor a boot gets around the fence.
		c.n3.Run("systemctl start parterre")
		c.n3.Await("systemctl is-failed parterre")
		hasPrinted(t, c.n3.Run("journalctl -u parterre -n 1"), "run `sudo parterre setup`")
		refuses(t, c.n3, "<<<yes", "the archive still grows", "--stop-former")
		refuses(t, c.n3, "--stop-former <<<no", "not yes")
		former.awaitMore(3)
		if marks := c.bucket.List("tickets/server/replaced-"); len(marks) > 0 {
			t.Fatalf("nobody has agreed to %v", marks)
		}

		out := c.n3.Fails("parterre setup --stop-former <<<yes", "archives nothing more", "would be sold again")
		t.Log(out)
		for _, h := range []*testhosts.Host{c.n1, c.n2} {
			h.Await("systemctl is-failed parterre")
			hasPrinted(t, h.Run("journalctl -u parterre -n 1"), "has replaced this server")
		}

		advised := regexp.MustCompile(`(?s)mv -T.*--data \S+`).FindString(out)
		c.n3.Run("export " + testhosts.Credentials + "\n" + advised)
		t.Log(c.n3.Run("parterre setup <<<yes"))
		c.n3.Run("parterre event state on_sale opening")
		successor.awaitMore(10)
		successor.sharesNoSeatWith(former)
		c.n3.Run("parterre setup </dev/null")
	})
}
