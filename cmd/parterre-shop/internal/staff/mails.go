package staff

import (
	"errors"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
)

// address reads the mail address in a field of the form.
func (v *Visit) address(field string) (string, error) {
	if v.text(field) == "" {
		return "", invalidAt(field, "The mail address is missing.")
	}
	address, err := v.Letters.Post.Read(v.R.Context(), v.text(field))
	if err != nil {
		return "", invalidAt(field, unreachable, v.text(field), err)
	}
	return address, nil
}

// addresses reads a pasted list of mail addresses.
func (v *Visit) addresses(field string) ([]string, error) {
	const most = 10_000 // buyers wait while these are written
	if text := v.R.FormValue(field); strings.Count(text, "@") > most || len(text) > 2*longBytes {
		return nil, invalidAt(field, "This list is too long. Paste at most %s addresses at a time.", most)
	}
	addresses, err := mailaddr.ReadList(v.R.FormValue(field))
	if wrong, is := errors.AsType[*mailaddr.ListError](err); is {
		return nil, invalidAt(field, unreachableInList, wrong.Entry, wrong.Err)
	}
	if len(addresses) == 0 {
		return nil, invalidAt(field, "Type the members’ mail addresses.")
	}
	return addresses, nil
}

// checkReach refuses a list with an address that the mail server cannot send to.
func (v *Visit) checkReach(addresses []string) error {
	for _, address := range addresses {
		if err := v.Letters.Post.Server.Reaches(v.R.Context(), address); err != nil {
			return invalidAt("addresses", unreachableInList, address, err)
		}
	}
	return nil
}

const (
	unreachable       = "Nothing can be sent to “%s”: %s."
	unreachableInList = "Nothing can be sent to “%s”: %s. Correct this address, or leave it out."
)

// MailTrouble returns a sentence on why mails do not reach an address; "" = the shop knows of no reason.
func (v *Visit) MailTrouble(address string) (string, error) {
	if address == "" {
		return "", nil
	}
	refusal, err := v.Letters.Post.Refusal(v.R.Context(), address)
	if refusal != nil {
		return v.explain(refusal), err
	}
	if why := v.Letters.Post.Server.Trouble(); why != nil {
		return v.T("No mails go out at the moment (%s). They wait, and are sent as soon as the mail server takes them. "+
			"If this lasts, tell the shop’s operator.", why), err
	}
	return "", err
}

func (v *Visit) explain(r *post.Refusal) string {
	text := "The last mail to this address was put off on %s (%s). The shop tries each mail for five days. If the " +
		"buyer cannot wait, enter another address under “Send again” in the order."
	if r.IsOfAddress() {
		text = "The last mail to this address was refused on %s (%s). Ask the buyer for the right address, and enter " +
			"it under “Send again” in the order."
	} else if r.ForGood {
		text = "The last mail to this address was refused on %s (%s). The address itself was accepted. Try once more, " +
			"or enter another one, under “Send again” in the order."
	}
	return v.T(text, v.When(r.At), r.Answer)
}
