package node

import (
	"errors"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/internal/guard"
)

// certificateInterval is how often certificate files are polled. A file watcher would miss Kubernetes' swaps of
// symbolic links.
const certificateInterval = 10 * time.Second

// reloader updates a running node: certificates when their files change, and settings on SIGHUP. It also owns the logs,
// and gathers the facts that `parterre status` shows.
type reloader struct {
	startFlags    *pflag.FlagSet    // the flags of the start; those that were set override the file
	valuesInUse   map[string]string // the values of all settings in use
	log           *slog.Logger
	level         *slog.LevelVar
	certificates  map[string]*certificates
	failures      map[string]string // by port: the error of the last poll
	startSettings *Config
	startedAt     time.Time
	facts         atomic.Pointer[cluster.Facts]
	accessLog     accessLog

	mu        sync.Mutex
	settings  *Config       // last reloaded; nil = unchanged since the start
	setLimits func(*Config) // nil until the node serves
}

// changeable lists the settings that can change without a restart.
var changeable = map[string]bool{
	"log-level": true, "connections": true, "concurrent-requests": true, "streams": true,
	"rate-new": true, "rate-existing": true,
	"rate-per-key": true, "rate-per-buyer": true, "rate-per-address": true, "unpaid-per-buyer": true,
	"unpaid-per-address": true, "bodies-per-client": true, "connections-per-address": true,
}

// newReloader opens the log and reads the certificates that settings name.
func newReloader(startFlags *pflag.FlagSet, settings *Config, out io.Writer) (*reloader, error) {
	r := &reloader{
		startFlags: startFlags, valuesInUse: map[string]string{}, level: new(slog.LevelVar),
		failures: map[string]string{},
	}
	startFlags.VisitAll(func(flag *pflag.Flag) { r.valuesInUse[flag.Name] = flag.Value.String() })

	var logErr, certificatesErr error
	r.log, logErr = newLogger(out, settings.LogFormat, settings.LogLevel, r.level)
	r.certificates, certificatesErr = settings.loadCertificates()

	r.startSettings = settings
	r.startedAt = time.Now()
	r.gatherFacts(r.startedAt)
	return r, errors.Join(logErr, certificatesErr)
}

// follow handles SIGHUP, polls the certificates and gathers the facts until stop is called.
func (r *reloader) follow() (stop func()) {
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	certificateTicker := time.NewTicker(certificateInterval)
	factsTicker := time.NewTicker(factsInterval)
	done := make(chan struct{})

	// One goroutine does all this work, so failures and valuesInUse need no lock.
	guard.Process("the settings may be half applied").Go(func() {
		for {
			select {
			case <-hangups:
				r.log.Info("SIGHUP: reading certificates and settings again")
				clear(r.failures) // log known failures again for the operator
				r.reloadCertificates()
				r.reloadSettings()
				if err := r.accessLog.reopen(); err != nil {
					r.log.Error("the access log cannot be reopened; the previous file stays in use", "error", err)
				}
			case <-certificateTicker.C:
				r.reloadCertificates()
			case now := <-factsTicker.C:
				r.gatherFacts(now)
			case <-done:
				return
			}
		}
	})

	return func() {
		signal.Stop(hangups)
		certificateTicker.Stop()
		factsTicker.Stop()
		close(done)
	}
}

// reloadCertificates reloads all ports' certificates. It logs each failure once, not at every poll.
func (r *reloader) reloadCertificates() {
	for port, c := range r.certificates {
		changed, err := c.reload()
		switch {
		case err != nil && r.failures[port] != err.Error():
			r.failures[port] = err.Error()
			r.log.Error("new certificates cannot be used; the previous ones stay in use", "port", port, "error", err)
		case err == nil:
			delete(r.failures, port)
		}

		// A node that signs its own certificate may have renewed it in spite of an error.
		if changed {
			r.log.Info("new certificates are in use", "port", port, "expires", c.leaf().NotAfter)
		}
	}
}

// reloadSettings applies the file's changes, or nothing if any setting is invalid.
func (r *reloader) reloadSettings() {
	settings, flags, err := r.readSettings()
	if err != nil {
		r.log.Error("the settings are wrong; the previous ones stay in use", "error", err)
		return
	}

	flags.VisitAll(func(flag *pflag.Flag) { r.logChange(flag.Name, flag.Value.String()) })

	// An obstacle is a reason why others may not reach this node, or why its next start would fail. It only warns.
	ports, _ := settings.loadCertificates() // they were validated
	for _, obstacle := range append(settings.obstacles(ports), settings.dataObstacles()...) {
		r.log.Warn(obstacle)
	}

	_ = r.level.UnmarshalText([]byte(settings.LogLevel)) // it was validated
	r.mu.Lock()
	defer r.mu.Unlock()
	r.settings = settings
	if r.setLimits != nil {
		r.setLimits(settings)
	}
}

// readSettings reads and validates the settings as a new start with the same command line would.
func (r *reloader) readSettings() (*Config, *pflag.FlagSet, error) {
	cmd := &cobra.Command{}
	settings, file := ServeFlags(cmd)
	flags := cmd.Flags()
	r.startFlags.Visit(func(flag *pflag.Flag) {
		_ = flags.Set(flag.Name, flag.Value.String()) // the value was accepted before
	})

	if err := settings.resolve(flags, *file, os.LookupEnv); err != nil {
		return nil, nil, err
	}
	if err := settings.Validate(); err != nil {
		return nil, nil, err
	}
	return settings, flags, nil
}

// onLimits registers the function that applies reloaded limits.
func (r *reloader) onLimits(set func(*Config)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.setLimits = set
	if r.settings != nil {
		set(r.settings) // they have changed while the node was starting
	}
}

// logChange logs whether a changed setting was applied or needs a restart. It records an applied value.
func (r *reloader) logChange(setting, value string) {
	before := r.valuesInUse[setting]
	switch {
	case value == before:
	case changeable[setting]:
		r.valuesInUse[setting] = value
		r.log.Info("a setting has changed", "setting", setting, "from", before, "to", value)
	default:
		r.log.Warn("a changed setting needs a restart of this node", "setting", setting, "from", before, "to", value)
	}
}
