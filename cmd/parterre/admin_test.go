package main

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

func TestTheOwnerOfTheDataDirectoryReachesTheAdminAPI(t *testing.T) {
	p := startNodes(t, 1)
	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(p.Nodes[0].Dir, node.OwnerSocket))
	}}
	defer transport.CloseIdleConnections()
	p.waitLogged(t, "msg=serving")
	answer, err := (&http.Client{Transport: transport}).Get("http://owner/metrics")
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		t.Errorf("status %s", answer.Status)
	}
}
