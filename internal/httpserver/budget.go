package httpserver

import "fmt"

const (
	// minFiles is the lowest limit on open files with which a program starts.
	minFiles = 192
	// maxFiles bounds the budget of a process without a limit.
	maxFiles = 1 << 20
)

// Budget divides the files that a process may open. The program first takes the files for its own use and for its
// small listeners. Its main listener gets the rest.
type Budget struct{ limit, left int }

// OpenFiles returns the budget of this process, or an error if its limit on open files is too low.
func OpenFiles() (*Budget, error) {
	limit, err := fileLimit()
	if err != nil {
		return nil, fmt.Errorf("reading the limit on open files: %w", err)
	}

	b := NewBudget(int(min(limit, maxFiles)))
	return b, b.Require(minFiles, "this program")
}

// NewBudget returns a budget of limit files.
func NewBudget(limit int) *Budget { return &Budget{limit: limit, left: limit} }

// Require returns an error that says what to do if the limit is below the files that user needs.
func (b *Budget) Require(files int, user string) error {
	if b.limit >= files {
		return nil
	}
	return fmt.Errorf("the limit on open files is %d, but %s needs at least %d: raise it with ulimit -n, "+
		"LimitNOFILE in a systemd unit, or docker run --ulimit nofile", b.limit, user, files)
}

// Take takes files out of the budget.
func (b *Budget) Take(files int) { b.left -= files }

// Share takes and returns one of so many equal parts of the limit, but no more than maxShare files.
func (b *Budget) Share(parts, maxShare int) int {
	files := min(b.limit/parts, maxShare)
	b.Take(files)
	return files
}

// MetricsShare takes and returns the connections of a port for Prometheus.
func (b *Budget) MetricsShare() int { return b.Share(32, 256) }

// Left returns the files that are not taken.
func (b *Budget) Left() int { return b.left }
