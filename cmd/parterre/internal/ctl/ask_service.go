package ctl

import (
	"cmp"
	"net"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

// preferService replaces the default endpoints, which are plain HTTP, by the address of this machine's service, if that
// has its own certificate authority (--authority). So users who cannot open the owner's socket need only their key.
func (c *AskConfig) preferService() {
	if c.flags.Changed("endpoints") {
		return
	}

	// This command is never run. It only carries the flags of serve, into which the service's settings are read. If
	// they cannot be read, the default endpoints stay.
	cmd := &cobra.Command{}
	service, _ := node.ServeFlags(cmd)
	if err := node.ReadSettings(cmd.Flags(), node.ServiceConfig); err != nil {
		return
	}
	if service.Authority == "" || service.HTTPCert != "" {
		return
	}

	// An address such as 0.0.0.0:8080 cannot be dialled, but the service then listens on loopback too.
	address := service.HTTP
	if _, port, err := net.SplitHostPort(address); err == nil && node.CheckRemote(address) != nil {
		address = net.JoinHostPort("127.0.0.1", port)
	}

	if service.HTTPPlain {
		c.endpoints = []string{"http://" + address}
		return
	}
	c.endpoints = []string{"https://" + address}
	c.ca = cmp.Or(c.ca, filepath.Join(filepath.Dir(service.Authority), "ca.crt"))
}
