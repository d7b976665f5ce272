// Package settingsfile reads YAML files of settings as people write and save them.
//
// Values are read as text, not as YAML types: 007 stays a name, and 010 is ten where a number is expected. The flag of
// the same name parses the text, so a file accepts the same values as the command line. Errors name the line, and never
// show a value that may be a secret.
package settingsfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/typed"
)

// Setting is a line of a file.
type Setting struct {
	Name, Value string // a list's values are joined with commas
	IsNull      bool   // no value follows the colon
	Line        int    // 0 = it comes from an anchor
}

// Read returns the settings of a file that has one on each line, in their order.
func Read(path string) ([]Setting, error) {
	var values map[string]any
	body, err := decode(path, &values)
	if err != nil {
		return nil, err
	}
	lines := map[string]int{}
	if mapping, ok := body.(*ast.MappingNode); ok {
		for _, pair := range mapping.Values {
			lines[pair.Key.GetToken().Value] = pair.Key.GetToken().Position.Line
		}
	}
	var all []Setting
	for _, name := range slices.Sorted(maps.Keys(values)) {
		s := Setting{Name: name, IsNull: values[name] == nil, Line: lines[name]}
		var ok bool
		if s.Value, ok = textOf(values[name]); !ok {
			return nil, s.Wrong(errors.New("it takes one value; a colon or a bracket needs quotation marks"))
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b Setting) int { return a.Line - b.Line })
	return all, nil
}

// textOf returns a value as a flag takes it, and reports whether it is one value or a list of them.
func textOf(value any) (text string, ok bool) {
	switch value := value.(type) {
	case nil:
		return "", true
	case map[string]any:
		return "", false
	case []any:
		parts := make([]string, len(value))
		for i := range value {
			if parts[i], ok = textOf(value[i]); !ok {
				return "", false
			}
		}
		return strings.Join(parts, ","), true
	}
	return fmt.Sprint(value), true
}

// Wrong returns an error that names the setting and its line.
func (s *Setting) Wrong(err error) error {
	if s.Line == 0 {
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	return fmt.Errorf("line %d: %s: %w", s.Line, s.Name, err)
}

// Flag returns the flag of the setting's name. Hidden flags are for the command line only.
func (s *Setting) Flag(flags *pflag.FlagSet) (*pflag.Flag, error) {
	if flag := flags.Lookup(s.Name); flag != nil && !flag.Hidden {
		return flag, nil
	}
	plain := strings.NewReplacer("-", "", "_", "", " ", "", "parterre", "")
	err := errors.New("unknown field: there is no such setting")
	flags.VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden && plain.Replace(flag.Name) == plain.Replace(strings.ToLower(s.Name)) {
			err = fmt.Errorf("unknown field: write %s", flag.Name)
		}
	})
	return nil, s.Wrong(err)
}

// Decode reads a file into a struct of strings, durations, booleans and lists. It rejects unknown fields.
func Decode(path string, into any) error {
	_, err := decode(path, into, yaml.Strict(), readWith(typed.Duration), readWith(typed.YesOrNo))
	return err
}

// readWith returns a decoder option that parses all values of type T with read.
func readWith[T time.Duration | bool](read func(string) (T, error)) yaml.DecodeOption {
	return yaml.CustomUnmarshaler(func(into *T, source []byte) error {
		text, _, _ := strings.Cut(string(source), " #")
		value, err := read(typed.Unquote(text))
		if err != nil {
			return fmt.Errorf("%q %w", typed.Unquote(text), err)
		}
		*into = value
		return nil
	})
}

// layout matches the part of a line before its value. Text pasted from the web may have spaces there that YAML rejects.
var layout = regexp.MustCompile(`(?m)^[\p{Zs}-]*(?:[\w-]+:\p{Zs}+)?`)

// decode reads the only document of a file, and returns its tree; nil = the file is empty.
func decode(path string, into any, options ...yaml.DecodeOption) (ast.Node, error) {
	text, err := typed.ReadFile(path)
	if err != nil {
		return nil, err
	}
	tokens := lexer.Tokenize(layout.ReplaceAllStringFunc(string(text), typed.PlainSpaces))
	for _, t := range tokens {
		switch t.Type {
		case token.IntegerType, token.BinaryIntegerType, token.OctetIntegerType, token.HexIntegerType, token.FloatType,
			token.InfinityType, token.NanType, token.BoolType:
			t.Type = token.StringType
		}
	}
	if tokens, err = oneDocument(tokens); err != nil {
		return nil, err
	}
	file, err := parser.Parse(tokens, 0)
	if err != nil {
		return nil, explain(err)
	}
	for _, document := range file.Docs {
		if _, isDirective := document.Body.(*ast.DirectiveNode); document.Body != nil && !isDirective {
			return document.Body, explain(yaml.NodeToValue(document.Body, into, options...))
		}
	}
	return nil, nil
}

// oneDocument returns the tokens without the marks of empty documents, behind which the parser would stop. It rejects
// a second document that has content.
func oneDocument(tokens token.Tokens) (kept token.Tokens, err error) {
	var start, end *token.Token
	directiveLine, hasContent := 0, false
	for _, t := range tokens {
		isMark := t.Type == token.DocumentHeaderType || t.Type == token.DocumentEndType
		switch {
		case t.Type == token.CommentType:
			continue
		case isMark && hasContent:
			end = cmp.Or(end, t)
			continue
		case isMark && (start != nil || t.Type == token.DocumentEndType):
			continue
		case isMark:
			start = t
		case end != nil:
			return nil, fmt.Errorf("line %d: %s begins a second YAML document, whose settings would be ignored: "+
				"remove this line", end.Position.Line, end.Value)
		case t.Type == token.DirectiveType:
			directiveLine = t.Position.Line
		case t.Position.Line != directiveLine:
			hasContent = true
		}
		kept = append(kept, t)
	}
	return kept, nil
}

// explain returns an error of the YAML library with the line's number, and without the lines around it.
func explain(err error) error {
	var located yaml.Error
	if !errors.As(err, &located) || located.GetToken() == nil {
		return err
	}
	message := located.GetMessage()
	switch {
	case strings.HasSuffix(message, "where mapping is expected"), message == "non-map value is specified":
		message = "write a setting as name: value, with a space after the colon"
	case strings.Contains(message, "tab character"), strings.Contains(message, `'\t'`),
		strings.Contains(message, "'\t'"):
		message = "indent with spaces: YAML takes no tabs there"
	}
	return fmt.Errorf("line %d: %s", located.GetToken().Position.Line, message)
}
