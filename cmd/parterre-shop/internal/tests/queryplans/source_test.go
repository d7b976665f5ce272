//go:build !race

package queryplans

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	module = "github.com/parterre/parterre/"
	root   = "../../../../../"
	shop   = "cmd/parterre-shop"
	// salesdb has the statements with which the shop copies sales.
	salesdb = "cmd/parterre-relay/salesdb"
	// benchmark fills a database before a measurement. A shop that serves sends none of its statements.
	benchmark = shop + "/internal/demo/rush"
	// driverConn stands below database/sql, and only passes statements on.
	driverConn = "*keepingConn"
)

// source is the shop's code, with an index of where values come from.
type source struct {
	t        *testing.T
	files    *token.FileSet
	info     types.Info
	packages map[string]*types.Package

	sent     []ast.Expr      // the texts that are given to database/sql
	literals []*ast.BasicLit // the strings that begin like a statement
	assigned map[types.Object][]assignment
	params   map[types.Object]param
	returns  map[types.Object][]*ast.ReturnStmt
	calls    map[string][]*ast.CallExpr // by the name of the function
	structs  map[types.Object][]*ast.CompositeLit
	runsWith map[ast.Node]ast.Node // for an assignment that directly follows others, the first of them
}

// assignment gives a variable a value.
type assignment struct {
	at     ast.Node
	value  ast.Expr
	result int  // which result of value, if that is a call
	adds   bool // +=
}

type param struct {
	of         types.Object
	index      int
	isVariadic bool
}

// readSource reads all packages of the shop, without their tests.
func readSource(t *testing.T) *source {
	s := &source{
		t: t, files: token.NewFileSet(), packages: map[string]*types.Package{},
		info: types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		},
		assigned: map[types.Object][]assignment{}, params: map[types.Object]param{},
		returns: map[types.Object][]*ast.ReturnStmt{}, calls: map[string][]*ast.CallExpr{},
		structs: map[types.Object][]*ast.CompositeLit{}, runsWith: map[ast.Node]ast.Node{},
	}
	err := filepath.WalkDir(root+shop, func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if entry.Name() == "testdata" || entry.Name() == "e2e" || strings.HasSuffix(entry.Name(), "test") {
			return fs.SkipDir
		}
		_, err = s.Import(module + strings.TrimPrefix(filepath.ToSlash(dir), root))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Import implements types.Importer. Packages outside the shop stay empty, which saves compiling them.
func (s *source) Import(name string) (*types.Package, error) {
	if known := s.packages[name]; known != nil {
		return known, nil
	}
	dir := strings.TrimPrefix(name, module)
	if !strings.HasPrefix(dir, shop) && dir != salesdb || dir == benchmark {
		empty := types.NewPackage(name, path.Base(name))
		empty.MarkComplete()
		return empty, nil
	}
	listed, _ := build.ImportDir(root+dir, 0) // a directory without Go files is an empty package
	var files []*ast.File
	for _, name := range listed.GoFiles {
		file, err := parser.ParseFile(s.files, filepath.Join(root, dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			s.t.Fatal(err)
		}
		files = append(files, file)
	}
	config := types.Config{Importer: s, Error: func(error) {}} // the names of the empty packages are missing
	s.packages[name], _ = config.Check(name, s.files, files, &s.info)
	for _, file := range files {
		ast.Inspect(file, s.index)
	}
	return s.packages[name], nil
}

var (
	sends     = regexp.MustCompile(`^(Exec|Query|QueryRow|Prepare)(Context)?$`)
	beginsSQL = regexp.MustCompile(`^.\s*(select\s([^.]*\sfrom\s|\w+[.(])|insert into |update \S+ set |delete from )`)
)

func (s *source) index(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.BasicLit:
		if beginsSQL.MatchString(n.Value) {
			s.literals = append(s.literals, n)
		}
	case *ast.CallExpr:
		name := nameOf(n.Fun).Name
		s.calls[name] = append(s.calls[name], n)
		if sends.MatchString(name) && len(n.Args) > 0 {
			text := n.Args[0]
			if strings.HasSuffix(name, "Context") || nameOf(text).Name == "ctx" {
				text = n.Args[1]
			}
			s.sent = append(s.sent, text)
		}
	case *ast.BlockStmt:
		s.joinAssignments(n)
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			s.assign(n, left, i, n.Rhs, n.Tok == token.ADD_ASSIGN)
		}
	case *ast.ValueSpec:
		for i, name := range n.Names {
			s.assign(n, name, i, n.Values, false)
		}
	case *ast.RangeStmt:
		s.assign(n.X, n.Value, 0, []ast.Expr{&ast.IndexExpr{X: n.X, Index: n.X}}, false)
	case *ast.CompositeLit:
		if fields := s.structOf(n); fields != nil && len(n.Elts) > 0 {
			for field := range fields.Fields() {
				s.structs[field] = append(s.structs[field], n)
			}
		}
	case *ast.FuncDecl:
		if n.Recv != nil && types.ExprString(n.Recv.List[0].Type) == driverConn {
			return false
		}
		s.function(s.info.Defs[n.Name], n.Type, n.Body)
	}
	return true
}

