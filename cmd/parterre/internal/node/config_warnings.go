package node

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
)

// This file collects the warnings about settings, which `parterre config check` prints and a node logs at its start. It
// also finds misspelt variables in the environment.

// warnings returns likely mistakes that do not prevent a node from running.
func (c *Config) warnings(f *pflag.FlagSet, certificates map[string]*certificates) []string {
	return slices.Concat(unknownVariables(f, os.Environ()), c.obstacles(certificates),
		expiryWarnings(certificates, time.Now()), c.exposedAuthority(), c.unclearArchive())
}

// serviceLink matches the variables that Kubernetes sets in every container for each service. For a service called
// parterre or parterre-something, they have the same prefix as ours.
var serviceLink = regexp.MustCompile(`_SERVICE_(HOST|PORT(_\w+)?)=|_PORT=\w+://|_PORT_\d+_(TCP|UDP|SCTP)(_\w+)?=`)

// maxTypos is the largest edit distance at which a misspelt variable gets a suggestion.
const maxTypos = 3

// unknownVariables returns a warning, with a suggestion, for each variable ("NAME=value") that looks like a setting but
// is not one. These are not errors, since other software may have set them.
func unknownVariables(f *pflag.FlagSet, environ []string) []string {
	isKnown := map[string]bool{cli.KeyVariable: true}
	f.VisitAll(func(flag *pflag.Flag) { isKnown[EnvName(flag.Name)] = true })

	var warnings []string
	for _, variable := range environ {
		name, _, _ := strings.Cut(variable, "=")
		setting, hasPrefix := strings.CutPrefix(name, "PARTERRE_")
		if !hasPrefix || isKnown[name] || serviceLink.MatchString(variable) {
			continue
		}

		warning := name + " is not a setting and has no effect"
		if similar := closestFlags(f, strings.ReplaceAll(setting, "_", "-")); len(similar) > 0 {
			warning += "; is it meant for --" + strings.Join(similar, " or --") + "?"
		}
		warnings = append(warnings, warning)
	}
	return warnings
}

// closestFlags returns the flags whose names are most like a misspelt name, if they are within maxTypos.
func closestFlags(f *pflag.FlagSet, misspelt string) []string {
	// Cobra makes suggestions only for commands, so each flag becomes a command.
	commands := &cobra.Command{}
	f.VisitAll(func(flag *pflag.Flag) {
		commands.AddCommand(&cobra.Command{Use: flag.Name, Hidden: flag.Hidden, Run: func(*cobra.Command, []string) {}})
	})

	for typos := 1; typos <= maxTypos; typos++ {
		commands.SuggestionsMinimumDistance = typos
		if names := commands.SuggestionsFor(misspelt); len(names) > 0 {
			return names
		}
	}
	return nil
}
