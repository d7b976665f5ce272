// Package demodata has the season with which the demonstration opens: a theatre, two clubs and a festival in a town that
// does not exist. The pictures and texts are the project's own.
package demodata

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// files has a poster and a wide picture in art, the texts of each show in shows, and the house's own texts in texts.
//
//go:embed art shows texts
var files embed.FS

// UsualSeats is the size of the demo's theatre.
const UsualSeats = 900

// Season is a season that begins some weeks after a day.
type Season struct {
	Today  time.Time // in the shop's time zone
	Seats  int       // of the theatre
	Unsold bool      // all places stay free
	// HasOrders leaves the dates with a waiting list to SellOut.
	HasOrders bool
}

// Open makes the halls and events in the cluster, and sells some of their places.
func (s *Season) Open(ctx context.Context, core *client.Client) error {
	halls, err := s.halls()
	if err != nil {
		return err
	}
	for name, drawing := range halls {
		if _, err := core.PutChart(ctx, name, drawing.Canonical()); err != nil {
			return err
		}
	}
	return eachShow(func(sh *show) error {
		for i := range sh.dates {
			if err := s.openDate(ctx, core, sh, halls[sh.sale.Chart], i); err != nil {
				return err
			}
		}
		return nil
	})
}

func eachShow(do func(*show) error) error {
	var all errgroup.Group
	for i := range allShows {
		all.Go(guard.Task(nil, "making an example show").Failing(func() error { return do(&allShows[i]) }))
	}
	return all.Wait()
}

// begins returns when a date begins, or nil for goods. Day 0 is the first Friday that is at least two weeks away.
func (s *Season) begins(d date) *time.Time {
	if d.hour == 0 {
		return nil
	}
	year, month, day := s.Today.Date()
	friday := day + 14 + int(time.Friday+7-s.Today.Weekday())%7
	return new(time.Date(year, month, friday+d.day, 0, int(d.hour*60), 0, 0, s.Today.Location()))
}

// keyOf returns the key of a show's date. The first date has the show's key.
func (s *Season) keyOf(sh *show, i int) string {
	if i == 0 {
		return sh.key
	}
	return sh.key + s.begins(sh.dates[i]).Format("-"+time.DateOnly)
}

func (s *Season) openDate(ctx context.Context, core *client.Client, sh *show, hall *chart.Document, i int) error {
	settings, key, begins := sh.sale, s.keyOf(sh, i), s.begins(sh.dates[i])
	settings.Name, settings.StartsAt, settings.Currency, settings.State = &sh.name, begins, "CHF", "on_sale"
	if sh.doors > 0 {
		settings.DoorsOpenAt = new(begins.Add(-sh.doors))
	}
	if sh.Lasts > 24*time.Hour {
		settings.SaleClosesAt = new(begins.Add(sh.Lasts / 2))
	}
	if sh.isComing {
		settings.SaleOpensAt = s.begins(date{day: -7, hour: 10})
	}
	if sh.inSeason && i == 0 {
		season := client.TicketType{Key: "season", Prices: pricesIn(hall, seasonPrices)}
		settings.TicketTypes = append(slices.Clone(settings.TicketTypes), season)
	}
	settings.Prices = pricesIn(hall, settings.Prices)
	if _, err := core.PutEvent(ctx, key, settings); err != nil {
		return err
	}
	if s.Unsold || s.HasOrders && sh.keep > 0 && i == 0 {
		return nil
	}
	return sell(ctx, core, key, sh.dates[i].sold)
}

// pricesIn returns the prices of the categories that a hall has. A small theatre has no boxes.
func pricesIn(hall *chart.Document, prices map[string]int64) map[string]int64 {
	found := map[string]int64{}
	for _, c := range hall.Categories {
		if price, isSaid := prices[c.Key]; isSaid {
			found[c.Key] = price
		}
	}
	return found
}

