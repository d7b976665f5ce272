package cart

import (
	"encoding/base64"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Begin begins a purchase, maybe in place of another one, or adds its choice to the browser's cart. It leads there.
func Begin(v *site.Visit, p *sale.Purchase) (err error) {
	x, note, err := replace(v, p)
	if err != nil {
		return err
	}
	if note != "" {
		return v.GoTo(note)
	}

	keepPage(v)
	lines := linesOf(p)
	cart, err := site.OpenCart(v, p)
	if err != nil {
		return err
	}
	if cart != nil {
		telemetry.Purchase(v.R.Context(), cart.ID)
		if err := join(v, cart, p, lines); !errors.Is(err, sale.ErrNoCart) && !errors.Is(err, sale.ErrNameTaken) {
			return err
		}
	}

	if len(p.Lines) > 0 {
		p.Lines[0].ID = sale.FirstLine
	}
	telemetry.Purchase(v.R.Context(), p.ID)
	if err := v.Sale.Start(v.R.Context(), p); err != nil {
		return err
	}
	if !p.IsNew {
		return beginAgain(v, p, lines)
	}

	site.KeepOpenCart(v, p)
	if lines[0].Hold != "" && x != nil {
		err = keepTypes(v, p.ID, x)
	}
	return site.BackTo(v, p, err)
}

// keepPage notes the page whose cookie leads to a cart that begins now. The route that forgets orders does not get that
// cookie itself.
func keepPage(v *site.Visit) {
	if _, err := v.R.Cookie(cookies.Purchase.Name); err == nil {
		v.SetCookie(cookies.Page.For(base64.RawURLEncoding.EncodeToString([]byte(v.R.URL.Path))), "1")
	}
}
