package reference

import (
	"cmp"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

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
			table(slices.Concat(visible(cmd.LocalFlags()), visible(cmd.InheritedFlags())), notes)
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
	text += table(flags, nil)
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

func table(flags []*pflag.Flag, notes []Note) string {
	if len(flags) == 0 {
		return ""
	}
	text := Head("flag", "default", "meaning")
	for _, flag := range flags {
		name, value := Code("--"+flag.Name), flag.DefValue
		if flag.Shorthand != "" {
			name += ", " + Code("-"+flag.Shorthand)
		}
		if _, isList := flag.Value.(pflag.SliceValue); isList || value == "[]" {
			value = strings.Trim(value, "[]")
		}
		for _, note := range notes {
			if line := note(flag.Name); line != "" {
				name += "<br>" + line
			}
		}
		text += Row(name, Code(value), Text(flag.Usage))
	}
	return text + "\n"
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
