package app

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/cli/settingsfile"
)

// ConfigFile is a file with one shop's flags and variables.
type ConfigFile struct {
	path   string
	Values map[string]string // by the name of the flag or variable
}

// VariableOfFlag names the variables that can stand for flags, since their values may have a password.
var VariableOfFlag = map[string]string{"database": DatabaseVariable, "backup-database": BackupDatabaseVariable}

// ReadConfig reads a shop's file, and sets the flags that it names. Database and key file lie beside it by default.
func ReadConfig(path string, flags *pflag.FlagSet) (*ConfigFile, error) {
	lines, err := settingsfile.Read(path)
	if err != nil {
		return nil, err
	}
	cli.ReadAsTyped(flags)
	c, name := &ConfigFile{path: path, Values: map[string]string{}}, strings.TrimSuffix(path, ".yaml")
	defaults := []settingsfile.Setting{{Name: "database", Value: name + ".db"}, {Name: "keys", Value: name + ".keys"}}
	for _, line := range append(defaults, lines...) {
		if line.Value == "" {
			return nil, line.Wrong(errors.New("it is empty; a value that begins with # needs quotation marks"))
		}
		for flag, variable := range VariableOfFlag {
			if line.Name == variable {
				return nil, line.Wrong(errors.New("in a file, write " + flag))
			}
		}
		if isSecret(line.Name) {
			c.Values[line.Name] = typed.Unquote(line.Value)
			continue
		}
		flag, err := line.Flag(flags)
		if err != nil {
			return nil, err
		}
		if err := flag.Value.Set(line.Value); err != nil {
			return nil, line.Wrong(err)
		}
		c.Values[line.Name] = line.Value
	}
	return c, nil
}

func isSecret(name string) bool { return slices.Contains(secrets, name) || IsPaymentSecret(name) }

// Take notes a file as the source of its values. The result reads a variable with secret, or from the file.
func (s *Settings) Take(file *ConfigFile, secret func(string) string) func(string) string {
	for name := range file.Values {
		if !isSecret(name) || secret(name) == "" {
			s.give(name, file.path)
		}
	}
	return func(name string) string { return cmp.Or(secret(name), file.Values[name]) }
}
