package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
)

// litter adds the stray files of macOS, Windows, Synology, editors and sync programs to every directory of a tree.
func litter(t *testing.T, top string) {
	t.Helper()
	var dirs, files []string
	err := filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			dirs = append(dirs, path)
		} else if err == nil && entry.Type().IsRegular() {
			files = append(files, path)
		}
		return err
	})
	for _, path := range files {
		dir, name := filepath.Split(path)
		ending := filepath.Ext(name)
		writeFile(t, dir+"._"+name, "\x00\x05\x16\x07")
		err = errors.Join(err, os.Link(path, path+".bak"), os.Link(path, strings.TrimSuffix(path, ending)+" (1)"+ending))
	}
	for _, dir := range dirs {
		if filepath.Base(filepath.Dir(dir)) == "snapshots" || filepath.Dir(dir) == top && strings.HasSuffix(top, "archive") {
			err = errors.Join(err, os.CopyFS(dir+" (1)", os.DirFS(dir)))
		}
		writeFile(t, filepath.Join(dir, ".DS_Store"), "Bud1")
		writeFile(t, filepath.Join(dir, "Thumbs.db"), "")
		err = errors.Join(err, os.MkdirAll(filepath.Join(dir, "@eaDir", "cluster.json"), 0o700))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestFilesOfOthersStopNeitherANodeNorARestore(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "archive")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	place := "file://" + dir
	p := startNodes(t, 1, "--archive", place, "--archive-interval", "100ms")
	node := p.Nodes[0]
	p.openDrill(t)
	sold := p.sellOrders(t, 0, 20)
	if code, text := backup(t, "create", "--archive", place, "--data", node.Dir); code != cli.ExitOK {
		t.Fatal(text)
	}
	p.waitArchived(t, place)
	if err := node.Kill(); err != nil {
		t.Fatal(err)
	}
	litter(t, dir)
	litter(t, node.Dir)

	parterre(t, cli.ExitOK, "", "changes", "verify", "--data", node.Dir)
	if err := errors.Join(node.Start(), node.WaitReady(t.Context())); err != nil {
		t.Fatal(err)
	}
	wantSold(t, p.api, sold)
	for id, order := range p.sellOrders(t, 20, 10) {
		sold[id] = order
	}
	p.waitArchived(t, place)
	for _, args := range [][]string{{"list"}, {"verify", "--all"}} {
		code, text := backup(t, append(args, "--archive", place)...)
		if code != cli.ExitOK || !strings.Contains(text, `/snapshot/.DS_Store": ignoring an unknown file`) {
			t.Errorf("%v: exit code %d\n%s", args, code, text)
		}
	}

	if err := errors.Join(node.Kill(), os.RemoveAll(node.Dir), os.Mkdir(node.Dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	litter(t, node.Dir)
	parterre(t, cli.ExitOK, "", "restore", "--from", place, "--node", "n1", "--data", node.Dir)
	if err := errors.Join(node.Start(), node.WaitReady(t.Context())); err != nil {
		t.Fatal(err)
	}
	wantSold(t, p.api, sold)
}

func TestARenamedNewestSegmentFailsVerifyAndAlarmsRestore(t *testing.T) {
	dir := t.TempDir()
	place := "file://" + dir
	p := startNodes(t, 1, "--archive", place, "--archive-interval", "100ms")
	p.openDrill(t)
	for n := range 2 {
		p.sellOrders(t, n, 1)
		p.waitArchived(t, place)
	}
	err := p.Nodes[0].Kill()
	segments, _ := filepath.Glob(dir + "/*/*/log/0*") // the pattern is valid
	if err != nil || len(segments) < 2 {
		t.Fatal(segments, err)
	}
	newest := segments[len(segments)-1]
	if err := os.Rename(newest, newest+" (1)"); err != nil {
		t.Fatal(err)
	}
	code, text := backup(t, "verify", "--archive", place)
	if code != cli.ExitFailure || !strings.Contains(text, ` (1)" to "`+filepath.Base(newest)) {
		t.Errorf("exit code %d\n%s", code, text)
	}
	code, out, errs := call(t, "restore", "--from", place, "-o", "json")
	if code != cli.ExitOK || !strings.Contains(out+errs, "ORDERS MAY BE MISSING") {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}
