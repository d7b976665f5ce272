//go:build !race

package layers

import (
	"go/ast"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"
	"text/template/parse"
)

// shows has the methods of frame.Visit that show a page, with the position of the page's name. The data come last.
var shows = map[string]int{"Show": 0, "ShowTitled": 0, "ShowWithStatus": 1}

// A template that names a missing field or method fails only when that part of it is shown. So each call that shows a
// page is followed into all branches of its template, with the type of the call's data.
func TestTheStaffsTemplatesFitTheirData(t *testing.T) {
	staffFrame := known.read(internal + "pages/staff/frame")
	visit, view := staffFrame.Scope().Lookup("Visit").Type(), staffFrame.Scope().Lookup("view").Type()
	for _, u := range unitsOf("pages", "pages") {
		if !strings.HasPrefix(u.name, "pages/staff") {
			continue
		}
		shown := []string{"frame.html", "parts.html"}
		for n := range u.nodes() {
			call, _ := n.(*ast.CallExpr)
			if call == nil {
				continue
			}
			method, _ := call.Fun.(*ast.SelectorExpr)
			if method == nil {
				continue
			}
			at, isShow := shows[method.Sel.Name]
			if ofVisit, _, _ := types.LookupFieldOrMethod(visit, true, nil, method.Sel.Name); !isShow ||
				ofVisit != u.Uses[method.Sel] {
				continue
			}
			name := u.text(call.Args[at])
			if name == "" && u == staffFrame { // one of these methods calls another
				continue
			}
			shown = append(shown, name+".html")
			page := template.New("frame")
			files := []string{staffFrame.dir + "/pages/frame.html", staffFrame.dir + "/pages/parts.html"}
			files = append(files, must(filepath.Glob(u.dir+"/pages/parts.html"))...)
			for _, file := range append(files, u.dir+"/pages/"+name+".html") {
				source, err := os.ReadFile(file)
				if err != nil {
					t.Fatalf("%s: %v", positions.Position(call.Pos()), err)
				}
				must(page.Parse(string(source)))
			}
			c := &checker{T: t, name: u.name + "/pages/" + name, page: page, view: view}
			c.data = u.TypeOf(call.Args[len(call.Args)-1])
			c.template("frame", value{view, true})
		}
		for _, file := range must(filepath.Glob(u.dir + "/pages/*.html")) {
			if !slices.Contains(shown, filepath.Base(file)) {
				t.Errorf("no handler shows %s", file)
			}
		}
	}
}

// value is what is known about a value of a template.
type value struct {
	types.Type         // nil = it is not known, or is a constant
	isAddressable bool // the methods of its pointer can be called
}

// variables has the dot under the name ".".
type variables map[string]value

// checker follows the types of values through the templates of a page.
type checker struct {
	*testing.T
	name       string
	page       *template.Template
	view, data types.Type // data is the type of the view's field Data
}

func (c *checker) fail(n parse.Node, format string, values ...any) value {
	c.Errorf("%s: {{%s}}: "+format, append([]any{c.name, n}, values...)...)
	return value{}
}

func (c *checker) template(name string, dot value) {
	if called := c.page.Lookup(name); called != nil {
		c.list(called.Root, variables{".": dot, "$": dot})
	} else {
		c.Errorf("%s: there is no template %q", c.name, name)
	}
}

func (c *checker) list(list *parse.ListNode, outer variables) {
	if list == nil {
		return
	}
	vars := maps.Clone(outer)
	for _, node := range list.Nodes {
		switch n := node.(type) {
		case *parse.ActionNode:
			declare(n.Pipe, vars, c.pipe(n.Pipe, vars))
		case *parse.TemplateNode:
			c.template(n.Name, c.pipe(n.Pipe, vars))
		case *parse.IfNode:
			c.branch(&n.BranchNode, vars)
		case *parse.WithNode:
			c.branch(&n.BranchNode, vars)
		case *parse.RangeNode:
			c.branch(&n.BranchNode, vars)
		}
	}
}

// declare gives the last variable of a pipeline a value. A variable before it is the index of a range.
func declare(pipe *parse.PipeNode, vars variables, v value) {
	for _, variable := range slices.Backward(pipe.Decl) {
		vars[variable.Ident[0]], v = v, value{}
	}
}

func (c *checker) branch(n *parse.BranchNode, outer variables) {
	v, vars := c.pipe(n.Pipe, outer), maps.Clone(outer)
	if n.NodeType == parse.NodeRange {
		v = c.element(n.Pipe, v)
	}
	declare(n.Pipe, vars, v)
	c.list(n.ElseList, vars)
	if n.NodeType != parse.NodeIf {
		vars["."] = v
	}
	c.list(n.List, vars)
}

