package cluster_test

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
)

// makeKey makes an API key and returns its text.
func makeKey(t *testing.T, c *clustertest.Cluster, role string) string {
	t.Helper()
	waitLevel(c)
	k := access.Key{Name: role, Roles: []string{role}}
	text := k.MakeSecret()
	if _, _, err := c.Node(0).PutKey(within(t, long), k); err != nil {
		t.Fatal(err)
	}
	return text
}

// gatewayConfig returns the configuration of a gateway that joins by itself. Its fatal error is sent to fatal.
func gatewayConfig(t *testing.T, c *clustertest.Cluster, key string, fatal chan<- error) cluster.Config {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	config := cluster.Config{
		Node: cluster.NewGatewayName(), Dir: t.TempDir(), Listener: l, Role: cluster.RoleGateway, JoinKey: key,
		OnFatal: func(err error) { fatal <- err },
	}
	for _, m := range c.Config(0).Members {
		config.Join = append(config.Join, m.Peer)
	}
	return config
}

func startGateway(t *testing.T, c *clustertest.Cluster, config cluster.Config) *cluster.Node {
	t.Helper()
	n, err := cluster.Start(within(t, long), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Close() })
	c.Wait("the gateway to be ready", func() (bool, string) { return n.Ready(), fmt.Sprintf("%+v", n.Checks()) })
	return n
}

const onlyFounders = "n1 voter 3, n2 voter 3, n3 voter 3"

func TestAGatewayComesAndGoesByItselfAndNobodyRemembersItsName(t *testing.T) {
	c := clustertest.Start(t, 3)
	c.MakeEvent("opening", 10)
	config := gatewayConfig(t, c, makeKey(t, c, "gateway"), nil)
	g := startGateway(t, c, config)
	decided(t, g, clustertest.Hold("opening", "S-1"), seatmap.CodeOK)
	if err := g.Drain(within(t, long)); err != nil {
		t.Error(err)
	}
	g.Leave(within(t, long))
	if err := g.Close(); err != nil {
		t.Error(err)
	}
	waitStates(c, onlyFounders)

	again := gatewayConfig(t, c, config.JoinKey, nil)
	again.Dir = config.Dir // a restarted container may have kept it
	startGateway(t, c, again)
}

func TestAGatewayThatIsMissedIsRemoved(t *testing.T) {
	c := clustertest.Start(t, 3, clustertest.Configure(func(_ int, c *cluster.Config) { c.LoseGatewaysAfter(time.Second) }))
	dead := cluster.NewMember{Node: cluster.NewGatewayName(), Peer: "127.0.0.1:1", Role: cluster.RoleGateway}
	_, err := c.Node(0).AddMember(within(t, long), dead)
	// On a busy machine the gateway is leaving already when its addition is to be confirmed.
	if err != nil && !strings.Contains(err.Error(), dead.Node+" is still leaving") {
		t.Fatal(err)
	}
	waitStates(c, onlyFounders)
}

func TestAGatewayThatWasRemovedEnds(t *testing.T) {
	c, fatal := clustertest.Start(t, 3), make(chan error, 1)
	g := startGateway(t, c, gatewayConfig(t, c, makeKey(t, c, "operator"), fatal))
	c.Wait("an order to remove it", func() (bool, string) {
		_, err := c.Node(0).RemoveMember(within(t, long), g.Name())
		return err == nil, fmt.Sprint(err)
	})
	select {
	case <-fatal:
	case <-time.After(long):
		t.Error("it goes on, and serves nobody")
	}
}

// Access to the peer port alone must not give access to the log.
func TestAGatewayNeedsAKeyForThat(t *testing.T) {
	c := clustertest.Start(t, 1)
	for key, why := range map[string]string{
		makeKey(t, c, "seller"): "needs the role gateway", "ptk_guess": "access: ",
	} {
		if refusal := c.Node(0).JoinWith(within(t, long), key); !strings.Contains(refusal, why) {
			t.Errorf("want %q, got %q", why, refusal)
		}
	}
	if all := c.Node(0).Members().Members; len(all) != 1 {
		t.Errorf("%+v", all)
	}
}
