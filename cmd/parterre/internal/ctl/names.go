package ctl

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file reads the lists of seats, rows, sections and categories that an operator types in flags. A name in a chart
// may itself have a comma or an equals sign, so the chart's names decide where a list is split. For example, if the
// chart has the area "Parkett, links", then "Parkett, links=20, A-1-5" has two items, and not three.

// chartNames holds the names in an event's chart. Each chart.Names can tell whether a text is one of its names (Has),
// write a typed name as the chart does (Spell), and split a list so that few items are unknown (Split).
type chartNames struct{ places, rows, sections, categories *chart.Names }

// askNames fetches the names. If the key may not read the chart, there are no names, and lists are split at every
// comma.
func askNames(ctx context.Context, api *client.Client, event string) (*chartNames, error) {
	d, err := askChart(ctx, api, event)
	// A Problem is a refusal by the node. If its reason is another one, such as an unknown event, the command's next
	// request reports it.
	if errors.As(err, new(*client.Problem)) {
		return &chartNames{}, nil
	}
	if err != nil {
		return nil, err
	}

	return &chartNames{
		places:     chart.NewNames(d.Labels()),
		rows:       chart.NewNames(d.RowLabels()),
		sections:   chart.NewNames(d.SectionKeys()),
		categories: chart.NewNames(d.CategoryKeys()),
	}, nil
}

// linesInto collects a flag's values, one per line. They are split later, when the chart's names are known.
func linesInto(lines *string) func(string) error {
	return func(text string) error {
		*lines += text + "\n"
		return notEmpty(typed.Trim(text))
	}
}

// cutAtEquals splits a text at the first equals sign whose two sides fit, or else at the first of all. For example,
// with isAreaAndNumber and a chart that has the area "A=B", it splits "A=B=20" into "A=B" and "20".
func cutAtEquals(text string, fits func(before, after string) bool) (before, after string, found bool) {
	for i := range len(text) {
		if text[i] == '=' && fits(text[:i], text[i+1:]) {
			return text[:i], text[i+1:], true
		}
	}
	return strings.Cut(text, "=")
}

// selection reads a list of seats, and of areas with a number of places, such as "A-1-5, Floor=20".
func (n *chartNames) selection(text string) (s client.Selection, err error) {
	for _, item := range n.places.Split(text, n.isSelectionItem) {
		area, number, hasEquals := cutAtEquals(item, n.isAreaAndNumber)
		isSeat := !hasEquals || n.places.Has(item) // a seat's own label may have an equals sign
		if isSeat {
			s.Seats = append(s.Seats, n.places.Spell(item))
			continue
		}

		quantity, err := strconv.Atoi(typed.Trim(number))
		if err != nil {
			return s, cli.Fail(cli.ExitUsage, fmt.Errorf("%s: want a number of places, as Floor=20", item))
		}
		s.Areas = append(s.Areas, client.AreaQuantity{Area: n.places.Spell(area), Quantity: quantity})
	}
	return s, nil
}

// isSelectionItem reports whether a text is a place of the chart, alone or with a number, as in Floor=20.
func (n *chartNames) isSelectionItem(item string) bool {
	area, number, _ := cutAtEquals(item, n.isAreaAndNumber)
	return n.places.Has(item) || n.isAreaAndNumber(area, number)
}

func (n *chartNames) isAreaAndNumber(area, number string) bool {
	_, err := strconv.Atoi(typed.Trim(number))
	return err == nil && n.places.Has(area)
}

// swaps reads pairs of seats, such as A-1-5=C-3-4, and maps the first seat of each pair to the second. It returns nil
// if the text has no pairs.
func (n *chartNames) swaps(text string) (swaps map[string]string, err error) {
	for _, item := range n.places.Split(text, n.isSwapItem) {
		from, to, hasEquals := cutAtEquals(item, n.areSeats)
		if !hasEquals {
			return nil, cli.Fail(cli.ExitUsage, fmt.Errorf("--swap: %s: want two seats, as A-1-5=C-3-4", item))
		}
		if swaps == nil {
			swaps = map[string]string{}
		}
		swaps[n.places.Spell(from)] = n.places.Spell(to)
	}
	return swaps, nil
}

// isSwapItem reports whether a text is two seats of the chart with an equals sign between them.
func (n *chartNames) isSwapItem(item string) bool {
	from, to, _ := cutAtEquals(item, n.areSeats)
	return n.areSeats(from, to)
}

func (n *chartNames) areSeats(from, to string) bool { return n.places.Has(from) && n.places.Has(to) }
