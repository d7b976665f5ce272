package testhosts

import (
	"fmt"
	"strings"
)

// node returns the name of the host's node in a cluster that was configured by hand: n3 for 10.0.0.3.
func (h *Host) node() string { return strings.Replace(h.name, "host", "n", 1) }

// ConfigureByHand writes the settings of a new cluster whose operator brings the certificates. It starts no node. The
// authority is in /mnt/ca.crt and /mnt/ca.key.
func (l *Lab) ConfigureByHand(hosts ...*Host) {
	l.Shell(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=authority \
		-addext keyUsage=keyCertSign -keyout mnt/ca.key -out mnt/ca.crt`)
	var founders []string
	for _, h := range hosts {
		founders = append(founders, h.node()+"="+h.Address+":7080")
	}
	for _, h := range hosts {
		h.Certify(365)
		h.Write("/etc/parterre/parterre.yaml", fmt.Sprintf(`data: /var/lib/parterre
node: %s
cluster: %s
http: %s:8080
peer: %[3]s:7080
admin: 127.0.0.1:9080
http-cert: /etc/parterre/node.crt
http-key: /etc/parterre/node.key
peer-cert: /etc/parterre/node.crt
peer-key: /etc/parterre/node.key
peer-ca: /etc/parterre/ca.crt
`, h.node(), strings.Join(founders, ","), h.Address))
	}
}

// Certify writes a new certificate for a node of [Lab.ConfigureByHand].
func (h *Host) Certify(days int) {
	h.Run(fmt.Sprintf(`cd /etc/parterre && cp /mnt/ca.crt .
		openssl req -x509 -CA ca.crt -CAkey /mnt/ca.key -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days %d \
			-subj /CN=%s -addext subjectAltName=DNS:%[2]s,IP:%s -addext basicConstraints=CA:FALSE \
			-keyout node.key -out node.crt
		chgrp parterre node.key && chmod 640 node.key`, days, h.node(), h.Address))
}
