package ctl

import (
	"cmp"
	"net"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

// preferService replaces the default endpoints, which are plain HTTP, if this machine's service has an authority. So
// users who cannot open the owner's socket need only their key.
func (c *AskConfig) preferService() {
	if c.flags.Changed("endpoints") {
		return
	}
	cmd := &cobra.Command{}
	service, _ := node.ServeFlags(cmd)
	if node.ReadSettings(cmd.Flags(), node.ServiceConfig) != nil || service.Authority == "" || service.HTTPCert != "" {
		return
	}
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
