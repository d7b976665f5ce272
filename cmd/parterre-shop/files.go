package main

import (
	"fmt"

	"github.com/parterre/parterre/internal/httpserver"
)

const (
	// processFiles are the logs, listeners and pollers of the process.
	processFiles = 16
	// filesPerShop are for a shop's database, which has two files for each connection on SQLite, for its mail and for its
	// work in the background.
	filesPerShop = 64
	// filesPerClient are the client's connection, the connection through which its requests pass to a node, and one for
	// the shop's own call to a node or to the payment provider.
	filesPerClient = 3
	leastClients   = 32
)

// openFiles divides the open files of the process among its shops and its listeners. The zero value is not divided yet.
type openFiles struct {
	clients, metrics int // incoming connections
	shops            int
}

// divideFiles returns the shares of a process with so many shops, or an error if it may open too few files.
func divideFiles(shops int) (openFiles, error) {
	b, err := httpserver.OpenFiles()
	if err != nil {
		return openFiles{}, err
	}
	f, own := openFiles{metrics: b.MetricsShare(), shops: shops}, processFiles+shops*filesPerShop
	b.Take(own)
	f.clients = b.Left() / filesPerClient
	least := own + leastClients*filesPerClient
	return f, b.Require(least+least/16, fmt.Sprintf("a process with %d shops", shops)) // with the metrics' share
}

// pool returns how many connections a shop may keep to each of its nodes, for one purpose: usual, or fewer if files are
// scarce.
func (f openFiles) pool(nodes, usual int) int {
	const least = 8
	if f.shops == 0 || nodes == 0 {
		return usual
	}
	return min(max(f.clients/f.shops/nodes, least), usual)
}
