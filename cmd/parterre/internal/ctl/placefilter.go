package ctl

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// placeFilter holds the flags that select places by their properties. The lists are as they were typed.
type placeFilter struct {
	sections, categories, rows string
	accessible                 bool
}

// registerFilter adds the flags to a command. Their help texts begin with "add the", followed by which, the words for
// the places that the command can add.
func (p *placeFilter) registerFilter(cmd *cobra.Command, which string) {
	f := cmd.Flags()
	f.Func("sections", "add the "+which+" of these `sections`; with --categories, --rows or --accessible, "+
		"places must match all", linesInto(&p.sections))
	f.Func("categories", "add the "+which+" of these `categories`", linesInto(&p.categories))
	f.Func("rows", "add the "+which+" of these `rows`, such as A-1", linesInto(&p.rows))
	f.BoolVar(&p.accessible, "accessible", false, "add the "+which+" that are accessible seats or companion seats")
}

// where returns the conditions, or nil if no flag was given.
func (p *placeFilter) where(names *chartNames) (*client.Where, error) {
	if *p == (placeFilter{}) {
		return nil, nil
	}
	w := &client.Where{
		Sections: names.sections.List(p.sections), Categories: names.categories.List(p.categories),
		Rows: names.rows.List(p.rows), Accessible: p.accessible,
	}

	// A list that names nothing would be no condition, and so select more places.
	isBlank := func(text string, list []string) bool { return text != "" && len(list) == 0 }
	if isBlank(p.sections, w.Sections) || isBlank(p.categories, w.Categories) || isBlank(p.rows, w.Rows) {
		return nil, cli.Fail(cli.ExitUsage, errors.New("one of --sections, --categories and --rows names nothing"))
	}
	return w, nil
}
