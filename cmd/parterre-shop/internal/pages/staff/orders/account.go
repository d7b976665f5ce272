package orders

import (
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

const maxLogoBytes = 5 << 20

var accountForm = form.Upload(maxLogoBytes).With(frame.Paragraph, "footer", "exemption")

// accountPage has what all invoices say of the house.
type accountPage struct {
	*remittance.Account
	Next  string // the number of the next invoice
	Begin int64  // the first number, while no invoice has it; else 0
}

// readAccount returns the account, which is empty until staff have saved it.
func readAccount(v *frame.Visit) (*remittance.Account, error) {
	saved, err := v.House.Read(v.R.Context())
	if err != nil {
		return nil, err
	}
	return &saved.Seller, nil
}

func showAccount(v *frame.Visit) (err error) {
	p := &accountPage{}
	if p.Account, err = readAccount(v); err != nil {
		return err
	}
	if p.Next, p.Begin, err = v.Sale.NextNumber(v.R.Context(), &p.Numbering); err != nil {
		return err
	}
	frame.WarnOfVATNumber(v, p.Account)
	p.IBAN = remittance.InFours(p.IBAN)
	return v.Show("account", "Bank account", p)
}

// saveAccount saves the fields that the form has. The form of an earlier version lacks some, which keep their values.
func saveAccount(v *frame.Visit) error {
	account, err := readAccount(v)
	if err != nil {
		return err
	}
	for _, read := range []func(*frame.Visit, *remittance.Account) error{readSeller, readIBAN, readNumbering, readLogo} {
		if err := read(v, account); err != nil {
			return err
		}
	}
	if err := v.House.SaveWith(v.R.Context(), v.Change, nil, account); err != nil {
		return err
	}
	v.Log.Info("the bank account for invoices was set", "by", v.Me.Key, "iban", account.IBAN)
	return v.Done(accountPath, "The account is saved. It stands on all invoices from now on.")
}

func readSeller(v *frame.Visit, a *remittance.Account) error {
	return frame.ReadSeller(v, a, v.R.Form.Has("tax_number"))
}

func readIBAN(v *frame.Visit, a *remittance.Account) (err error) {
	switch a.IBAN, err = remittance.ReadIBAN(v.Field("iban")); {
	case errors.Is(err, remittance.ErrQRIBAN):
		return frame.InvalidAt("iban", "This is a QR-IBAN. Enter the ordinary IBAN of the same account.")
	case err != nil:
		return frame.InvalidAt("iban", "This is no IBAN: a character is wrong or missing.")
	}
	return nil
}

func readNumbering(v *frame.Visit, a *remittance.Account) error {
	if !v.R.Form.Has("prefix") {
		return nil
	}
	first, err := v.WholeField("first", "“First number”")
	if err != nil {
		return err
	}
	switch a.Numbering, err = v.Sale.ReadNumbering(v.R.Context(), v.Field("prefix"), int64(first), &a.Numbering); {
	case errors.Is(err, sale.ErrPrefix):
		return frame.InvalidAt("prefix", "“Prefix” may have %s characters: A to Z, digits, {year} and - / . It must not "+
			"begin with a sign or RF, nor end with a digit or the year.", sale.MaxPrefix)
	case errors.Is(err, sale.ErrFirstTooHigh):
		return frame.InvalidAt("first", "“First number” may have nine digits.")
	case errors.Is(err, sale.ErrSeriesBegun):
		return frame.InvalidAt("first", "Invoices with this prefix exist, and their numbers go on without a gap. "+
			"Leave “First number” empty, or choose another prefix.")
	}
	return err
}

func readLogo(v *frame.Visit, a *remittance.Account) error {
	if v.Field("no_logo") != "" {
		a.Logo = ""
	}
	file, err := v.FileField("logo")
	if err != nil {
		return err
	}
	if len(file) == 0 {
		return nil
	}
	picture, err := shows.ReadPicture(file)
	if err != nil {
		return frame.InvalidAt("logo", "The picture cannot be used: %s.", err)
	}
	a.Logo, err = v.Sale.KeepLogo(picture)
	return err
}

func accountVersion(v *frame.Visit) (string, error) {
	account, err := readAccount(v)
	if err != nil {
		return "", err
	}
	return frame.Digest(account), nil
}
