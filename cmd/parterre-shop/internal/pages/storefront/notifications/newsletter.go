package notifications

import "github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"

// showLetters shows the page on which a person opts in to letters, or out.
func showLetters(v *site.Visit) error {
	address, valid := v.Post.ReadLettersLink(v.R.PathValue("link"))
	if !valid {
		return site.ErrNotFound
	}
	consent, err := v.Post.Consent(v.R.Context(), address)
	if err != nil {
		return err
	}
	return pages.Show(v, "letters", v.T("letters_title"), consent)
}

// decideLetters takes the answer, as decideNews does.
func decideLetters(v *site.Visit) error {
	address, valid := v.Post.ReadLettersLink(v.R.PathValue("link"))
	if !valid {
		return site.ErrNotFound
	}
	if err := v.Post.AllowLetters(address, v.R.FormValue("yes") != ""); err != nil {
		return err
	}
	return afterDeciding(v)
}
