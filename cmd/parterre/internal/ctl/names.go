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

// This file splits the lists of seats, rows, sections and categories that an operator types in flags. A name in a chart
// may itself have a comma or an equals sign, so the chart's names decide where a list is split. Spell returns a typed
// name as the chart spells it.

// chartNames holds the names in an event's chart. They distinguish the comma in "Parkett, links" from a comma between
// two names.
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

// cutAtEquals splits a text at the equals sign for which fits returns true, or else at the first equals sign. A name in
// a chart may itself have an equals sign.
func cutAtEquals(text string, fits func(before, after string) bool) (before, after string, found bool) {
	for i := range len(text) {
		if text[i] == '=' && fits(text[:i], text[i+1:]) {
			return text[:i], text[i+1:], true
		}
	}
	return strings.Cut(text, "=")
}

// selection reads labels of seats, and areas with a number of places, as Floor=20.
func (n *chartNames) selection(text string) (s client.Selection, err error) {
	isArea := func(area, number string) bool {
		_, err := strconv.Atoi(typed.Trim(number))
		return err == nil && n.places.Has(area)
	}
	isKnown := func(item string) bool {
		area, number, _ := cutAtEquals(item, isArea)
		return n.places.Has(item) || isArea(area, number)
	}

	for _, item := range n.places.Split(text, isKnown) {
		area, number, hasNumber := cutAtEquals(item, isArea)
		if !hasNumber || n.places.Has(item) {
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

// swaps reads pairs of seats, such as A-1-5=C-3-4, and maps the first seat of each pair to the second. It returns nil
// if the text has no pairs.
func (n *chartNames) swaps(text string) (swaps map[string]string, err error) {
	areSeats := func(from, to string) bool { return n.places.Has(from) && n.places.Has(to) }
	isKnown := func(item string) bool {
		from, to, _ := cutAtEquals(item, areSeats)
		return areSeats(from, to)
	}

	for _, item := range n.places.Split(text, isKnown) {
		from, to, isPair := cutAtEquals(item, areSeats)
		if !isPair {
			return nil, cli.Fail(cli.ExitUsage, fmt.Errorf("--swap: %s: want two seats, as A-1-5=C-3-4", item))
		}
		if swaps == nil {
			swaps = map[string]string{}
		}
		swaps[n.places.Spell(from)] = n.places.Spell(to)
	}
	return swaps, nil
}
