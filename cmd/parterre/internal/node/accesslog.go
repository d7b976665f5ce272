package node

import (
	"fmt"
	"log/slog"
	"os"
	"sync"
)

// accessLog is the file of HTTP requests. It can be moved and reopened, or copied and truncated, while the node runs.
type accessLog struct {
	mu   sync.Mutex
	file *os.File // nil = no file is in use
}

// open returns the logger for the value of --access-log, or nil if the log is off.
func (a *accessLog) open(path string) (*slog.Logger, error) {
	switch path {
	case "":
		return nil, nil
	case "-":
		return slog.New(slog.NewJSONHandler(os.Stdout, nil)), nil
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.switchTo(path); err != nil {
		return nil, err
	}
	return slog.New(slog.NewJSONHandler(a, nil)), nil
}

// reopen opens the file's path again. After an error, the previous file stays in use.
func (a *accessLog) reopen() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.file == nil {
		return nil
	}
	return a.switchTo(a.file.Name())
}

// switchTo opens a file, and then closes the previous file. The caller holds mu.
func (a *accessLog) switchTo(path string) error {
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o640)
	if err != nil {
		return fmt.Errorf("--access-log: %w", err)
	}
	_ = a.file.Close() // it may be nil, and buffers nothing
	a.file = file
	return nil
}

// Write appends a line to the current file.
func (a *accessLog) Write(line []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.file.Write(line)
}

func (a *accessLog) close() {
	a.mu.Lock()
	defer a.mu.Unlock()
	_ = a.file.Close() // it may be nil, and buffers nothing
	a.file = nil
}
