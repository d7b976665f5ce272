package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// partialResults names the library's methods whose results count even beside an error.
var partialResults = strings.Fields(`ReadAt ReadFrom ReadFull ReadAtLeast ReadSlice ReadString ReadBytes ReadLine
	Peek Discard Write WriteAt WriteString WriteTo Copy CopyN CopyBuffer Output CombinedOutput`)

// partialMark begins the comment above any other call whose results count beside an error.
const partialMark = "Partial result:"

// errorName matches the names of errors. The command reads no types, so that it needs no compiled packages.
var errorName = regexp.MustCompile(`(^|\.)err([A-Z0-9]\w*)?$|Err$|^failed$`)

func isErrorName(e ast.Expr) bool { return errorName.MatchString(nameOf(e)) }

// nameOf returns the text of a variable, a field or an element, and "" for any other expression.
func nameOf(e ast.Expr) string {
	switch e.(type) {
	case *ast.Ident, *ast.SelectorExpr, *ast.IndexExpr, *ast.StarExpr:
		return types.ExprString(e)
	}
	return ""
}

// findEarlyUses returns the places of a file that use a call's result before they check its error.
func findEarlyUses(f *goFile) (found []finding) {
	marked := f.linesBelow(partialMark)
	ast.PreorderStack(f.syntax, nil, func(n ast.Node, parents []ast.Node) bool {
		assignment, ok := n.(*ast.AssignStmt)
		if !ok || marked[f.lines.Line(n.Pos())] {
			return true
		}
		c, ok := callOf(assignment)
		if !ok {
			return true
		}

		if use := c.earlyUse(following(assignment, parents)); use != nil {
			found = append(found, finding{use, "check " + c.err + " before you use " + nameOf(use)})
		}
		return true
	})
	return found
}

// call has the names that receive a call's results and its error.
type call struct {
	results []string
	err     string
}

func callOf(assignment *ast.AssignStmt) (c call, ok bool) {
	last := len(assignment.Lhs) - 1
	called, isCall := assignment.Rhs[0].(*ast.CallExpr)
	if !isCall || len(assignment.Rhs) > 1 || !isErrorName(assignment.Lhs[last]) {
		return call{}, false
	}
	if method, ok := called.Fun.(*ast.SelectorExpr); ok {
		// Many of our own functions are called Read, too. The result of an io.Reader is known by its name.
		isReader := method.Sel.Name == "Read" && nameOf(assignment.Lhs[0]) == "n"
		if isReader || slices.Contains(partialResults, method.Sel.Name) {
			return call{}, false
		}
	}

	c.err = nameOf(assignment.Lhs[last])
	for _, result := range assignment.Lhs[:last] {
		if name := nameOf(result); name != "_" && name != "" {
			c.results = append(c.results, name)
		}
	}
	return c, len(c.results) > 0
}

// following returns the code that comes after an assignment, as far as its variables reach, and within its loop.
func following(assignment *ast.AssignStmt, parents []ast.Node) (later []ast.Node) {
	var child ast.Node = assignment
	for _, parent := range slices.Backward(parents) {
		switch parent := parent.(type) {
		case *ast.BlockStmt:
			if !isClause(child) { // the other cases of a switch do not run
				later = append(later, after(parent.List, child)...)
			}
		case *ast.CaseClause:
			later = append(later, after(parent.Body, child)...)
		case *ast.CommClause:
			later = append(later, after(parent.Body, child)...)
		case *ast.IfStmt:
			if child == parent.Init {
				later = append(later, &ast.IfStmt{Cond: parent.Cond, Body: parent.Body, Else: parent.Else})
			}
		case *ast.SwitchStmt:
			if child == parent.Init {
				later = append(later, &ast.SwitchStmt{Tag: parent.Tag, Body: parent.Body})
			}
		case *ast.FuncLit, *ast.ForStmt, *ast.RangeStmt:
			return later
		}

		if assignment.Tok == token.DEFINE {
			return later
		}
		child = parent
	}
	return later
}

func isClause(n ast.Node) bool {
	switch n.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

func after(block []ast.Stmt, statement ast.Node) (later []ast.Node) {
	at := slices.IndexFunc(block, func(s ast.Stmt) bool { return s == statement })
	for _, s := range block[at+1:] {
		later = append(later, s)
	}
	return later
}

// earlyUse reads code from left to right. It returns the first use of a result, or nil if the error is read first.
func (c call) earlyUse(code []ast.Node) ast.Expr {
	unused := map[ast.Expr]bool{} // names that stand in the code, but whose values are not looked at
	for _, statement := range code {
		for n := range ast.Preorder(statement) {
			if end, ok := n.(*ast.ReturnStmt); ok && len(end.Results) == 0 && n == statement {
				return nil // it hands the named results over with their error
			}
			c.markUnused(n, unused)

			e, ok := n.(ast.Expr)
			switch {
			case !ok, unused[e]:
			case nameOf(e) == c.err:
				return nil
			case slices.Contains(c.results, nameOf(e)):
				return e
			}
		}
	}
	return nil
}

// markUnused notes the parts of n that are no use of a result: names of fields, targets of assignments, and results
// that are handed over together with their error, which the receiver then checks.
func (c call) markUnused(n ast.Node, unused map[ast.Expr]bool) {
	var handedOver []ast.Expr
	switch n := n.(type) {
	case *ast.SelectorExpr:
		unused[n.Sel] = true
	case *ast.KeyValueExpr:
		unused[n.Key] = true
	case *ast.AssignStmt:
		for _, target := range n.Lhs {
			unused[target] = true
		}
		handedOver = n.Rhs
	case *ast.ReturnStmt:
		handedOver = n.Results
	case *ast.CallExpr:
		handedOver = n.Args
	case *ast.CompositeLit:
		handedOver = n.Elts
	}

	if !slices.ContainsFunc(handedOver, func(e ast.Expr) bool { return mentions([]ast.Node{e}, c.err) }) {
		return
	}
	for _, value := range handedOver {
		c.markWrapped(value, unused)
	}
}

// markWrapped notes the results that a value only contains, in a literal or converted to a basic type.
func (c call) markWrapped(value ast.Expr, unused map[ast.Expr]bool) {
	switch value := value.(type) {
	case *ast.UnaryExpr:
		if value.Op == token.AND {
			c.markWrapped(value.X, unused)
		}
	case *ast.KeyValueExpr:
		c.markWrapped(value.Value, unused)
	case *ast.CompositeLit:
		for _, element := range value.Elts {
			c.markWrapped(element, unused)
		}
	case *ast.CallExpr:
		if _, isType := types.Universe.Lookup(nameOf(value.Fun)).(*types.TypeName); isType && len(value.Args) == 1 {
			c.markWrapped(value.Args[0], unused)
		}
	default:
		if slices.Contains(c.results, nameOf(value)) {
			unused[value] = true
		}
	}
}
