package till

import (
	"net/url"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// retired gives a request of a release's selling pages the fields that the till has for the parts of its path.
func retired(do frame.Handler) frame.Handler {
	return func(v *frame.Visit) error {
		event, purchase, id := v.R.PathValue("event"), v.R.PathValue("purchase"), v.Field("id")
		v.R.Form.Set("date", event)
		v.R.Form.Set("cart", purchase)
		if event != "" {
			v.R.Form.Set("cart", id)
			v.R.Form.Set("instead", purchase)
		}
		if event != "" && purchase != "" {
			x, err := planExchange(v, purchase, sale.ChangeRequest{
				Tickets: v.R.Form["ticket"], Event: event, OnlyTicked: true,
			})
			if err != nil {
				return err
			}
			v.R.Form.Set("exchanged", x.Key())
		}
		return do(v)
	}
}

func goToTill(v *frame.Visit) error {
	return v.GoTo(link(stateOf(v), "ask", v.Field("ask"), "tendered", v.Field("given")))
}

// sellAtOnce fills a cart with what a release's form asks for, and sells it if the form says how it is paid. After
// going back, the form may come again with other places, which replace the cart's.
func sellAtOnce(v *visit) error {
	o, err := readOffer(v.Visit, v.Field("date"))
	if err != nil {
		return err
	}
	if len(o.Prices) == 0 {
		return frame.ErrNoPrices
	}

	l, err := readWanted(v.Visit, o)
	if err != nil {
		return err
	}
	way := v.Field("pay")
	if _, _, err := v.buyer(); err != nil && way != "" {
		return err
	}

	isSame := len(linesIn(v.cart, l.AtCounter)) > 0 && v.cart.Step != jobs.Failed
	switch {
	case v.cart.Step == sale.Hold:
		return sale.ErrBusy
	case v.cart.Step != "" && !v.cart.Request.ByStaff: // the browser has named a buyer's cart
		return frame.ErrIncomplete
	case !isSame && isOpen(v.cart):
		if err := v.rechoose(v.cart.Lines, l); err != nil {
			return err
		}
	case !isSame:
		if v.cart, err = findCart(v.Visit, frame.Digest(v.cart.ID)); err != nil {
			return err
		}
		return sellAtOnce(v)
	}

	v.next = url.Values{"cart": {v.cart.ID}, "date": {l.Event}}
	if way == "" || !isOpen(v.cart) || o.LivePrices { // with live prices, staff must see the total first
		return v.goOn()
	}
	return v.checkOut(strings.Replace(way, sale.AtTill, sale.Cash, 1))
}

// readWanted reads either named places, or a number of the best seats or of an area's places.
func readWanted(v *frame.Visit, o *offer) (*sale.Line, error) {
	places, err := readPlaces(v, o)
	if err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, kind := range o.Types() {
		field := "type:" + kind
		if kind == "" {
			field = "quantity"
		}
		if counts[kind], err = v.CountField(field); err != nil {
			return nil, err
		}
		if counts[kind] == 0 {
			delete(counts, kind)
		}
	}
	where := v.Field("category")
	l := o.newLine(frame.Digest(o.ID, places, counts, where), frame.ShownAllotments(v)).Naming("", places)
	switch area, isArea := strings.CutPrefix(where, "area:"); {
	case len(places) > 0 && len(counts) > 0:
		return nil, frame.Invalid("Name the seats, or say how many the customer wants, but not both.")
	case len(places) == 0 && len(counts) == 0:
		return nil, frame.Invalid("Name the seats, or say how many the customer wants.")
	case len(counts) > 0 && isArea:
		want(l, "", area, counts)
	case len(counts) > 0:
		want(l, where, "", counts)
	}
	return l, nil
}
