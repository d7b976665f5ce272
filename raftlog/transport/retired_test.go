package transport

import (
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestRetiredOptionsAreHonoured(t *testing.T) {
	var log strings.Builder
	o := Options{Partition: 2, MaxPool: 7, AsideLimit: time.Minute, Logger: slog.New(slog.NewTextHandler(&log, nil))}
	o = o.withDefaults()
	o.Logger.Info("a line")
	pool := networkConfig(nil, o).MaxPool
	if pool != 7 || o.FastPathLimit != time.Minute || !strings.Contains(log.String(), "partition=2") {
		t.Errorf("a pool of %d, a limit of %s, and the log %q", pool, o.FastPathLimit, &log)
	}
}
