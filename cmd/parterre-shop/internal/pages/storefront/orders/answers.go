package orders

import (
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// answer stores what a buyer has answered. A form with a mistake comes back as it was typed.
func answer(v *site.Visit, page *orderPage) error {
	if !page.IsAsked {
		return site.BackTo(v, page.Purchase, nil)
	}
	problem, err := v.Tickets.Answer(v.R.Context(), page.Order, v.R.PostForm, nil)
	if err != nil {
		return err
	}
	if len(page.Understood) > 0 {
		return pages.Send(v, http.StatusOK, "tickets", &site.View{Title: v.T("tickets"), Data: page})
	}
	if problem == nil {
		return v.GoTo(page.Path + "?note=answered")
	}
	return pages.Send(v, http.StatusUnprocessableEntity, "tickets", &site.View{Title: v.T("tickets"), Data: page})
}

// formsView has some of an order's forms.
type formsView struct {
	Page  *orderPage
	Forms []*ticket.Form
}

// FormsThat returns the forms that are shown at once, or the others. A form with a mistake or an unsaved change is
// shown at once, and so are all forms after a list was pasted.
func (p *orderPage) FormsThat(areOpen bool) formsView {
	return formsView{p, slices.DeleteFunc(slices.Clone(p.Forms), func(f *ticket.Form) bool {
		isChanged := slices.ContainsFunc(f.Fields, func(field *ticket.Field) bool { return field.Typed != field.Answer })
		return (f.IsOpen || isChanged || len(p.Understood) > 0) != areOpen
	})}
}

// HasWrongPaste reports whether a pasted list of names was refused.
func (p *orderPage) HasWrongPaste() bool {
	return slices.ContainsFunc(p.Pastes, func(paste *ticket.Paste) bool { return paste.Problem != "" })
}