// joinAssignments notes the assignments that follow each other directly: either all of them run, or none.
func (s *source) joinAssignments(block *ast.BlockStmt) {
	var first ast.Stmt
	for _, statement := range block.List {
		if _, assigns := statement.(*ast.AssignStmt); !assigns {
			first = nil
		} else if first == nil {
			first = statement
		} else {
			s.runsWith[statement] = first
		}
	}
}

func (s *source) assign(at ast.Node, left ast.Expr, i int, values []ast.Expr, adds bool) {
	variable := s.info.ObjectOf(nameOf(left))
	if variable == nil || len(values) == 0 {
		return
	}
	a := assignment{at: at, value: values[0], result: i, adds: adds}
	if len(values) > 1 {
		a.value, a.result = values[i], 0
	}
	s.assigned[variable] = append(s.assigned[variable], a)
	if f, isFunction := a.value.(*ast.FuncLit); isFunction {
		s.function(variable, f.Type, f.Body)
	}
}

func (s *source) function(f types.Object, signature *ast.FuncType, body *ast.BlockStmt) {
	index := 0
	for _, field := range signature.Params.List {
		_, isVariadic := field.Type.(*ast.Ellipsis)
		for _, name := range field.Names {
			s.params[s.info.Defs[name]] = param{f, index, isVariadic}
			index++
		}
	}
	ast.Inspect(body, func(node ast.Node) bool {
		if r, isReturn := node.(*ast.ReturnStmt); isReturn {
			s.returns[f] = append(s.returns[f], r)
		}
		_, isInner := node.(*ast.FuncLit)
		return !isInner
	})
}

// callsOf returns the calls of a function. A method of that name counts, too, if its receiver's type is not known.
func (s *source) callsOf(f types.Object) (calls []*ast.CallExpr) {
	signature, _ := f.Type().(*types.Signature)
	for _, call := range s.calls[f.Name()] {
		called := s.info.Uses[nameOf(call.Fun)]
		if called == f || called == nil && signature.Recv() != nil && len(call.Args) >= signature.Params().Len() {
			calls = append(calls, call)
		}
	}
	return calls
}

// structOf returns the fields of a literal, or nil if it is not a struct.
func (s *source) structOf(literal *ast.CompositeLit) *types.Struct {
	kind := s.info.TypeOf(literal)
	if pointer, isPointer := kind.(*types.Pointer); isPointer {
		kind = pointer.Elem()
	}
	if kind == nil {
		return nil
	}
	fields, _ := kind.Underlying().(*types.Struct)
	return fields
}

// nameOf returns the last name of "a" or "a.b", and an empty name for other expressions.
func nameOf(e ast.Expr) *ast.Ident {
	switch e := e.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	}
	return &ast.Ident{}
}
