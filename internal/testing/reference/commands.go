package reference

import (
	"cmp"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
)

// Note returns a line of Markdown that stands below a setting's flag, such as its variable, or "".
type Note func(flag string) string

// Program checks a program's parts of commands.md and settings.md. The flags of the commands named in servers are its
// settings, and stand only in settings.md.
func Program(t *testing.T, newRoot func(cli.Streams) *cobra.Command, servers []string, notes ...Note) {
	t.Helper()
	if len(servers) > 0 {
		Settings(t, newRoot, servers, notes...)
	}
	Commands(t, newRoot, servers)
}

// Settings checks only the part of settings.md. The root needs no other commands than the servers.
func Settings(t *testing.T, newRoot func(cli.Streams) *cobra.Command, servers []string, notes ...Note) {
	t.Helper()
	root, serving := findServers(t, newRoot, servers)

	var settings string
	for _, cmd := range serving {
		settings += "## " + cmd.CommandPath() + "\n\n" + block(cmd.Long) +
			table(slices.Concat(visible(cmd.LocalFlags()), visible(cmd.InheritedFlags())), readableDefault, notes)
	}
	Part(t, "reference/settings.md", root.Name(), settings)
}

// Commands checks only the part of commands.md.
func Commands(t *testing.T, newRoot func(cli.Streams) *cobra.Command, servers []string) {
	t.Helper()
	root, serving := findServers(t, newRoot, servers)
	Part(t, "reference/commands.md", root.Name(), describe(root, serving))
}

// findServers creates a program's commands, and returns the root and the commands with some names.
func findServers(
	t *testing.T, newRoot func(cli.Streams) *cobra.Command, names []string,
) (root *cobra.Command, servers []*cobra.Command) {
	t.Helper()
	for _, variable := range os.Environ() { // some flags take their defaults from there
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "PARTERRE") {
			t.Setenv(name, "")
		}
	}

	root = newRoot(cli.Streams{Out: io.Discard, Err: io.Discard})
	for _, name := range names {
		cmd, _, err := root.Find([]string{name})
		must(t, err)
		servers = append(servers, cmd)
	}
	return root, servers
}

// describe returns the sections of a command and of those below it.
func describe(cmd *cobra.Command, servers []*cobra.Command) string {
	level, flags := "###", visible(cmd.LocalFlags())
	if !cmd.HasParent() {
		level = "##"
	}
	text := level + " " + cmd.CommandPath() + "\n\n"
	text += block(cmp.Or(cmd.Long, cmd.Short+"."))
	if cmd.Example != "" {
		text += block("Usage:\n  " + cmd.UseLine() + "\n\nExamples:\n" + cmd.Example)
	} else if strings.Contains(cmd.Use, " ") {
		text += block("Usage:\n  " + cmd.UseLine())
	}
	for _, server := range servers {
		others := slices.DeleteFunc(slices.Clone(flags), func(f *pflag.Flag) bool { return server.Flag(f.Name) != nil })
		lacks := func(f *pflag.Flag) bool { return cmd.Flag(f.Name) == nil }
		if !slices.ContainsFunc(visible(server.LocalFlags()), lacks) {
			flags = others
			text += "It takes the [settings of `" + server.CommandPath() + "`](settings.md#" + anchor(server) + ").\n\n"
		}
	}
	text += table(flags, plainDefault, nil)
	for parent := cmd.Parent(); parent != nil; parent = parent.Parent() {
		if parent.HasAvailablePersistentFlags() {
			text += "The flags of [`" + parent.CommandPath() + "`](#" + anchor(parent) + ") apply, too.\n\n"
		}
	}
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			text += describe(sub, servers)
		}
	}
	return text
}

func table(flags []*pflag.Flag, defaultOf func(*pflag.Flag) string, notes []Note) string {
	if len(flags) == 0 {
		return ""
	}
	text := Head("flag", "default", "meaning")
	for _, flag := range flags {
		name := Code("--" + flag.Name)
		if flag.Shorthand != "" {
			name += ", " + Code("-"+flag.Shorthand)
		}
		for _, note := range notes {
			if line := note(flag.Name); line != "" {
				name += "<br>" + line
			}
		}
		text += Row(name, Code(defaultOf(flag)), Text(flag.Usage))
	}
	return text + "\n"
}

// plainDefault returns a flag's default as pflag writes it, but a list without its brackets.
func plainDefault(flag *pflag.Flag) string {
	if _, isList := flag.Value.(pflag.SliceValue); isList || flag.DefValue == "[]" {
		return strings.Trim(flag.DefValue, "[]")
	}
	return flag.DefValue
}

// readableDefault returns a setting's default with a large unit that the programs accept, such as 30d or 64MiB.
func readableDefault(flag *pflag.Flag) string {
	type unit struct {
		size int64
		name string
	}
	var amount int64 // stays 0 for a default that is no number
	var units []unit
	switch flag.Value.Type() {
	case "duration":
		d, _ := time.ParseDuration(flag.DefValue)
		amount = int64(d)
		units = []unit{{int64(24 * time.Hour), "d"}, {int64(time.Hour), "h"}, {int64(time.Minute), "m"}}
	case "int64": // all 64-bit settings count bytes
		amount, _ = strconv.ParseInt(flag.DefValue, 10, 64)
		units = []unit{{1 << 30, "GiB"}, {1 << 20, "MiB"}, {1 << 10, "KiB"}}
	}

	for _, u := range units {
		if amount > 0 && amount%u.size == 0 {
			return strconv.FormatInt(amount/u.size, 10) + u.name
		}
	}
	return plainDefault(flag)
}

func visible(set *pflag.FlagSet) (flags []*pflag.Flag) {
	set.VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden {
			flags = append(flags, flag)
		}
	})
	return flags
}

// laidOut matches a text with indentation, columns or a list, or with a line that is too wide for a document.
var laidOut = regexp.MustCompile(`(?m)  |^[-#>\d]|^.{121}`)

// block returns a help text as Markdown: as paragraphs, or else as the terminal shows it.
func block(help string) string {
	if laidOut.MatchString(Text(help)) {
		return "```text\n" + strings.TrimSpace(help) + "\n```\n\n"
	}
	return strings.TrimLeft(Text(strings.TrimSpace(help))+"\n\n", "\n")
}

func anchor(cmd *cobra.Command) string { return strings.ReplaceAll(cmd.CommandPath(), " ", "-") }
