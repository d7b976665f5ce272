package released

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const clientDir = "httpapi/client"

// TestRecordReleaseGoProgram stores testdata/program, the release's client as a module, and the program's output.
func TestRecordReleaseGoProgram(t *testing.T) {
	Recording(t)
	dir := t.TempDir()
	files := map[string][]byte{
		"go.mod":  []byte("module github.com/parterre/parterre\n\ngo 1.26\n"),
		"main.go": Read(t, "testdata/program/main.go"),
	}
	for _, pkg := range []string{clientDir, clientDir + "/silence", "internal/redirect"} {
		must(t, os.MkdirAll(filepath.Join(dir, pkg), 0o700))
		for _, file := range sourceFiles(t, Source(pkg)) {
			files[filepath.Join(pkg, filepath.Base(file))] = Read(t, file)
		}
	}
	for name, content := range files {
		must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	output := runProgram(t, dir, dir, "http://"+StartProgram(t, Program("parterre")).HTTP)
	must(t, os.WriteFile(filepath.Join(dir, "output.txt"), []byte(output), 0o600))
	Save(t, "program.tar.gz", Pack(t, dir))
}

func sourceFiles(t *testing.T, dir string) []string {
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	must(t, err)
	return slices.DeleteFunc(files, func(file string) bool { return strings.HasSuffix(file, "_test.go") })
}

// runProgram compiles the program in a directory with the client of a module, runs it, and returns its output.
func runProgram(t *testing.T, dir, module, node string) string {
	cmd := exec.CommandContext(t.Context(), "go", "run", "-ldflags=-s -w", filepath.Join(dir, "main.go"), node)
	cmd.Dir, cmd.Env = module, append(os.Environ(), "GOWORK=off")
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return string(output)
}

// A program prints the same output against the current node, with the release's client and with the current client.
func TestAReleasedGoProgramPrintsTheSame(t *testing.T) {
	t.Parallel()
	Each(t, "program.tar.gz", func(t *testing.T, file string) {
		dir := Unpack(t, file)
		want := string(Read(t, filepath.Join(dir, "output.txt")))
		for client, module := range map[string]string{"its own": dir, "today's": repository} {
			if got := runProgram(t, dir, module, StartNode(t, filepath.Join(t.TempDir(), "node"))); got != want {
				t.Errorf("with %s client it prints\n%s\nand it printed\n%s", client, got, want)
			}
		}
	})
}

// notComparable lists the types that 6faf4ee could compare with ==. In 49a68660 each has a field that is a slice, and
// that field must stay, too. docs/API.md has a row for them.
var notComparable = []string{"ChangeRequest is comparable", "Receipt is comparable"}

func TestTheGoClientKeepsItsNames(t *testing.T) {
	t.Parallel()
	today := exported(t, filepath.Join(repository, clientDir))
	Each(t, "program.tar.gz", func(t *testing.T, file string) {
		for _, fact := range exported(t, filepath.Join(Unpack(t, file), clientDir)) {
			if !slices.Contains(today, fact) && !slices.Contains(notComparable, fact) {
				t.Errorf("this is no longer true: %s", fact)
			}
		}
	})
}

// exported returns what programs can rely on in a package: names with their types, and which types are comparable.
func exported(t *testing.T, dir string) (facts []string) {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, name := range sourceFiles(t, dir) {
		file, err := parser.ParseFile(positions, name, nil, 0)
		must(t, err)
		files = append(files, file)
	}
	config := types.Config{Importer: importerOf(t, positions, files), IgnoreFuncBodies: true}
	pkg, err := config.Check("client", positions, files, nil)
	must(t, err)
	for _, name := range pkg.Scope().Names() {
		switch o := pkg.Scope().Lookup(name).(type) {
		case *types.Const:
			if o.Exported() {
				facts = append(facts, name+" = "+o.Val().String())
			}
		case *types.TypeName:
			if o.Exported() {
				facts = append(facts, factsOfType(o)...)
			}
		default:
			if o.Exported() {
				facts = append(facts, name+" is "+describe(o.Type()))
			}
		}
	}
	if len(facts) < 100 {
		t.Fatalf("%s has only %d names", dir, len(facts))
	}
	return facts
}

// importerOf returns an importer that uses the go command to compile the files' imports.
func importerOf(t *testing.T, positions *token.FileSet, files []*ast.File) types.Importer {
	args := []string{"list", "-export", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, file := range files {
		for _, i := range file.Imports {
			args = append(args, strings.Trim(i.Path.Value, `"`))
		}
	}
	listed, err := exec.CommandContext(t.Context(), "go", args...).Output()
	must(t, err)
	exports := map[string]string{}
	for line := range strings.Lines(string(listed)) {
		path, export, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[path] = export
	}
	return importer.ForCompiler(positions, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
}

func factsOfType(o *types.TypeName) (facts []string) {
	fields, isStruct := o.Type().Underlying().(*types.Struct)
	if !isStruct {
		facts = append(facts, o.Name()+" is a type")
	}
	for i := 0; isStruct && i < fields.NumFields(); i++ {
		if fields.Field(i).Exported() {
			facts = append(facts, o.Name()+"."+fields.Field(i).Name()+" is "+describe(fields.Field(i).Type()))
		}
	}
	if len(facts) > 0 && types.Comparable(o.Type()) { // a struct without exported fields is used by its pointer
		facts = append(facts, o.Name()+" is comparable")
	}
	for method := range types.NewMethodSet(types.NewPointer(o.Type())).Methods() {
		if method.Obj().Exported() {
			facts = append(facts, o.Name()+"."+method.Obj().Name()+" is "+describe(method.Type()))
		}
	}
	return facts
}

// describe writes a type without the names of a function's parameters.
func describe(of types.Type) string {
	signature, isFunction := of.(*types.Signature)
	if !isFunction {
		return of.String()
	}
	words := []string{"func"}
	for _, tuple := range []*types.Tuple{signature.Params(), signature.Results()} {
		for v := range tuple.Variables() {
			words = append(words, describe(v.Type()))
		}
		words = append(words, "→")
	}
	if signature.Variadic() {
		words = append(words, "variadic")
	}
	return strings.Join(words, " ")
}
