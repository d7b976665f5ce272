package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/typed"
)

// tidyEnvironment strips quotation marks, spaces and Windows line ends from the variables that the programs and their
// libraries read. Docker's --env-file leaves all of these in.
func tidyEnvironment() {
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		family, _, _ := strings.Cut(name, "_")
		tidy := typed.Unquote(value)
		if name == KeyVariable {
			tidy = typed.Key(value)
		}
		if tidy != value && (family == "PARTERRE" || family == "STRIPE" || family == "AWS" || family == "MINIO") {
			_ = os.Setenv(name, tidy) // the name is valid: it came from the environment
		}
	}
}

// readAllAsTyped calls ReadAsTyped for a command and all below it.
func readAllAsTyped(cmd *cobra.Command) {
	ReadAsTyped(cmd.Flags())
	ReadAsTyped(cmd.PersistentFlags())
	for _, sub := range cmd.Commands() {
		readAllAsTyped(sub)
	}
}

// ReadAsTyped makes flags accept numbers, durations, booleans, lists and paths as people write them, and reject other
// values with a clear message. Run calls it for all commands.
func ReadAsTyped(flags *pflag.FlagSet) {
	flags.VisitAll(func(flag *pflag.Flag) {
		translate := translators[flag.Value.Type()]
		if flag.Value.Type() == "string" && pathFlag.MatchString(flag.Name) {
			translate = atHome
		}
		if _, isDone := flag.Value.(*translated); translate == nil || isDone {
			return
		}
		flag.Value = &translated{flag.Value, translate}
		switch flag.DefValue { // pflag's help hides these zero defaults only for its own types
		case "0s":
			flag.DefValue = "0"
		case "[]":
			flag.DefValue = ""
		}
	})
}

// translated is a flag whose text is first converted to the form that pflag expects.
type translated struct {
	pflag.Value
	translate func(string) (string, error)
}

func (t *translated) Set(text string) error {
	plain, err := t.translate(text)
	if err != nil {
		return fmt.Errorf("it %w", err)
	}
	return t.Value.Set(plain)
}

// translators maps a flag's type to its conversion.
var translators = map[string]func(string) (string, error){
	"int": wholeNumber, "int32": wholeNumber, "int64": byteCount,
	"uint": wholeNumber, "uint16": wholeNumber, "uint32": wholeNumber, "uint64": wholeNumber,
	"bool": func(text string) (string, error) {
		yes, err := typed.YesOrNo(text)
		if err != nil {
			return "", err
		}
		return strconv.FormatBool(yes), nil
	},
	"duration": func(text string) (string, error) {
		d, err := typed.Duration(text)
		if err != nil {
			return "", err
		}
		return d.String(), nil
	},
	"stringSlice": func(text string) (string, error) {
		if !strings.Contains(text, `"`) {
			text = strings.Join(List(text), ",")
		}
		return text, nil
	},
}

// pathFlag matches the names of settings that are paths.
var pathFlag = regexp.MustCompile(`^(data|database|keys|record|access-log|fonts|logo|texts|shops|` +
	`(http|admin|peer)-key|(peer-)?ca|.*-(file|cert|wallet))$`)

// atHome replaces a leading ~/ with the home directory, which no shell does for files and variables. A path that exists
// as it is written stays, since it may have a node's data.
func atHome(path string) (string, error) {
	rest, found := strings.CutPrefix(path, "~/")
	if !found {
		return path, nil
	}
	if _, err := os.Lstat(path); err == nil {
		return path, nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("begins with ~/, but %w: write the whole path", err)
	}
	return filepath.Join(home, rest), nil
}

// List splits a text at commas and trims the spaces around each value.
func List(text string) []string {
	values := strings.Split(text, ",")
	for i := range values {
		values[i] = typed.Trim(values[i])
	}
	return values
}

// programmers matches the numbers that only programs write: 0x10, 1_0, 1e6, 1.5e+3.
var programmers = regexp.MustCompile(`^(?:(0[xob][0-9a-fA-F_]+|[1-9][0-9_]*)|\d+(?:\.\d+)?[eE]\+?\d\d?)$`)

func wholeNumber(text string) (string, error) {
	text = strings.TrimPrefix(typed.Trim(text), "+")
	sign := ""
	if rest, isNegative := strings.CutPrefix(text, "-"); isNegative {
		text = rest
		sign = "-"
	}

	if form := programmers.FindStringSubmatch(text); form != nil && form[1] != "" {
		return sign + text, nil
	} else if form != nil {
		value, _ := strconv.ParseFloat(text, 64) // the pattern has matched it
		text = strconv.FormatFloat(value, 'f', -1, 64)
	}

	n, err := typed.Whole(text)
	if err != nil {
		return "", err
	}
	return sign + strconv.FormatInt(n, 10), nil
}

// byteCount parses a number with an optional unit, such as 64MiB or 1 GB. All 64-bit flags count bytes.
func byteCount(text string) (string, error) {
	for unit, size := range map[string]int64{
		"KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "kB": 1e3, "KB": 1e3, "MB": 1e6, "GB": 1e9,
	} {
		if count, found := strings.CutSuffix(typed.Trim(text), unit); found {
			n, err := typed.Whole(count)
			if err == nil && n*size/size != n {
				err = strconv.ErrRange
			}
			return strconv.FormatInt(n*size, 10), err
		}
	}
	count, err := wholeNumber(text)
	if err != nil {
		err = fmt.Errorf("%w; a size may have a unit, such as 64MiB or 1GB", err)
	}
	return count, err
}

// Time reads a flag's day or time. Without an offset it is in the zone of this machine.
func Time(text string) (typed.Moment, error) {
	m, err := typed.OneTime(text, time.Local)
	if err != nil {
		err = fmt.Errorf("it %w", err)
	}
	return m, err
}
