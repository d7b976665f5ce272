package postgres

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/parterre/parterre/bench/internal/certificate"
	"github.com/parterre/parterre/bench/process"
)

// accessWithTLS is the pg_hba.conf of a primary whose TCP port serves only standbys that show the certificate.
const accessWithTLS = `local all all trust
hostssl replication all 127.0.0.1/32 trust clientcert=verify-ca
`

// secureReplication lets the primary serve its standbys with mutual TLS. That needs TCP, since PostgreSQL has no TLS on
// unix sockets.
func (s *server) secureReplication(data string) error {
	address, err := process.FreeAddress()
	if err != nil {
		return err
	}
	s.port = int(netip.MustParseAddrPort(address).Port())
	files, err := certificate.Write(s.socketDir)
	if err != nil {
		return err
	}
	if s.account != nil {
		for _, path := range []string{files.Cert, files.Key} {
			if err := os.Chown(path, int(s.account.UID), int(s.account.GID)); err != nil {
				return err
			}
		}
	}
	if err := os.WriteFile(filepath.Join(data, "pg_hba.conf"), []byte(accessWithTLS), 0o600); err != nil {
		return err
	}
	s.wayToPrimary = fmt.Sprintf("host=127.0.0.1 sslmode=verify-ca sslrootcert=%s sslcert=%s sslkey=%s",
		files.Cert, files.Cert, files.Key)
	return s.configure(data, "listen_addresses = '127.0.0.1'", "ssl = on",
		"ssl_cert_file = '"+files.Cert+"'", "ssl_key_file = '"+files.Key+"'", "ssl_ca_file = '"+files.Cert+"'")
}
