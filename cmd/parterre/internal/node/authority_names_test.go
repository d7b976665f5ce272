package node

import (
	"io"
	"strings"
	"testing"
)

func TestFurtherNamesAreCertifiedOnlyForTheAPI(t *testing.T) {
	path, _ := authorityFile(t)
	names := []string{"parterre", "parterre.tickets.svc", "10.0.0.100", "fd00::1"}
	ports := reloads(t, io.Discard, "--node=n1", "--authority", path, "--http-names", strings.Join(names, ", ")).certificates
	for _, name := range names {
		if err := ports["http"].leaf().VerifyHostname(name); err != nil {
			t.Error(err)
		}
		if ports["peer"].leaf().VerifyHostname(name) == nil {
			t.Errorf("the peer port's certificate is valid for %s", name)
		}
	}
}
