package ticket

import (
	"bytes"
	"context"
	"image"
	"image/jpeg"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Facts are what mails, paper, calendars and wallets say of an event. Unknown facts are empty.
type Facts struct {
	Title string
	When  string // from its beginning to its end
	Doors string // as "Doors open: 18:15"
	Place shows.Place
}

// FactsOf returns the facts of an event.
func FactsOf(w *i18n.Words, e *catalog.Event) Facts {
	f := Facts{Title: e.TitleIn(w.Lang), When: w.Period(e.StartsAt, e.EndsAt())}
	if doors := e.DoorsOpenAt; doors != nil {
		const sameNight = 12 * time.Hour
		f.Doors = w.Date(doors)
		if e.StartsAt != nil && e.StartsAt.Sub(*doors).Abs() < sameNight {
			f.Doors = w.At(e.Zone).Clock(doors.UnixMilli())
		}
		f.Doors = w.T("news_doors", f.Doors)
	}
	if !e.IsGoods() {
		f.Place = e.Venue(w)
	}
	return f
}

// Join joins the texts that are not empty.
func Join(between string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" }), between)
}

// Cut returns the middle of a show's picture as JPEG, in the shape of a frame; nil = there is no picture.
func (m *Maker) Cut(ctx context.Context, picture *shows.Picture, frame image.Point) ([]byte, error) {
	if picture == nil {
		return nil, nil
	}
	name := picture.ID + frame.String() // a picture's ID is its hash
	cut, err := m.cuts.Read(ctx, name, catalog.ForEver, func(ctx context.Context) ([]byte, error) {
		file, err := shows.PictureFile(ctx, m.Sale.Store, picture.ID, shows.Medium)
		if err != nil {
			return nil, err
		}
		return middleOf(file, frame)
	})
	return cut, store.Optional(err) // it may have been removed a moment ago
}

func middleOf(file []byte, frame image.Point) ([]byte, error) {
	whole, err := jpeg.Decode(bytes.NewReader(file))
	if err != nil {
		return nil, err
	}
	size := whole.Bounds().Size()
	part := image.Pt(max(1, min(size.X, size.Y*frame.X/frame.Y)), max(1, min(size.Y, size.X*frame.Y/frame.X)))
	type cutter interface { // every picture of package jpeg is one
		SubImage(image.Rectangle) image.Image
	}
	var out bytes.Buffer
	err = jpeg.Encode(&out, whole.(cutter).SubImage(image.Rectangle{Max: part}.Add(size.Sub(part).Div(2))), nil)
	return out.Bytes(), err
}

// Limits returns a sentence for each limit for a person that holds in a cart.
func (o *Order) Limits() (rules []string) {
	for _, key := range o.Purchase.Events() {
		if e := o.EventOf(key); e.MaxPlacesPerBuyer > 0 && !o.Request.ByStaff {
			title := Join(", ", e.TitleIn(o.Lang), o.Date(e.StartsAt))
			rules = append(rules, o.T("limit_rule", title, e.MaxPlacesPerBuyer))
		}
	}
	return rules
}
