package web

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/process"
)

// stamping is a database that gives each hold its process's id as the token, and confirms no hold without that token.
type stamping struct{ Fault string }

func init() { ServeIfAsked("stamping", (*stamping).connect) }

func (s *stamping) connect(context.Context) ([]peers.Client, error) {
	if s.Fault != "" {
		return nil, errors.New(s.Fault)
	}
	return []peers.Client{s}, nil
}

func (*stamping) Hold(_ context.Context, p *peers.Party) error {
	p.Outcome, p.Token = peers.Held, []byte(strconv.Itoa(os.Getpid()))
	return nil
}

func (*stamping) Confirm(_ context.Context, p *peers.Party) error {
	if string(p.Token) != strconv.Itoa(os.Getpid()) {
		return peers.ErrLost
	}
	return nil
}

func (*stamping) Close() error { return nil }

func TestTheServerIsAProcessThatEndsWithItsLastClient(t *testing.T) {
	clients, err := Start(t.Context(), "stamping", stamping{}, 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	p := &peers.Party{Number: 1, Quantity: 1, Seats: []int32{7}}
	err = errors.Join(clients[0].Hold(t.Context(), p), clients[0].Close(), clients[1].Confirm(t.Context(), p))
	if err := errors.Join(err, clients[1].Close()); err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(string(p.Token))
	if err != nil || pid == os.Getpid() || len(p.Seats) != 1 {
		t.Fatalf("the process %q has held the seats %v: %v", p.Token, p.Seats, err)
	}
	if named := clients[0].(peers.Local).PIDs(); len(named) != 1 || named[0] != pid {
		t.Errorf("the server is %d, but its client names %v", pid, named)
	}
	if server, err := os.FindProcess(pid); err == nil && server.Signal(syscall.Signal(0)) == nil {
		t.Error("the server still runs")
	}
}

func TestAServerWithoutItsDatabaseSaysWhy(t *testing.T) {
	_, err := Start(t.Context(), "stamping", stamping{Fault: "too many connections"}, 1, nil)
	if !errors.Is(err, process.ErrEnded) || !strings.Contains(err.Error(), "too many connections") {
		t.Errorf("got %v", err)
	}
}
