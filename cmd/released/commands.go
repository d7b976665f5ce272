package released

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// CheckCommands checks that a program still has each command of every release, with its flags and their short
// forms, and the variables that its help named. The test must run in a directory below cmd.
func CheckCommands(t *testing.T, root *cobra.Command) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(nearest("released/testdata/released"), "*", root.Name()+".commands"))
	must(t, err)
	if len(files) == 0 {
		t.Fatalf("no release has recorded the commands of %s", root.Name())
	}

	for _, file := range files {
		for line := range strings.Lines(string(Read(t, file))) {
			path, names, _ := strings.Cut(strings.TrimSpace(line), ":")
			cmd, rest, err := root.Find(strings.Fields(path))
			if err != nil || len(rest) > 0 {
				t.Errorf("%s: the command %q is gone", file, path)
				continue
			}

			if cmd.DisableFlagParsing { // another program gets its flags, and checks them
				continue
			}
			for name := range strings.FieldsSeq(names) {
				if !takes(cmd, name) {
					t.Errorf("%s: the command %q no longer takes %s", file, path, name)
				}
			}
		}
	}
}

// CheckPassedOn checks that a program takes the flags of a command that another one passes on to it.
func CheckPassedOn(t *testing.T, program, command string, to *cobra.Command) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(nearest("released/testdata/released"), "*", program+".commands"))
	must(t, err)
	var names []string
	for _, file := range files {
		for line := range strings.Lines(string(Read(t, file))) {
			if flags, found := strings.CutPrefix(line, command+":"); found {
				names = append(names, strings.Fields(flags)...)
			}
		}
	}
	if len(names) == 0 {
		t.Fatalf("no release has recorded flags of %s %s", program, command)
	}
	for _, name := range names {
		if !takes(to, name) {
			t.Errorf("%s no longer takes %s", to.Name(), name)
		}
	}
}

// takes reports whether a command takes a flag, written as --verbose, --data=string or -o, or names a variable.
func takes(cmd *cobra.Command, name string) bool {
	if long, isLong := strings.CutPrefix(name, "--"); isLong {
		long, _, hasValue := strings.Cut(long, "=")
		flag := cmd.Flag(long)
		return flag != nil && hasValue == (flag.NoOptDefVal == "")
	}
	if short, isShort := strings.CutPrefix(name, "-"); isShort {
		return cmd.LocalFlags().ShorthandLookup(short) != nil || cmd.InheritedFlags().ShorthandLookup(short) != nil
	}
	return strings.Contains(cmd.Long+cmd.UsageString(), name)
}
