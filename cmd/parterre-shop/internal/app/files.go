package app

import (
	"fmt"
	"log/slog"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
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
	// clientParts: the listener takes a client for each so many files, even if the shops may need those files.
	clientParts = 8
)

// OpenFiles divides the open files of the process among its shops and its listeners. The zero value is not divided yet.
type OpenFiles struct {
	Clients, Metrics int // incoming connections
	shops            int
}

// moreMail returns how many mail connections a shop may have beyond those in filesPerShop.
func (c *Config) moreMail() int {
	return max(0, min(c.mailWorkers, jobs.MaxWorkers)-jobs.UsualWorkers)
}

// DivideFiles returns the shares of this process with so many shops and further mail connections, or an error if it may
// open too few files.
func DivideFiles(shops, moreMail int, log *slog.Logger) (OpenFiles, error) {
	b, err := httpserver.OpenFiles()
	if err != nil {
		return OpenFiles{}, err
	}
	return shareFiles(b, shops, moreMail, log), nil
}

// shareFiles divides a budget. It warns if the budget is too small for all shops to be busy at once.
func shareFiles(b *httpserver.Budget, shops, moreMail int, log *slog.Logger) OpenFiles {
	minClients, own := b.Left()/clientParts, processFiles+shops*filesPerShop+moreMail
	f := OpenFiles{Metrics: b.MetricsShare(), shops: shops}
	b.Take(own)
	f.Clients = b.Left() / filesPerClient
	if f.Clients < minClients {
		f.Clients = minClients
		log.Warn("the shops may run out of files in a rush",
			"error", b.Require(2*own, fmt.Sprintf("a process with %d shops", shops)))
	}
	return f
}

// pool returns how many connections a shop may keep to each of its nodes, for one purpose: usual, or fewer if files are
// scarce.
func (f OpenFiles) pool(nodes, usual int) int {
	const minConnections = 8
	if f.shops == 0 || nodes == 0 {
		return usual
	}
	return min(max(f.Clients/f.shops/nodes, minConnections), usual)
}
