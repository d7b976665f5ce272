package enrol

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/internal/authority"
	"github.com/parterre/parterre/internal/testing/poll"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// founded is a cluster with an authority and a token.
type founded struct {
	*clustertest.Cluster
	server *Server
	token  Token
	served atomic.Int32 // connections that have reached the server
}

// found starts one node for each clock. A clock is the time by which the node's TLS is ahead.
func found(t *testing.T, clocks ...time.Duration) *founded {
	t.Helper()
	own := must(authority.New())
	f := &founded{server: &Server{
		Authority: func() *authority.Authority { return own }, Log: slog.New(slog.DiscardHandler),
		Shared: func() (Shared, error) { return Shared{}, nil },
	}}
	f.Cluster = clustertest.Start(t, len(clocks), clustertest.Configure(func(i int, c *cluster.Config) {
		now := func() time.Time { return time.Now().Add(clocks[i%len(clocks)]) }
		config := must(own.Sign(c.Node, []string{"127.0.0.1"}, now()))
		config.Time = now
		c.TLS = peerport.TLS{Config: func() *tls.Config { return config }, Names: peerport.NamesOn}
		c.Enrol = func(ctx context.Context, n *cluster.Node, conn net.Conn) {
			f.served.Add(1)
			f.server.Serve(ctx, n, conn)
		}
	}))
	f.token = f.newToken(t, DefaultLife)
	return f
}

func (f *founded) newToken(t *testing.T, life time.Duration) (token Token) {
	t.Helper()
	poll.Until(t, func() (err error) {
		token, err = f.server.newToken(t.Context(), f.Node(0), life)
		return err
	})
	return token
}

// newPeer reserves an address for the test.
func (f *founded) newPeer() string { return f.NewMember(f.NewNode(cluster.RoleVoter)).Peer }

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("want %q, got %v", part, err)
		}
	}
}

func TestHostsThatJoinAtOnceOrTwiceGetOneNameEach(t *testing.T) {
	f := found(t, 0, 0, 0)
	peers, names := []string{f.newPeer(), f.newPeer(), f.newPeer()}, make([]string, 6)
	var all sync.WaitGroup
	for i := range names {
		token := f.token
		token.Peers = token.Peers[i/2:]
		all.Go(func() { names[i] = must(Join(t.Context(), token, peers[i%3])).Node })
	}
	all.Wait()
	if !slices.Equal(names[:3], names[3:]) || strings.Join(slices.Sorted(slices.Values(names[:3])), " ") != "n4 n5 n6" {
		t.Errorf("the names are %v", names)
	}
}

func TestAVotersAddressGetsANewNameOnlyAfterItsRemoval(t *testing.T) {
	f := found(t, 0, 0, 0)
	peer := f.NewMember(0).Peer
	f.Kill(0)
	_, err := Join(t.Context(), f.token, peer)
	wantError(t, err, "parterre member remove n1")
	f.RemoveNode(0)
	if answer := must(Join(t.Context(), f.token, peer)); answer.Node != "n4" || len(answer.Peers()) != 2 {
		t.Errorf("%s joins %v", answer.Node, answer.Members)
	}
}

func TestEachRefusalNamesItsRemedyAndAddsNoMember(t *testing.T) {
	f := found(t, 0)
	ctx, peer := t.Context(), f.newPeer()
	expired, revoked, unsealed := f.newToken(t, minLife), f.newToken(t, DefaultLife), f.token
	must(f.Node(0).DeleteKey(ctx, revoked.KeyName()))
	unsealed.seal = must(authority.New()).Seal(unsealed.Key)
	poll.For(t, "the token to expire", func() bool {
		_, err := f.Node(0).CheckJoinKey(ctx, expired.Key)
		return errors.Is(err, access.ErrExpired)
	})
	for want, token := range map[string]Token{"expired at": expired, "was revoked": revoked, "not made with": unsealed} {
		_, err := Join(ctx, token, peer)
		wantError(t, err, want, "parterre member token")
	}
	for want, change := range map[string]func(*request){
		"format 1, not 2":       func(q *request) { q.Format++ },
		"knows feature level 6": func(q *request) { q.Level = 6 },
		"set the wrong clock":   func(q *request) { q.ClockMillis = 0 },
		"not host:port":         func(q *request) { q.Peer = "nowhere" },
	} {
		q := request{format, f.token.Key, f.token.seal[:], peer, feature.Newest, time.Now().UnixMilli()}
		change(&q)
		_, err := f.token.ask(ctx, f.token.Peers[0], q)
		wantError(t, err, want)
	}
	if answer := must(Ask(ctx, f.token)); len(answer.Members) != 1 || answer.LocalHost != "127.0.0.1" {
		t.Errorf("%s sees %v", answer.LocalHost, answer.Members)
	}
}

