//go:build !race

package layers

import (
	"errors"
	"go/ast"
	"go/build"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"iter"
	"maps"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

const (
	module   = "github.com/parterre/parterre/"
	root     = "../../../../../"
	shop     = "cmd/parterre-shop"
	internal = module + shop + "/internal/"
	// program is the name of the shop's main package here.
	program = "main"
	// salesdb copies the cluster's sales into the shop's database.
	salesdb = module + "cmd/parterre-relay/salesdb"
)

// standard has the packages outside the module whose types the tests need. All others stay empty, which saves time.
var standard = []string{
	"cmp", "context", "database/sql", "errors", "html/template", "iter", "maps", "net/http", "net/url", "slices",
	"strings", "sync", "time",
}

// unit is a package without its tests.
type unit struct {
	*types.Package
	types.Info
	name, dir string // name is the path below internal, or program
	files     []*ast.File
	unread    []string // files that build tags leave out
}

// source has the packages that were read, by their import paths.
type source map[string]*unit

var (
	positions = token.NewFileSet()
	known     = source{}
	goRoot    = strings.TrimSpace(string(must(exec.Command("go", "env", "GOROOT").Output())))
)

// shopUnits returns all packages of the shop.
var shopUnits = sync.OnceValue(func() (all []*unit) {
	err := filepath.WalkDir(root+shop, func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if entry.Name() == "testdata" {
			return fs.SkipDir
		}
		if len(must(filepath.Glob(dir+"/*.go"))) > 0 {
			all = append(all, known.read(module+strings.TrimPrefix(filepath.ToSlash(dir), root)))
		}
		return nil
	})
	return must(all, err)
})

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Import implements types.Importer.
func (s source) Import(name string) (*types.Package, error) {
	if strings.HasPrefix(name, module) || slices.Contains(standard, name) {
		return s.read(name).Package, nil
	}
	empty := types.NewPackage(name, path.Base(name))
	empty.MarkComplete()
	return empty, nil
}

func (s source) read(name string) *unit {
	if s[name] != nil {
		return s[name]
	}
	u := &unit{name: strings.TrimPrefix(name, internal), dir: filepath.Join(goRoot, "src", name)}
	if dir, isOurs := strings.CutPrefix(name, module); isOurs {
		u.dir = root + dir
	}
	if name == module+shop {
		u.name = program
	}
	listed, err := build.ImportDir(u.dir, 0)
	if _, isEmpty := errors.AsType[*build.NoGoError](err); err != nil && !isEmpty {
		panic(err)
	}
	u.unread = slices.DeleteFunc(listed.IgnoredGoFiles, func(file string) bool {
		return strings.HasSuffix(file, "_test.go")
	})
	for _, file := range listed.GoFiles {
		u.files = append(u.files, must(parser.ParseFile(positions, u.dir+"/"+file, nil, parser.SkipObjectResolution)))
	}
	u.Info = types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{
		Importer: s, IgnoreFuncBodies: !strings.HasPrefix(name, module+shop) && name != salesdb,
		Error: func(error) {}, // the names of the empty packages are missing
	}
	u.Package, _ = config.Check(name, positions, u.files, &u.Info)
	s[name] = u
	return u
}

// nodes returns all nodes of a package's syntax.
func (u *unit) nodes() iter.Seq[ast.Node] {
	return func(yield func(ast.Node) bool) {
		for _, file := range u.files {
			for n := range ast.Preorder(file) {
				if !yield(n) {
					return
				}
			}
		}
	}
}

// text returns the value of a constant string; "" = the node is something else.
func (u *unit) text(n ast.Node) string {
	if e, is := n.(ast.Expr); is && u.Types[e].Value != nil && u.Types[e].Value.Kind() == constant.String {
		return constant.StringVal(u.Types[e].Value)
	}
	return ""
}

// places returns the files and lines of the nodes that match, each once.
func (u *unit) places(matches func(ast.Node) bool) []string {
	found := map[string]bool{}
	for n := range u.nodes() {
		if matches(n) {
			at := positions.Position(n.Pos())
			at.Filename, at.Column = strings.TrimPrefix(at.Filename, root), 0
			found[at.String()] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// typeOf returns the full name of an expression's type without a pointer's *; "" = the node is something else.
func (u *unit) typeOf(n ast.Node) string {
	if e, is := n.(ast.Expr); is && u.TypeOf(e) != nil {
		return strings.TrimPrefix(types.Unalias(u.TypeOf(e)).String(), "*")
	}
	return ""
}
