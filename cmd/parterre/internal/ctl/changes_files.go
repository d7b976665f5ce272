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

// eachInFiles visits the changes in a node's files, in the form that the API returns.
func (c *changesConfig) eachInFiles(visit visitChange) error {
	keys, err := node.LoadEncryptionKeys(c.encryptionKeys)
	if err != nil {
		return err
	}
	dirs, err := filepath.Glob(filepath.Join(c.Data, "partitions", "*", "changes"))
	dirs = slices.DeleteFunc(dirs, func(dir string) bool { // a copy of a partition's directory would count twice
		return strings.Trim(filepath.Base(filepath.Dir(dir)), "0123456789") != ""
	})
	if err == nil && len(dirs) == 0 {
		err = fmt.Errorf("--data: %s is not the data directory of a node that keeps changes", c.Data)
	}
	for _, dir := range dirs {
		if err == nil {
			err = journal.ReadFiles(dir, keys, func(e journal.Entry) error { return c.eachInEntry(&e, visit) })
		}
	}
	return cli.Fail(cli.ExitFailure, err)
}

func (c *changesConfig) eachInEntry(e *journal.Entry, visit visitChange) (err error) {
	wrong := actors.EachChange(e.Changes, c.event, func(event string, record *seatmap.Change) {
		var change client.Change
		if err == nil {
			err = json.Unmarshal(httpapi.EncodeChange(event, e, record), &change)
		}
		if err == nil {
			err = visit(&change)
		}
	})
	if err != nil {
		return err
	}
	return wrong
}
