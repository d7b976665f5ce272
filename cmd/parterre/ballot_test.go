package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
)

func TestBallotVerifyComputesTheRanksOfTheManualsRecord(t *testing.T) {
	page, err := os.ReadFile("../../docs/how-to/api/ballot.md")
	if err != nil {
		t.Fatal(err)
	}
	_, record, _ := strings.Cut(string(page), "<<END &&\n")
	record, _, _ = strings.Cut(record, "END")
	for _, c := range []struct {
		old, changed, flags, want string
		fails                     bool
	}{
		{"", "", "", "round 1000, which appeared at 2023-08-23T15:59:24Z", false},
		{"", "\ufeff", "--entry 3", "Entry 3 has rank 2.", false},
		{"[7]", "[9, 8, 7]", "--entry 7", "Entry 7 has rank 1.\nIt was set aside", false},
		{"", "", "--entry 010", "Entry 10 has rank 8.", false},
		{" 10,", " 9408,", "--entry 3284", "has rank 212.", false},
		{"", "", "--all", "entry,rank,set_aside\n7,1,true\n3,2,false\n6,3,false\n", false},
		{"", "", "--all", "\n8,10,false\n", false},
		{"[]", "[400]", "", "other rounds before: [400]", false},
		{"", "", "--entry 0", "--entry must be from 1 to 10", true},
		{"", "", "--entry 11", "--entry must be from 1 to 10", true},
		{"1000", "1001", "--all", "not the beacon's for round 1001", true},
		{`"signature"`, `"other"`, "", "after the draw", true},
		{`"ballot"`, `"other"`, "", "ballot is missing", true},
		{" 10,", " null,", "", "count is 0 or missing", true},
		{"set_aside", "set-aside", "--all", "set_aside is missing", true},
		{"[7]", "[]", "--all", "7,1,false", false},
		{" 10,", " -1,", "", "count cannot be this number -1", true},
		{"[7]", "[11]", "", "set_aside has 11", true},
		{"", "<html>", "", "no ballot's record", true},
	} {
		file := filepath.Join(t.TempDir(), "record.json")
		if err := os.WriteFile(file, []byte(strings.Replace(record, c.old, c.changed, 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		var out, errs bytes.Buffer
		args := append([]string{"ballot", "verify", file}, strings.Fields(c.flags)...)
		code, said := run(t.Context(), args, cli.Streams{Out: &out, Err: &errs}), &out
		if c.fails {
			said = &errs
		}
		if c.fails != (code != cli.ExitOK) || c.fails && out.Len() > 0 || !strings.Contains(said.String(), c.want) {
			t.Errorf("%+v: exit code %d\n%s%s", c, code, &out, &errs)
		}
	}
}
