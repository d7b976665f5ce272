package app

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"

	"github.com/parterre/parterre/internal/httpserver"
)

const (
	drainTimeout = 20 * time.Second
	// maxHeaderBytes has room for the longest URL, the same URL as the referrer, and the cookies.
	maxHeaderBytes = 128 << 10
)

// serve serves until ctx ends. Then it ends live maps, cuts stalled clients, and finishes the other requests.
func (c *Config) serve(ctx context.Context, handler http.Handler) error {
	var err error
	if c.Files.Clients == 0 {
		if c.Files, err = DivideFiles(1, c.moreMail(), c.Log); err != nil {
			return err
		}
	}
	if c.Listener == nil {
		if c.Listener, err = net.Listen("tcp", c.Listen); err != nil {
			return err
		}
	}
	failed := make(chan error, 2) // of both ports
	options := httpserver.Options{
		Name: "shop", Connections: c.Files.Clients, Paced: true, Log: c.Log, Failed: func(err error) { failed <- err },
	}
	if c.Exporter != nil {
		options.Registerer = c.Exporter.Ports
	}
	pages := httpserver.New(handler)
	pages.MaxHeaderBytes = maxHeaderBytes
	if c.HTTPS.keeper != nil {
		plain, err := c.encrypt(ctx, pages, &options)
		if err != nil {
			return errors.Join(err, c.Listener.Close())
		}
		defer plain.Close()
	}
	server := httpserver.Start(c.Listener, pages, options)
	if c.Ready != nil {
		c.Ready()
	}
	select {
	case err := <-failed:
		server.Close()
		return err
	case <-ctx.Done():
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTimeout)
	defer cancel()
	server.Shutdown(limited)
	return nil
}
