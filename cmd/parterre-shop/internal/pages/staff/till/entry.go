package till

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

const maxTyped = 300 // characters

// presses matches a button's number, maybe after how often it is to be pressed.
var presses = regexp.MustCompile(`^(?:(\d+) *\* *)?(\d{1,2})$`)

// enter carries out what was typed or scanned into the one field. No text takes money.
func (v *visit) enter(text string) error {
	if utf8.RuneCountInString(text) > maxTyped {
		return frame.Invalid("The field takes at most %s characters.", maxTyped)
	}
	found := presses.FindStringSubmatch(text)
	if v.Field("view") == "dates" { // a text that finds no date may be a gift card or a name, which no address must have
		if offers, err := findOffers(v.Visit, text); err != nil {
			return err
		} else if len(offers) > 0 || found != nil {
			return v.goOn("find", text)
		}
	}
	switch {
	case text == "":
		return v.goOn()
	case found != nil:
		times, _ := strconv.Atoi(cmp.Or(found[1], "1")) // too many digits give the largest number
		if times < 1 || times > 99 {
			return frame.Invalid("A button can be pressed 1 to 99 times at once.")
		}
		number, _ := strconv.Atoi(found[2])
		return v.press(func(k *key) bool { return k.Number == number }, func(k *key) int { return k.Count + times }, false)
	case text[0] == '=':
		return v.tender(text[1:])
	}
	c, err := v.findCode(text)
	if err != nil {
		return err
	}
	if c == nil {
		return v.lookUp(text, frame.Invalid("“%s” is no code, gift card, ticket or customer.", text))
	}
	if err := v.refuseCustomerNumber(text); err != nil {
		return err
	}
	if c.IsForTill && text[0] != '#' { // an old barcode or a telephone number may equal a stranger's card
		if err := v.refuseOldOrderNumber(text); err != nil {
			return err
		}
		return v.lookUp(text, frame.Invalid("“%s” is no ticket or customer. If it is a gift card, type # before it.", text))
	}
	return v.change(func() error { return v.redeem(c) })
}

// refuseOldOrderNumber returns an error if the code of a gift card is also the number of an imported order.
func (v *visit) refuseOldOrderNumber(code string) error {
	p, err := v.Sale.FindByOldNumber(v.R.Context(), code)
	if err != nil {
		return err
	}
	if p == nil {
		return nil
	}
	return frame.Invalid(
		"“%s” is both a gift card and an order. For the card, type # before it. For the order, search under Orders.", code)
}

// lookUp lists the customers that a text finds, or else leads to its orders. If there are none, it returns notFound.
func (v *visit) lookUp(text string, notFound error) error {
	found, err := v.findCustomers(text)
	if err != nil {
		return err
	}
	if len(found.Hits) > 0 {
		return show(v.Visit, &screen{Search: found})
	}

	ids, err := ordersearch.Search(v.R.Context(), v.Sale, text, v.Catalog.Events...)
	if err != nil {
		return err
	}
	isVisible := func(id string) bool {
		p, err := findCart(v.Visit, id)
		return err == nil && p.Step != ""
	}
	if !slices.ContainsFunc(ids, isVisible) {
		return notFound
	}

	http.Redirect(v.W, v.R, "/staff/orders", http.StatusTemporaryRedirect) // the form keeps names out of logs
	return nil
}

// tender notes the cash that the customer of the last sale has handed over.
func (v *visit) tender(text string) error {
	last, err := readLast(v.Visit, v.Field("last"))
	if err != nil {
		return err
	}
	if last == nil || last.Means != sale.Cash {
		return frame.Invalid("The last sale was not paid in cash.")
	}

	given, err := v.readTendered(text, last.Sum, last.Currency)
	if err != nil {
		return err
	}
	return v.goOn("tendered", given)
}

// readTendered reads the cash that was handed over for a sum, and returns it as the screen's state has it.
func (v *visit) readTendered(text string, sum int64, currency string) (string, error) {
	given, err := i18n.ReadAmount(text, currency)
	if err != nil {
		return "", frame.Invalid("%s %s.", i18n.Label("“Tendered”"), err)
	}
	if given < sum {
		return "", frame.Invalid("%s are missing.", v.Money(sum-given, currency))
	}
	return strconv.FormatInt(given, 10), nil
}

// findCode returns the code or the gift card that a text names; nil = there is none for the user's events. A gift card
// may come from a scanner that is set to another country.
func (v *visit) findCode(text string) (*codes.Code, error) {
	if _, after, isLink := strings.Cut(text, "/c/"); isLink {
		text, _ = url.PathUnescape(after) // a broken link names no code
	}
	for i, meant := range append([]string{text}, scancode.Meanings(text)...) {
		c, err := v.Sale.LookUpCode(v.R.Context(), meant)
		if err != nil {
			return nil, err
		}
		if c != nil && (c.Kind == codes.GiftCard || i == 0 && (v.counts(c) || v.Covers(c.Scope))) {
			return c, nil
		}
	}
	return nil, nil
}

// counts reports whether a code counts for a line of the cart.
func (v *visit) counts(c *codes.Code) bool {
	return slices.ContainsFunc(v.cart.Lines, func(l *sale.Line) bool {
		e, err := v.Catalog.Event(v.R.Context(), l.Event)
		return err == nil && !l.IsSeason() && (!l.IsBeside || c.Scope == l.Event) && c.Covers(l.Event, &e.Show, e.Currency)
	})
}

func (v *visit) redeem(c *codes.Code) error {
	switch {
	case v.cart.Step == "":
		return frame.Invalid("Choose the tickets first, and then the code or gift card.")
	case c.Kind == codes.GiftCard:
		return v.useGiftCard(c.Text)
	case c.ID == v.cart.Code:
		return nil
	case c.HasEnded():
		return frame.Invalid("%s", v.Words.Note("code_ended"))
	case !c.HasBegun():
		return frame.Invalid("%s", v.Words.Note("code_early"))
	case c.IsUsedUp():
		return frame.Invalid("%s", v.Words.Note("code_used_up"))
	case !v.counts(c):
		return frame.Invalid("%s", v.Words.Note("code_elsewhere"))
	}
	return v.useCode(c.ID)
}

// useCode gives the cart another code; "" removes it.
func (v *visit) useCode(id string) error {
	err := v.Sale.UseCode(v.R.Context(), v.cart, id)
	if errors.Is(err, sale.ErrCodeNeeded) {
		return frame.Invalid("These seats need the code of the old tickets. Sell free tickets without an exchange.")
	}
	return err
}

func (v *visit) useGiftCard(text string) error {
	switch err := v.Sale.PayByGiftCard(v.cart.ID, text, v.Me.Key); {
	case errors.Is(err, sale.ErrCardEmpty):
		return frame.Invalid("There is no such gift card, or it has no money in this currency.")
	case errors.Is(err, sale.ErrCardForCard):
		return frame.Invalid("A gift card cannot pay for a gift card.")
	default:
		return err
	}
}
