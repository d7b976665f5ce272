package season

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// checkpointVersion must be raised when the file's format changes, or the rules of plan.go and swaps.go.
const checkpointVersion = 3

// checkpoint says how far a run has compared a season with its matches.
type checkpoint struct {
	Version int             `json:"version"`
	Season  feedPosition    `json:"season"`
	Matches map[string]mark `json:"matches"`
}

// mark says how far a run has read one match.
type mark struct {
	Revision  uint64   `json:"revision"`
	LastOrder string   `json:"last_order"` // "" = none was read, and the mark is of no use
	Pending   []string `json:"pending"`    // the season's orders that the next run must compare again
}

// checkpointName returns the name of the file for a season with these matches.
func checkpointName(season string, matches []string) string {
	events := append([]string{season}, slices.Sorted(slices.Values(matches))...)
	digest := sha256.Sum256([]byte(strings.Join(events, "\n")))
	return fmt.Sprintf("season-%x.json", digest[:8])
}

// loadCheckpoint returns a file's checkpoint, or nil if the file is missing or unusable.
func loadCheckpoint(path string) *checkpoint {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil
	}

	c := new(checkpoint)
	if err := json.Unmarshal(text, c); err != nil {
		return nil
	}
	if c.Version != checkpointVersion || c.Season.Position == "" {
		return nil
	}
	return c
}

// save replaces the file atomically. It does not sync the file, since a lost checkpoint only costs time.
func (c *checkpoint) save(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	next, err := os.CreateTemp(filepath.Dir(path), "season")
	if err != nil {
		return err
	}
	defer os.Remove(next.Name())

	writeErr := json.NewEncoder(next).Encode(c)
	closeErr := next.Close()
	if err := errors.Join(writeErr, closeErr); err != nil {
		return err
	}
	return os.Rename(next.Name(), path)
}
