package storefront

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// linkMailed is where a browser goes that gets no new link: it may be the stranger's, who can type any address.
const linkMailed = "/orders?note=link_mailed"

// keepBought gives a browser the proof that it has had a purchase's link before any mail had it.
func (v *visit) keepBought(p *sale.Purchase) {
	v.setCookie(cookies.Bought, v.Keys.Link(cookies.Bought.Name, p.ID))
}

// hasBought reports whether the browser has the proof of keepBought.
func (v *visit) hasBought(p *sale.Purchase) bool {
	id, valid := v.Keys.ReadLink(cookies.Bought.Name, v.cookie(cookies.Bought.Name))
	return valid && id == p.ID
}

// nextEdition returns the edition that a form begins. It follows from the old link, the form's secret and what must be
// the same, so a repeated form finds it again.
func (v *visit) nextEdition(same string) string {
	sum := sha256.Sum256([]byte(v.r.PathValue("link") + " " + cmp.Or(v.r.PostFormValue("once"), rand.Text()) + same))
	return fmt.Sprintf("%x", sum[:16])
}

// purchaseIn reads the purchase that the request's link named, if it is in an edition now.
func (v *visit) purchaseIn(edition string) (*sale.Purchase, error) {
	id, _, _ := strings.Cut(v.r.PathValue("link"), ".")
	return v.Sale.FindByLink(v.r.Context(), v.Sale.Link(id, edition), 0)
}

// checkOutOnce works like checkOut. A second click finds that the first has ended the link, and gets the same answer.
func (v *visit) checkOutOnce() error {
	err := with((*visit).purchase, (*visit).checkOut)(v)
	if errors.Is(err, sale.ErrNotFound) {
		if _, err = v.purchaseIn(v.nextEdition(v.r.FormValue("mail"))); err == nil {
			v.forgetCart("/o/" + v.r.PathValue("link"))
			return v.goTo(linkMailed)
		}
	}
	return err
}

// correctCart mails a new link for paying to the address that was typed into a cart.
func (v *visit) correctCart(p *sale.Purchase, who sale.Person) error {
	switch err := v.Sale.CorrectCart(v.r.Context(), p, who, v.nextEdition(v.r.FormValue("mail"))); {
	case err == nil:
		v.forgetCart(v.Tickets.PathOf(p))
		return v.goTo(linkMailed)
	case errors.Is(err, sale.ErrCorrectedOften):
		return v.goTo(v.Tickets.PathOf(p) + "?note=corrected_often")
	case !errors.Is(err, sale.ErrNotFound):
		return err
	}
	return v.backTo(v.purchase())
}

// Once returns the secret of a form whose result must stay hidden from a stranger with the same link.
func (*orderPage) Once() string { return rand.Text() }

// correctAddress sends the tickets to another mail address, and leads the browser that bought to the new link.
func (v *visit) correctAddress() error {
	next := v.nextEdition("")
	p, err := v.purchase()
	if err == nil {
		if p.SoldAt == 0 {
			return v.backTo(p, nil)
		}
		address, wrong := readMail(v.r, v.Post)
		if wrong != "" {
			v.keepTyped()
			return v.goTo(v.Tickets.PathOf(p) + "?note=" + wrong)
		}
		err = v.Sale.CorrectAddress(v.r.Context(), p, address, next)
	}
	if errors.Is(err, sale.ErrNotFound) { // the link has ended, perhaps by this same form
		p, err = v.purchaseIn(next)
	}
	if errors.Is(err, sale.ErrCorrectedOften) {
		return v.goTo(v.Tickets.PathOf(p) + "?note=corrected_often")
	}
	if errors.Is(err, sale.ErrBound) || errors.Is(err, sale.ErrOverLimit) {
		return v.goTo(v.Tickets.PathOf(p) + "?note=ask_office")
	}
	if err != nil {
		return err
	}
	if p.Edition == next && !v.hasBought(p) {
		return v.goTo(linkMailed)
	}
	v.keepOrder(p)
	return v.goTo(v.Tickets.PathOf(p) + "?note=corrected")
}
