package web

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

func TestPagesReachNeitherTheStoreNorTheWholeCatalogue(t *testing.T) {
	names, err := filepath.Glob("*.go")
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	positions := token.NewFileSet()
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, imported := range file.Imports {
			if path := imported.Path.Value; path == `"database/sql"` || strings.HasSuffix(path, `/store"`) {
				t.Errorf("%s imports %s: ask a service", name, path)
			}
		}
		for node := range ast.Preorder(file) {
			used, is := node.(*ast.SelectorExpr)
			if !is {
				continue
			}
			of, _ := used.X.(*ast.Ident)
			isCut := of != nil && of.Name != "catalog" // v.Catalog, but not v.Tickets.Catalog or catalog.Catalog
			if used.Sel.Name == "Store" || used.Sel.Name == "Catalog" && !isCut {
				t.Errorf("%s: a page must not use this %s", positions.Position(used.Pos()), used.Sel.Name)
			}
		}
	}
}
