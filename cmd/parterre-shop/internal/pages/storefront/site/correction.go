package site

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// LinkMailed is where a browser goes that gets no new link: it may be the stranger's, who can type any address.
const LinkMailed = "/orders?note=link_mailed"

// KeepBought gives a browser the proof that it has had a purchase's link before any mail had it.
func KeepBought(v *Visit, p *sale.Purchase) {
	v.SetCookie(cookies.Bought, v.Keys.Link(cookies.Bought.Name, p.ID))
}

// HasBought reports whether the browser has the proof of KeepBought.
func HasBought(v *Visit, p *sale.Purchase) bool {
	id, valid := v.Keys.ReadLink(cookies.Bought.Name, v.Cookie(cookies.Bought.Name))
	return valid && id == p.ID
}

// NextEdition returns the edition that a form begins. It follows from the old link, the form's secret and what must be
// the same, so a repeated form finds it again.
func NextEdition(v *Visit, same string) string {
	sum := sha256.Sum256([]byte(v.R.PathValue("link") + " " + cmp.Or(v.R.PostFormValue("once"), rand.Text()) + same))
	return fmt.Sprintf("%x", sum[:16])
}

// PurchaseIn reads the purchase that the request's link named, if it is in an edition now.
func PurchaseIn(v *Visit, edition string) (*sale.Purchase, error) {
	id, _, _ := strings.Cut(v.R.PathValue("link"), ".")
	return v.Sale.FindByLink(v.R.Context(), v.Sale.Link(id, edition), 0)
}

// Once returns the secret of a form whose result must stay hidden from a stranger with the same link.
func (*OrderPage) Once() string { return rand.Text() }
