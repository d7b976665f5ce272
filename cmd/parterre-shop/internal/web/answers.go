package web

import (
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// answer stores what a buyer has answered. A form with a mistake comes back as it was typed.
func (v *visit) answer(page *orderPage) error {
	if !page.IsAsked {
		return v.backTo(page.Purchase, nil)
	}
	problem, err := v.Tickets.Answer(v.r.Context(), page.Order, v.r.PostForm, nil)
	if err != nil {
		return err
	}
	if problem == nil {
		return v.goTo(page.Path + "?note=answered")
	}
	return v.send(http.StatusUnprocessableEntity, "tickets", &view{Title: v.T("tickets"), Data: page})
}

// formsView has some of an order's forms.
type formsView struct {
	Page  *orderPage
	Forms []*ticket.Form
}

// FormsThat returns the forms that are shown at once, or the others. A form with a mistake is shown at once.
func (p *orderPage) FormsThat(areOpen bool) formsView {
	return formsView{p, slices.DeleteFunc(slices.Clone(p.Forms), func(f *ticket.Form) bool {
		isWrong := slices.ContainsFunc(f.Fields, func(field *ticket.Field) bool { return field.Problem != "" })
		return (f.IsOpen || isWrong) != areOpen
	})}
}

// HasWrongPaste reports whether a pasted list of names was refused.
func (p *orderPage) HasWrongPaste() bool {
	return slices.ContainsFunc(p.Pastes, func(paste *ticket.Paste) bool { return paste.Problem != "" })
}
