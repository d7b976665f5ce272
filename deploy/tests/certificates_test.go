//go:build hosts

package tests

import (
	"fmt"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

// The hosts share one clock, so OpenSSL judges the certificates for other times. The tests of internal/enrol, and
// `make fresh-server`, move the clock.
func TestNodesNeedNoStoredCertificateAfterAPowerCut(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		hosts := []*testhosts.Host{lab.Host(1), lab.Host(2), lab.Host(3)}
		founded := hosts[0].Run("parterre setup")
		joinAtOnce(t, "parterre setup "+testhosts.Token(founded), hosts[1:]...)
		var before []string
		for _, h := range hosts {
			before = append(before, certificateOf(h))
			h.Kill()
		}
		for _, h := range hosts {
			h.Boot()
		}
		for i, h := range hosts {
			sellsOverTLS(h, testhosts.Key(founded), i)
			if certificateOf(h) == before[i] {
				t.Errorf("%s has signed no new certificate", h.Address)
			}
			h.Run("openssl x509 -in /etc/parterre/ca.crt -checkend $((400 * 86400))")
		}
	})
}

// certificateOf returns a node's certificate, which a client must accept whose clock is an hour behind.
func certificateOf(h *testhosts.Host) string {
	return h.Await(fmt.Sprintf(`openssl s_client -connect %s:8080 -verify_ip %[1]s -CAfile /etc/parterre/ca.crt \
			-attime %d -x509_strict -verify_return_error >session 2>&1
		openssl x509 -in session`, h.Address, time.Now().Add(-time.Hour).Unix()))
}

func TestStatusFailsOnlyWhenAnOwnCertificateEndsSoon(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		h := lab.Host(1)
		lab.ConfigureByHand(h)
		h.Run("parterre config check --config /etc/parterre/parterre.yaml; systemctl enable --now parterre")
		h.Await("parterre status >status 2>&1; grep -i 'note.*backup' status")

		h.Certify(13)
		h.Run("systemctl reload parterre")
		h.Await("parterre status >status 2>&1 || code=$?; cat status; [ $code = 1 ]; grep 'certificate.* ends' status")

		h.Certify(15)
		h.Run("systemctl reload parterre")
		h.Await("parterre status")
	})
}
