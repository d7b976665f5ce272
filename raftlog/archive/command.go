package archive

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync"
	"time"
)

// This file has what the steps of one command share while they read archives: the listings so far, and the lines about
// their progress. The steps open their stores independently, so the context carries it.

// progressPause is the time between two lines about the progress.
const progressPause = 5 * time.Second

// ForCommand returns a context for one command that reads archives, such as a restore. With it, a bucket lists each
// partition's objects once, and later only from the last known object on. Steps that take long write lines to progress.
// A node must not use it: the listings keep the names of old objects that were deleted meanwhile.
func ForCommand(ctx context.Context, progress io.Writer) context.Context {
	return context.WithValue(ctx, commandKey{}, &command{out: progress, listings: map[string][]string{}})
}

type commandKey struct{}

// command is the state of ForCommand. A nil command remembers and prints nothing.
type command struct {
	mu       sync.Mutex
	listings map[string][]string // by the directory's URL
	out      io.Writer
	printed  time.Time
}

func commandOf(ctx context.Context) *command {
	c, _ := ctx.Value(commandKey{}).(*command)
	return c
}

// list returns all names in the directory at a URL. listAfter asks the store.
func (c *command) list(url string, listAfter func(after string) ([]string, error)) ([]string, error) {
	if c == nil {
		return listAfter("")
	}

	c.mu.Lock()
	known := c.listings[url]
	c.mu.Unlock()
	names, err := continueListing(url, known, listAfter)
	if err != nil {
		return nil, err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.listings[url] = names
	return slices.Clone(names), nil
}

// continueListing returns the known names of a directory together with those that were added after its last segment or
// snapshot. Foreign names do not count, since they may sort after all that the nodes will ever add.
func continueListing(dir string, known []string, listAfter func(after string) ([]string, error)) ([]string, error) {
	last := ""
	for _, name := range slices.Backward(known) {
		if isOwn(dir, name) {
			last = name
			break
		}
	}
	if last == "" {
		return listAfter("")
	}

	index, _, _ := strings.Cut(last, "-") // sorts before all objects that end at this entry
	newest, err := listAfter(index)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(newest, last) { // the archive was emptied or replaced
		return listAfter("")
	}

	older, _ := slices.BinarySearch(known, index)
	return slices.Concat(known[:older], newest), nil
}

// beginStep keeps a short step silent that follows a pause, such as a question to the operator.
func (c *command) beginStep() {
	if c == nil {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.printed) >= progressPause {
		c.printed = time.Now()
	}
}

// report prints a line, unless the last line is recent.
func (c *command) report(format string, args ...any) {
	if c == nil {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.printed) >= progressPause {
		c.printed = time.Now()
		fmt.Fprintf(c.out, format+"\n", args...)
	}
}

// label returns the name of a partition in the lines about the progress.
func (p *Partition) label() string { return "partition " + path.Base(p.dir) }

// reportedSnapshot reports how much of a snapshot was read.
type reportedSnapshot struct {
	io.ReadCloser
	of   *Partition
	read int64
}

func (r *reportedSnapshot) Read(b []byte) (int, error) {
	n, err := r.ReadCloser.Read(b)
	r.read += int64(n)
	commandOf(r.of.ctx).report("%s: read %d MiB of the snapshot", r.of.label(), r.read>>20)
	return n, err
}