func (c *checker) element(n parse.Node, of value) value {
	if of.Type != nil {
		switch t := of.Underlying().(type) {
		case *types.Slice:
			return value{t.Elem(), true}
		case *types.Array:
			return value{t.Elem(), of.isAddressable}
		case *types.Map:
			return value{t.Elem(), false}
		case *types.Basic:
			if t.Kind() == types.Int { // a range counts up to it
				return value{Type: t}
			}
		}
	}
	return c.fail(n, "%v has no elements", of.Type)
}

func (c *checker) pipe(pipe *parse.PipeNode, vars variables) (result value) {
	if pipe == nil {
		return result
	}
	for i, command := range pipe.Cmds {
		var args []value
		for _, arg := range command.Args[1:] {
			args = append(args, c.operand(arg, vars, nil))
		}
		if i > 0 {
			args = append(args, result)
		}
		result = c.operand(command.Args[0], vars, args)
	}
	return result
}

func (c *checker) operand(node parse.Node, vars variables, args []value) (v value) {
	var names []string
	switch n := node.(type) {
	case *parse.DotNode:
		v = vars["."]
	case *parse.FieldNode:
		v, names = vars["."], n.Ident
	case *parse.VariableNode:
		v, names = vars[n.Ident[0]], n.Ident[1:]
	case *parse.ChainNode:
		v, names = c.operand(n.Node, vars, nil), n.Field
	case *parse.PipeNode:
		v = c.pipe(n, vars)
	case *parse.IdentifierNode: // a function
		switch n.Ident {
		case "and", "or":
			v = args[len(args)-1]
		case "len":
			v = value{Type: types.Typ[types.Int]}
		case "index":
			v = args[0]
			for range args[1:] {
				v = c.element(n, v)
			}
		}
	}
	for i, name := range names {
		if i < len(names)-1 {
			v = c.member(node, v, name, nil)
		} else {
			v = c.member(node, v, name, args)
		}
	}
	return v
}

// member returns the value of a field or of a map's key, or the result of a method.
func (c *checker) member(n parse.Node, of value, name string, args []value) value {
	if of.Type == nil {
		return c.fail(n, "the type that has %s is not known", name)
	}
	if of.Type == c.view && name == "Data" {
		return value{Type: c.data}
	}
	if byKey, is := of.Underlying().(*types.Map); is && of.Type == byKey { // a map without methods
		return value{Type: byKey.Elem()}
	}
	found, path, isIndirect := types.LookupFieldOrMethod(of.Type, of.isAddressable, nil, name)
	if found == nil && path != nil { // of a field and a method at the same depth, a template takes the field
		found = onlyField(of.Type, name)
	}
	switch found := found.(type) {
	case *types.Var:
		if len(args) > 0 || databases.MatchString(strings.TrimPrefix(found.Type().String(), "*")) {
			return c.fail(n, "the field %s has arguments, or is the database", name)
		}
		return value{found.Type(), of.isAddressable || isIndirect}
	case *types.Func:
		return c.call(n, found.Signature(), args)
	}
	return c.fail(n, "%s has no field or method %s", of.Type, name)
}

// onlyField returns the field of a name that is embedded least deeply; nil = there is none, or there are several.
func onlyField(in types.Type, name string) types.Object {
	var found []types.Object
	for level := []types.Type{in}; len(level) > 0 && found == nil; {
		var below []types.Type
		for _, t := range level {
			if pointer, is := t.(*types.Pointer); is {
				t = pointer.Elem()
			}
			fields, _ := t.Underlying().(*types.Struct)
			for i := 0; fields != nil && i < fields.NumFields(); i++ {
				if f := fields.Field(i); f.Name() == name {
					found = append(found, f)
				} else if f.Embedded() {
					below = append(below, f.Type())
				}
			}
		}
		level = below
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

func (c *checker) call(n parse.Node, method *types.Signature, args []value) value {
	fixed := method.Params().Len()
	if method.Variadic() {
		fixed--
	}
	if len(args) < fixed || len(args) > fixed && !method.Variadic() || method.Results().Len() == 0 {
		return c.fail(n, "%d arguments for %s", len(args), method)
	}
	for i, arg := range args[:fixed] {
		if want := method.Params().At(i).Type(); !fits(arg, want) {
			c.fail(n, "argument %d is %s, want %s", i+1, arg.Type, want)
		}
	}
	return value{Type: method.Results().At(0).Type()}
}

// fits reports whether a value can be an argument. Templates follow a pointer, or take an address, where that helps.
func fits(arg value, want types.Type) bool {
	if arg.Type == nil || types.IsInterface(arg.Type) || types.AssignableTo(arg.Type, want) {
		return true
	}
	pointer, isPointer := arg.Type.(*types.Pointer)
	return isPointer && types.AssignableTo(pointer.Elem(), want) ||
		arg.isAddressable && types.AssignableTo(types.NewPointer(arg.Type), want)
}