// sell sells a percentage of the places in each category, as a box office outside the shop would.
func sell(ctx context.Context, core *client.Client, event string, percent int) error {
	if percent == 0 {
		return nil
	}
	places, err := core.Availability(ctx, event, client.Strong())
	if err != nil {
		return err
	}
	for _, c := range places.Categories {
		request := client.SaleRequest{Override: true, Reference: "example"}
		switch quantity := min(int(c.Free)*percent/100, 1000); {
		case quantity == 0, c.Category == "B", c.Category == "T": // boxes and tables are not among the best seats
			continue
		case c.Category == standing:
			request.Areas = []client.AreaQuantity{{Area: floor, Quantity: quantity}}
		default:
			request.BestAvailable = &client.BestAvailable{Quantity: quantity, Categories: []string{c.Category}, Together: "any"}
		}
		if _, err := core.Sell(ctx, event, request); err != nil && client.CodeOf(err) != client.CodeNotEnoughSeats {
			return err
		}
	}
	return nil
}

// Code takes a fifth off the price of each place.
const Code = "WELCOME"

// Describe stores Code, and describes the shows.
func (s *Season) Describe(db *store.Store) error {
	code := &codes.Code{Kind: codes.Plain, Name: Code, Batch: Code, Percent: 20_00}
	if err := (codes.List{Store: db}).Make(code); err != nil {
		return err
	}
	return s.DescribeShows(db)
}

// DescribeShows stores the texts, pictures and places of the shows, and their VAT. It works with the tables of 0.3.0, too.
func (s *Season) DescribeShows(db *store.Store) error {
	vat := shows.Rates{"": 260}
	if err := (shows.Tables{Store: db}).SaveRates(shows.All, vat); err != nil {
		return err
	}
	return eachShow(func(sh *show) error {
		dateOf := ""
		if len(sh.dates) > 1 {
			dateOf = shows.ShowScope(sh.key)
		}
		for i, d := range sh.dates {
			own := shows.Show{Kind: sh.Kind, DateOf: dateOf, Texts: d.note}
			if err := own.Save(db, s.keyOf(sh, i), shows.KindColumn, shows.DateOfColumn, shows.TextsColumn); err != nil {
				return err
			}
		}
		return sh.describe(db, cmp.Or(dateOf, sh.key))
	})
}

func (sh *show) describe(db *store.Store, scope string) (err error) {
	name := strings.TrimPrefix(sh.key, shows.Group(sh.key)+":")
	about := sh.Show
	about.Keep = sh.keep
	if sh.asks != nil {
		about.Questions = sh.asks.Column()
	}
	if about.Texts, err = readTexts(name); err != nil {
		return err
	}
	err = about.Save(db, scope, shows.TextsColumn, shows.PlaceColumn, shows.AgeColumn, shows.LastsColumn,
		shows.QuestionsColumn, shows.KeepColumn)
	if err != nil {
		return err
	}
	name = cmp.Or(sh.art, name)
	for _, path := range []string{"art/" + name + "-wide.png", "art/" + name + ".png"} {
		file, err := files.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) { // an extra
			return nil
		}
		picture, err := shows.ReadUpload(file)
		if err != nil {
			return err
		}
		if err := (shows.Tables{Store: db}).ChangePictures(scope, nil, "", picture); err != nil {
			return err
		}
	}
	return nil
}

// readTexts reads the file of a show, in which a line such as "== de title" begins each text.
func readTexts(name string) (shows.Texts, error) {
	file, err := files.ReadFile("shows/" + name + ".txt")
	if err != nil {
		return nil, err
	}

	texts := shows.Texts{}
	for _, part := range strings.Split("\n"+string(file), "\n== ")[1:] {
		head, text, _ := strings.Cut(part, "\n")
		lang, field, _ := strings.Cut(head, " ")
		texts.Set(lang, shows.Field(field), strings.TrimSpace(text))
	}
	return texts, nil
}

// WriteTexts writes contact, terms and the house's other texts into a directory, as --texts takes it.
func WriteTexts(dir string) error {
	texts, err := fs.Sub(files, "texts")
	if err != nil {
		return err
	}
	return os.CopyFS(dir, texts)
}
