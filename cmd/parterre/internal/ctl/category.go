package ctl

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// categoryConfig holds the settings of `parterre category put`.
type categoryConfig struct {
	AskConfig
	placeFilter
	add, tables string // the lists as they were typed
}

// newCategory creates `parterre category put`.
func newCategory(std cli.Streams) *cobra.Command {
	root := &cobra.Command{Use: "category", Short: "Move an event's seats to other price categories"}
	cli.Group(root)

	c := &categoryConfig{}
	c.Register(root.PersistentFlags(), 30*time.Second, "give up after this long")

	put := c.command(std, "put EVENT CATEGORY", "Move seats of an event with live prices to a category of its chart",
		cobra.ExactArgs(2), c.put)
	put.Example = "  parterre category put opening platinum --rows A-1 --add A-2-7"
	put.Flags().Func("add", "`labels` of seats to move", linesInto(&c.add))
	put.Flags().Func("tables", "`keys` of tables that are sold whole", linesInto(&c.tables))
	c.registerFilter(put, "places")

	root.AddCommand(put)
	return root
}

func (c *categoryConfig) put(ctx context.Context, api *client.Client, args []string, _ io.Writer) error {
	if c.add == "" && c.tables == "" && c.placeFilter == (placeFilter{}) {
		return cli.Fail(cli.ExitUsage, errors.New("name the seats, as with --add, --rows or --sections"))
	}

	// The chart's names are needed to split the typed lists, since a name may have a comma.
	names, err := askNames(ctx, api, args[0])
	if err != nil {
		return err
	}
	var add client.AllottedPlaces
	if add.Selection, err = names.selection(c.add); err != nil {
		return err
	}
	if add.Where, err = c.where(names); err != nil {
		return err
	}
	for _, key := range names.places.List(c.tables) {
		add.Tables = append(add.Tables, client.Table{Table: key})
	}

	_, err = api.PutCategory(ctx, args[0], names.categories.Spell(args[1]), client.CategoryRequest{Add: add})
	return err
}
