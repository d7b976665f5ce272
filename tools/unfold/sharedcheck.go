package main

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// findSharedChecks returns the places of a file where a branch handles an error, but also runs without one.
func findSharedChecks(f *goFile) (found []finding) {
	// A test's report shows the error beside the value that the test has compared.
	if strings.HasSuffix(f.lines.Name(), "_test.go") {
		return nil
	}

	for n := range ast.Preorder(f.syntax) {
		conditions, branch := branchOf(n)
		if !slices.ContainsFunc(conditions, func(e ast.Expr) bool { return testedError(e) == "" }) {
			continue
		}

		for _, condition := range conditions {
			if err := testedError(condition); err != "" && mentions([]ast.Node{branch}, err) {
				found = append(found, finding{condition, "check " + err + " alone: this branch also runs when it is nil"})
				break
			}
		}
	}
	return found
}

// branchOf returns the body of an if or a case, and the conditions of which any leads there.
func branchOf(n ast.Node) (conditions []ast.Expr, branch ast.Node) {
	switch n := n.(type) {
	case *ast.IfStmt:
		return alternatives(n.Cond), n.Body
	case *ast.CaseClause:
		for _, condition := range n.List {
			conditions = append(conditions, alternatives(condition)...)
		}
		return conditions, &ast.BlockStmt{List: n.Body}
	}
	return nil, nil
}

// alternatives returns the operands of a chain of "||".
func alternatives(condition ast.Expr) []ast.Expr {
	either, ok := condition.(*ast.BinaryExpr)
	if !ok || either.Op != token.LOR {
		return []ast.Expr{condition}
	}
	return append(alternatives(either.X), alternatives(either.Y)...)
}

// testedError returns the error's name if a condition has the form "err != nil", and else "".
func testedError(condition ast.Expr) string {
	test, ok := condition.(*ast.BinaryExpr)
	if !ok || test.Op != token.NEQ || !isErrorName(test.X) || nameOf(test.Y) != "nil" {
		return ""
	}
	return nameOf(test.X)
}
