package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
)

// goFile is a parsed source file.
type goFile struct {
	syntax *ast.File
	lines  *token.File
}

func parse(name string, source []byte) (*goFile, error) {
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	return &goFile{syntax, positions.File(syntax.Pos())}, nil
}

// linesBelow returns the numbers of the lines that follow a comment with a mark.
func (f *goFile) linesBelow(mark string) map[int]bool {
	lines := map[int]bool{}
	for _, comment := range f.syntax.Comments {
		if strings.Contains(comment.Text(), mark) {
			lines[f.lines.Line(comment.End())+1] = true
		}
	}
	return lines
}

// finding is a place that breaks a rule.
type finding struct {
	at     ast.Node
	remedy string
}

// check returns an error that names each place of a file that breaks a rule.
func check(name string, source []byte) error {
	f, err := parse(name, source)
	if err != nil {
		return err
	}

	var found []finding
	for _, fold := range findFolds(f) {
		found = append(found, finding{fold.statement, "give this statement a line of its own, or run make format"})
	}
	found = append(found, findEarlyUses(f)...)
	found = append(found, findSharedChecks(f)...)

	var all []error
	for _, one := range found {
		all = append(all, fmt.Errorf("%s: %s", f.lines.Position(one.at.Pos()), one.remedy))
	}
	return errors.Join(all...)
}
