package ctl

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/raftlog/journal"
)

// This file lets `parterre changes` read the change feed from the data directory of a stopped node. Each partition
// keeps its changes in a journal, with one journal entry for the changes of one log entry.

// eachInFiles visits the changes in a node's files, in the form that the API returns.
func (c *changesConfig) eachInFiles(visit visitChange) error {
	keys, err := node.LoadEncryptionKeys(c.encryptionKeys)
	if err != nil {
		return err
	}

	dirs, err := filepath.Glob(filepath.Join(c.Data, "partitions", "*", "changes"))
	if err != nil {
		return cli.Fail(cli.ExitFailure, err)
	}
	// A partition's directory is named by its number. A copy under another name would count twice.
	dirs = slices.DeleteFunc(dirs, func(dir string) bool {
		partition := filepath.Base(filepath.Dir(dir))
		return strings.Trim(partition, "0123456789") != ""
	})
	if len(dirs) == 0 {
		return cli.Fail(cli.ExitFailure,
			fmt.Errorf("--data: %s is not the data directory of a node that keeps changes", c.Data))
	}

	for _, dir := range dirs {
		err := journal.ReadFiles(dir, keys, func(e journal.Entry) error { return c.eachInEntry(&e, visit) })
		if err != nil {
			return cli.Fail(cli.ExitFailure, err)
		}
	}
	return nil
}

// eachInEntry visits the changes of one entry of the journal. Each change goes through the API's JSON, so that files
// and nodes give the same values.
func (c *changesConfig) eachInEntry(e *journal.Entry, visit visitChange) error {
	var visitErr error
	readErr := actors.EachChange(e.Changes, c.event, func(event string, record *seatmap.Change) {
		if visitErr != nil { // EachChange cannot be stopped
			return
		}

		var change client.Change
		if visitErr = json.Unmarshal(httpapi.EncodeChange(event, e, record), &change); visitErr != nil {
			return
		}
		visitErr = visit(&change)
	})
	if visitErr != nil {
		return visitErr
	}
	return readErr
}
