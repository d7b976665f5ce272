//go:build !race

package layers

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template/parse"

	"golang.org/x/net/html"
)

// computed stands for a value that a template computes.
const computed = "*"

// submission is what a form can send to one address.
type submission struct {
	page   string // such as "staff/orders/account"
	action string // without its query
	fields []string
}

// allSubmissions returns what the forms of all templates can post, in any state of their pages.
func allSubmissions(t *testing.T) (all []submission) {
	for _, u := range unitsOf("pages", "pages") {
		parts := u.parts()
		shared := parseTemplates(parts...)
		for _, file := range must(filepath.Glob(u.dir + "/pages/*.html")) {
			if slices.Contains(parts, file) {
				continue
			}
			page := u.pageName(file)
			own, callable := parseTemplates(file), maps.Clone(shared)
			maps.Copy(callable, own)
			for _, tree := range own {
				all = append(all, submissionsIn(t, page, allBranches(tree.Root, callable))...)
			}
		}
	}
	return all
}

// parts returns the files with the templates that the pages of a site or an area can call.
func (u *unit) parts() (files []string) {
	shared := known.read(internal + sharedByAreas[u.site()])
	for _, dir := range slices.Compact([]string{shared.dir, u.dir}) {
		files = append(files, must(filepath.Glob(dir+"/pages/parts.html"))...)
		files = append(files, must(filepath.Glob(dir+"/pages/parts/*.html"))...)
	}
	return files
}

// pageName returns the name of a page's file in these tests, such as "staff/orders/account".
func (u *unit) pageName(file string) string {
	return strings.TrimPrefix(u.name, "pages/") + "/" + strings.TrimSuffix(filepath.Base(file), ".html")
}

func parseTemplates(files ...string) map[string]*parse.Tree {
	trees := map[string]*parse.Tree{}
	for _, file := range files {
		tree := parse.New(file)
		tree.Mode = parse.SkipFuncCheck
		must(tree.Parse(string(must(os.ReadFile(file))), "", "", trees))
	}
	return trees
}

// allBranches returns the text of a template with all its branches, and with the templates that it calls.
func allBranches(list *parse.ListNode, callable map[string]*parse.Tree) string {
	if list == nil {
		return ""
	}
	var text strings.Builder
	both := func(n parse.BranchNode) {
		text.WriteString(allBranches(n.List, callable) + allBranches(n.ElseList, callable))
	}
	for _, node := range list.Nodes {
		switch n := node.(type) {
		case *parse.TextNode:
			text.Write(n.Text)
		case *parse.ActionNode:
			text.WriteString(computed)
		case *parse.IfNode:
			both(n.BranchNode)
		case *parse.WithNode:
			both(n.BranchNode)
		case *parse.RangeNode:
			both(n.BranchNode)
		case *parse.TemplateNode:
			if called := callable[n.Name]; called != nil {
				text.WriteString(allBranches(called.Root, callable))
			}
		}
	}
	return text.String()
}

var queryName = regexp.MustCompile(`([^&=]+)=`)

// submissionsIn returns a submission for the action of each form that posts, and for its buttons' own actions.
func submissionsIn(t *testing.T, page, text string) (all []submission) {
	document := must(html.Parse(strings.NewReader(text)))
	for form := range document.Descendants() {
		if form.Data != "form" || attribute(form, "method") != "post" {
			continue
		}
		actions := []string{attribute(form, "action")}
		var fields []string
		for control := range document.Descendants() {
			if !belongsTo(control, form) {
				continue
			}
			actions = append(actions, cmp.Or(attribute(control, "formaction"), actions[0]))
			fields = append(fields, namesOf(t, page, control)...)
		}
		for _, action := range slices.Compact(actions) {
			path, query, _ := strings.Cut(action, "?")
			s := submission{page, path, slices.Clone(fields)}
			for _, found := range queryName.FindAllStringSubmatch(query, -1) {
				s.fields = append(s.fields, "?"+found[1])
			}
			all = append(all, s)
		}
	}
	return all
}

func belongsTo(control, form *html.Node) bool {
	if id := attribute(control, "form"); id != "" {
		return id == attribute(form, "id")
	}
	return slices.Contains(slices.Collect(control.Ancestors()), form)
}

// namesOf returns the names that a control can have.
func namesOf(t *testing.T, page string, control *html.Node) []string {
	name := attribute(control, "name")
	if name != computed {
		return strings.Fields(name)
	}
	names, isKnown := computedNames[page]
	if !isKnown {
		t.Errorf("%s computes the name of a field: add the page to computedNames", page)
	}
	return strings.Fields(names)
}

func attribute(n *html.Node, key string) string {
	for _, a := range n.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}
