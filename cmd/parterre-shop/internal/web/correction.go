package web

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
)

// Once returns the secret of a form that corrects the mail address.
func (*orderPage) Once() string { return rand.Text() }

// correctAddress sends the tickets to another mail address, and leads to the order's new link. That link follows from
// the old link and the form's secret. So a repeated form finds it again, and a stranger with the old link does not.
func (v *visit) correctAddress() error {
	link := v.r.PathValue("link")
	sum := sha256.Sum256([]byte(link + " " + cmp.Or(v.r.PostFormValue("once"), rand.Text())))
	next := fmt.Sprintf("%x", sum[:16])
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
		id, _, _ := strings.Cut(link, ".")
		p, err = v.Sale.FindByLink(v.r.Context(), v.Sale.Link(id, next), 0)
	}
	if errors.Is(err, sale.ErrCorrectedOften) {
		return v.goTo(v.Tickets.PathOf(p) + "?note=corrected_often")
	}
	if err != nil {
		return err
	}
	v.keepOrder(p)
	return v.goTo(v.Tickets.PathOf(p) + "?note=corrected")
}