func TestAnEndedTokenIsSeldomCheckedThroughTheLogAndDelaysNoOther(t *testing.T) {
	f := found(t, 0)
	ended := f.newToken(t, DefaultLife)
	must(f.Node(0).DeleteKey(t.Context(), ended.KeyName()))
	began, checks := time.Now(), 0
	for range 20 {
		_, err := ended.askVoters(t.Context(), "")
		wantError(t, err, "parterre member token")
		if !strings.Contains(err.Error(), errSeemsEnded.Error()) {
			checks++
		}
		if !f.server.mayCheck(f.Node(0), f.token.Key) {
			t.Fatal("a valid token must wait")
		}
	}
	if maxChecks := 1 + int(time.Since(began)/recheckInterval); checks < 1 || checks > maxChecks {
		t.Errorf("%d checks through the log, want 1 to %d", checks, maxChecks)
	}
}

// Such a member cannot know whether the token was revoked.
func TestAMemberWithoutAMajorityAcceptsNoToken(t *testing.T) {
	f := found(t, 0, 0, 0)
	f.Kill(1)
	f.Kill(2)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	q := request{Key: f.token.Key, Level: feature.Newest, ClockMillis: time.Now().UnixMilli()}
	if _, err := f.server.admit(ctx, f.Node(0), q); err == nil || !refusalOf(err).IsTemporary {
		t.Errorf("want a refusal that sends the host to another member, got %v", err)
	}
}

func TestAnotherClusterNeverGetsTheKeyAndAClosedPortIsNamed(t *testing.T) {
	f := found(t, 0)
	token := f.token
	token.Fingerprint = must(authority.New()).Fingerprint()
	_, err := Ask(t.Context(), token)
	wantError(t, err, token.Peers[0]+": another cluster answers")
	f.Kill(0)
	if f.served.Load() != 0 {
		t.Error("the handshake was completed")
	}
	_, err = Ask(t.Context(), f.token)
	wantError(t, err, token.Peers[0]+": the port cannot be reached", "firewall")
}

func TestAConnectionWithoutACertificateReachesOnlyEnrolment(t *testing.T) {
	f := found(t, 0)
	roots := must(f.server.Authority().Sign("n2", nil, time.Now())).RootCAs
	for _, protocols := range [][]string{nil, {"h2"}, {peerport.EnrolProtocol}, {"h2", peerport.EnrolProtocol}} {
		for kind := peerport.KindRaft; kind <= peerport.KindFill; kind++ {
			conn := must(tls.Dial("tcp", f.token.Peers[0], &tls.Config{RootCAs: roots, NextProtos: protocols}))
			_, _ = conn.Write(peerport.AppendHeader(nil, peerport.Header{Kind: kind}))
			got, _ := io.ReadAll(conn) // the port answers each header that it reads with a byte
			_ = conn.Close()
			enrols := slices.Contains(protocols, peerport.EnrolProtocol)
			if enrols && !strings.HasPrefix(string(got), `{"refusal"`) || !enrols && len(got) > 0 {
				t.Errorf("%v, %s: %q", protocols, kind, got)
			}
		}
	}
}

func TestNodesConnectAfter400DaysWithOneClockAnHourBehind(t *testing.T) {
	const later = 400 * 24 * time.Hour
	f := found(t, later, later-time.Hour, later)
	for _, n := range f.Nodes() {
		poll.For(t, n.Name()+" to reach all members", func() bool {
			return !slices.ContainsFunc(n.Members().Members, func(m cluster.MemberStatus) bool { return !m.Reachable })
		})
	}
}
