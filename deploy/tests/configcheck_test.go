//go:build hosts

package tests

import (
	"testing"

	"github.com/parterre/parterre/internal/testing/testhosts"
)

func TestTheCheckReadsFilesAsTheService(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		h := lab.Host(1)
		h.Run("parterre config check") // systemd has not made the data directory yet
		h.Run(`cd /etc/parterre
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=n1 -days 90 -keyout n1.key -out n1.crt
printf 'http-cert: /etc/parterre/n1.crt\nhttp-key: /etc/parterre/n1.key\n' >>parterre.yaml`)
		for _, check := range []string{"parterre config check", "cd /etc/parterre; parterre config check --config parterre.yaml"} {
			h.Fails(check, "n1.key: permission denied", "chown root:parterre FILE && chmod 640 FILE")
		}
		h.Run("chown root:parterre /etc/parterre/n1.key && chmod 640 /etc/parterre/n1.key")
		h.Run("parterre config check && systemctl start parterre")
		h.Await("parterre status")
		h.Run("parterre config check")
		h.Fails("chmod 600 /etc/parterre/parterre.yaml; parterre config check", "parterre.yaml: permission denied")
	})
}
