package postgres

import (
	"errors"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/web"
	"github.com/parterre/parterre/bench/process"
)

func TestWhereNoServerIsInstalledAPlainErrorNamesThePackage(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := Peer{Dirs: []string{t.TempDir()}}.Start(t.Context(), peers.Setup{Dir: t.TempDir()})
	if !errors.Is(err, peers.ErrMissing) || !strings.Contains(err.Error(), "apt install postgresql") {
		t.Errorf("got %v", err)
	}
}

func TestAWebServerWithoutItsPrimaryNamesTheSocket(t *testing.T) {
	s := &server{socketDir: t.TempDir(), port: primaryPort}
	_, err := s.Open(t.Context(), web.Name, 2, 1)
	if !errors.Is(err, process.ErrEnded) || !strings.Contains(err.Error(), s.socketDir) {
		t.Errorf("got %v", err)
	}
}
