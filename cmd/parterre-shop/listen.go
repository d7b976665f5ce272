package main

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
func (c *config) serve(ctx context.Context, handler http.Handler) error {
	var err error
	if c.files.clients == 0 {
		if c.files, err = divideFiles(1, c.moreMail(), c.log); err != nil {
			return err
		}
	}
	if c.listener == nil {
		if c.listener, err = net.Listen("tcp", c.listen); err != nil {
			return err
		}
	}
	failed := make(chan error, 2) // of both ports
	options := httpserver.Options{
		Name: "shop", Connections: c.files.clients, Paced: true, Log: c.log, Failed: func(err error) { failed <- err },
	}
	if c.exporter != nil {
		options.Registerer = c.exporter.ports
	}
	pages := httpserver.New(handler)
	pages.MaxHeaderBytes = maxHeaderBytes
	if c.https.keeper != nil {
		plain, err := c.encrypt(ctx, pages, &options)
		if err != nil {
			return errors.Join(err, c.listener.Close())
		}
		defer plain.Close()
	}
	server := httpserver.Start(c.listener, pages, options)
	if c.ready != nil {
		c.ready()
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
