//go:build !race

package queryplans

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// examples stand for calls whose results cannot be followed. A key is the beginning of such a call.
var examples = map[string]string{
	`placeholders(`:   `($999, $999, $999)`,
	`fmt.Sprint("$",`: `$999`,
	// No index has a purchase's step, so all lists of steps have the same plan.
	`StepsWith(`:      `('a', 'b')`,
	`sale.StepsWith(`: `('a', 'b')`,
	// Migrations, and inserts of plain rows, have no plan to ask for.
	`string(step)`: ``,
	`fmt.Sprintf("insert into %s (%s) values %s on conflict (%s) do %s"`: ``,
}

// maxVariants bounds the texts of one call of database/sql.
const maxVariants = 5000

// statements returns every text that the shop can send to its database, each with a place in the code.
func (s *source) statements() map[string]string {
	all, lost := map[string]string{}, map[ast.Expr]bool{}
	for _, sent := range s.sent {
		for waiting, count := [][]int{nil}, 0; len(waiting) > 0; count++ {
			if count == maxVariants {
				s.t.Fatalf("%s has too many variants: add a part of it to examples", s.place(sent))
			}
			v := &variant{source: s, path: waiting[0], chosen: map[any]int{}, entered: map[types.Object]*ast.CallExpr{}}
			text := tidy(v.text(sent, 0))
			if v.lost == nil {
				all[text] = s.place(cmp.Or(v.first, sent))
			} else if !lost[v.lost] {
				lost[v.lost] = true
				s.t.Errorf("%s: cannot tell which SQL %s is: write it more plainly, or add it to examples",
					s.place(v.lost), types.ExprString(v.lost))
			}
			waiting = append(waiting[1:], v.others...)
		}
	}
	return all
}

func (s *source) place(n ast.Node) string {
	at := s.files.Position(n.Pos())
	return fmt.Sprintf("%s:%d", strings.TrimPrefix(at.Filename, root), at.Line)
}

// variant follows one way in which a text can be put together.
type variant struct {
	*source
	path    []int       // the alternative that is taken at each choice, in order
	chosen  map[any]int // a choice that comes up again has the same answer
	others  [][]int     // the paths that branch off
	entered map[types.Object]*ast.CallExpr
	within  []ast.Expr // the expressions that are being followed
	first   ast.Expr   // the first constant of the text
	lost    ast.Expr   // an expression that could not be followed
}

// choose returns one of some alternatives, and notes the others for later variants.
func choose[T any](v *variant, key any, alternatives []T) T {
	if _, isMade := v.chosen[key]; !isMade {
		if len(v.chosen) == len(v.path) {
			for other := 1; other < len(alternatives); other++ {
				v.others = append(v.others, append(slices.Clone(v.path), other))
			}
			v.path = append(v.path, 0)
		}
		v.chosen[key] = v.path[len(v.chosen)]
	}
	return alternatives[v.chosen[key]]
}

// between separates the elements of a list, which is followed as one text.
const between = "\x00"

// number stands for each number that is computed. After $ it stands for a new parameter.
const number = "999"

// text returns the value of an expression, or of one of a call's results.
func (v *variant) text(e ast.Expr, result int) string {
	if slices.Contains(v.within, e) { // the value depends on itself
		v.lost = e
		return ""
	}
	v.within = append(v.within, e)
	defer func() { v.within = v.within[:len(v.within)-1] }()
	if value := v.info.Types[e].Value; value != nil && value.Kind() == constant.String {
		v.first = cmp.Or(v.first, e)
		return constant.StringVal(value)
	}
	switch e := e.(type) {
	case *ast.BasicLit: // go/types has no value for a part of an expression that uses an empty package
		text, _ := strconv.Unquote(e.Value)
		return text
	case *ast.BinaryExpr:
		return v.text(e.X, 0) + v.text(e.Y, 0)
	case *ast.Ident, *ast.SelectorExpr:
		return v.variable(e)
	case *ast.CallExpr:
		return v.call(e, result)
	case *ast.CompositeLit:
		return v.list(e.Elts)
	case *ast.IndexExpr:
		return choose(v, e, strings.Split(v.text(e.X, 0), between))
	}
	v.lost = e
	return ""
}

