package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/token"
	"go/types"
	"os"
	"strings"
)

// fold is a statement in the head of an if or a switch.
type fold struct {
	outer, statement ast.Stmt
	parent           ast.Node // of outer
}

// findFolds returns the folds of a file, in their order.
func findFolds(f *goFile) (folds []fold) {
	ast.PreorderStack(f.syntax, nil, func(n ast.Node, parents []ast.Node) bool {
		if statement, conditions := headOf(n); statement != nil && !belongsTo(statement, conditions) {
			folds = append(folds, fold{outer: n.(ast.Stmt), statement: statement, parent: parents[len(parents)-1]})
		}
		return true
	})
	return folds
}

// headOf returns the first statement and the conditions of an if or a switch.
func headOf(n ast.Node) (statement ast.Stmt, conditions []ast.Node) {
	switch n := n.(type) {
	case *ast.IfStmt:
		return n.Init, []ast.Node{n.Cond}
	case *ast.TypeSwitchStmt:
		return n.Init, []ast.Node{n.Assign}
	case *ast.SwitchStmt:
		if n.Tag != nil {
			return n.Init, []ast.Node{n.Tag}
		}
		for _, clause := range n.Body.List {
			for _, condition := range clause.(*ast.CaseClause).List {
				conditions = append(conditions, condition)
			}
		}
		return n.Init, conditions
	}
	return nil, nil
}

// belongsTo reports whether a statement may stand before some conditions.
func belongsTo(statement ast.Stmt, conditions []ast.Node) bool {
	assignment, ok := statement.(*ast.AssignStmt)
	if !ok {
		return false
	}
	if assignment.Tok == token.DEFINE {
		return true
	}
	last := types.ExprString(assignment.Lhs[len(assignment.Lhs)-1])
	isOutcome := len(assignment.Lhs) > 1 || strings.HasSuffix(strings.ToLower(last), "err")
	return len(assignment.Rhs) == 1 && isOutcome && mentions(conditions, last)
}

func mentions(conditions []ast.Node, variable string) bool {
	for _, condition := range conditions {
		for n := range ast.Preorder(condition) {
			if e, ok := n.(ast.Expr); ok && types.ExprString(e) == variable {
				return true
			}
		}
	}
	return false
}

// rewrite replaces a file if it has folds.
func rewrite(name string, source []byte) error {
	unfolded, err := unfold(name, source)
	if err != nil {
		return err
	}
	if bytes.Equal(unfolded, source) {
		return nil
	}

	formatted, err := format.Source(unfolded)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return os.WriteFile(name, formatted, 0o644)
}

// unfold moves each folded statement before its if or switch. It takes one at a time, since they may be nested.
func unfold(name string, source []byte) ([]byte, error) {
	for {
		parsed, err := parse(name, source)
		if err != nil {
			return nil, err
		}
		folds := findFolds(parsed)
		if len(folds) == 0 {
			return source, nil
		}

		f := folds[0]
		file := parsed.lines
		text := func(from, to token.Pos) string { return string(source[file.Offset(from):file.Offset(to)]) }
		keyword := text(f.outer.Pos(), f.statement.Pos())
		rest := strings.TrimPrefix(text(f.statement.End(), f.outer.End()), ";")
		replacement := text(f.statement.Pos(), f.statement.End()) + "\n" + keyword + rest
		switch f.parent.(type) {
		case *ast.IfStmt: // it is an "else if"
			replacement = "{\n" + replacement + "\n}"
		case *ast.LabeledStmt:
			return nil, fmt.Errorf("%s: this statement has a label: unfold it by hand", file.Position(f.outer.Pos()))
		}
		source = []byte(text(file.Pos(0), f.outer.Pos()) + replacement + text(f.outer.End(), file.Pos(len(source))))
	}
}