func (v *variant) list(elements []ast.Expr) string {
	var texts []string
	for _, element := range elements {
		if text := v.text(element, 0); text != "" {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, between)
}

// variable returns one of the values that a variable can have where it is used, with or without each later addition.
func (v *variant) variable(use ast.Expr) string {
	object := v.info.ObjectOf(nameOf(use))
	if object == nil {
		v.lost = use
		return ""
	}
	var values, additions []assignment
	if p, isParam := v.params[object]; isParam {
		if v.entered[p.of] == nil && len(v.callsOf(p.of)) > 0 {
			v.entered[p.of] = choose(v, p.of, v.callsOf(p.of))
		}
		if call := v.entered[p.of]; call != nil && p.isVariadic {
			values = append(values, assignment{value: &ast.CompositeLit{Elts: call.Args[p.index:]}})
		} else if call != nil {
			values = append(values, assignment{value: call.Args[p.index]})
		}
	}
	if literals := v.structs[object]; literals != nil { // all fields come from the same literal
		values = append(values, assignment{value: v.field(choose(v, literals[0], literals), object)})
	}
	isLocal := object.Parent() != nil && object.Pkg() != nil && object.Parent() != object.Pkg().Scope()
	for _, a := range v.assigned[object] {
		switch {
		case isLocal && a.at.End() > use.Pos():
		case a.adds:
			additions = append(additions, a)
		case isLocal && object.Pkg().Scope().Innermost(a.at.Pos()).Contains(use.Pos()): // no way leads around it
			values, additions = []assignment{a}, nil
		default:
			values = append(values, a)
		}
	}
	text := ""
	if len(values) > 0 {
		a := choose(v, [2]any{object, len(values)}, values)
		text = v.text(a.value, a.result)
	} else if _, isParam := v.params[object]; isParam || !isLocal {
		v.lost = use
	}
	for _, a := range additions {
		if choose(v, cmp.Or(v.runsWith[a.at], a.at), []bool{true, false}) {
			text += v.text(a.value, 0)
		}
	}
	return text
}

// field returns what a literal gives a field.
func (v *variant) field(literal *ast.CompositeLit, field types.Object) ast.Expr {
	for i, element := range literal.Elts {
		if pair, hasKey := element.(*ast.KeyValueExpr); hasKey && nameOf(pair.Key).Name == field.Name() {
			return pair.Value
		} else if !hasKey && v.structOf(literal).Field(i) == field {
			return element
		}
	}
	return &ast.BasicLit{Kind: token.STRING, Value: `""`}
}

var verb = regexp.MustCompile(`%(?:\[(\d+)\])?([sd%])`)

func (v *variant) call(call *ast.CallExpr, result int) string {
	written := types.ExprString(call)
	for begin, example := range examples {
		if strings.HasPrefix(written, begin) {
			return example
		}
	}
	switch types.ExprString(call.Fun) {
	case "string":
		return v.text(call.Args[0], 0)
	case "strconv.Itoa":
		return number
	case "append":
		return v.list(call.Args)
	case "strings.Join":
		return strings.ReplaceAll(v.text(call.Args[0], 0), between, v.text(call.Args[1], 0))
	case "fmt.Sprintf":
		arg := 0
		return verb.ReplaceAllStringFunc(v.text(call.Args[0], 0), func(found string) string {
			parts := verb.FindStringSubmatch(found)
			if parts[2] == "%" {
				return "%"
			}
			arg++
			if parts[1] != "" {
				arg, _ = strconv.Atoi(parts[1])
			}
			if parts[2] == "d" {
				return number
			}
			return v.text(call.Args[arg], 0)
		})
	}
	f := v.info.Uses[nameOf(call.Fun)]
	if returns := v.returns[f]; returns != nil {
		v.entered[f] = call
		if results := choose(v, call, returns).Results; len(results) > 1 {
			return v.text(results[result], 0)
		} else if len(results) == 1 {
			return v.text(results[0], result)
		}
	}
	v.lost = call
	return ""
}

var parameter = regexp.MustCompile(`\$\d+`)

// tidy puts a statement on one line, and numbers its parameters without gaps.
func tidy(text string) string {
	var seen []string
	return parameter.ReplaceAllStringFunc(strings.Join(strings.Fields(text), " "), func(name string) string {
		if name == "$"+number || !slices.Contains(seen, name) {
			seen = append(seen, name)
			return "$" + strconv.Itoa(len(seen))
		}
		return "$" + strconv.Itoa(slices.Index(seen, name)+1)
	})
}
