package ticket

import (
	"html/template"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/qrcode"
)

// SVG draws a code for a page.
func SVG(code, label string) (template.HTML, error) {
	encoded, err := qrcode.Encode(code)
	if err != nil {
		return "", err
	}
	return encoded.SVG(label), nil
}

// PNG draws a ticket's code for a mail: mail programs do not show SVG.
func (o *Order) PNG(t *Ticket) ([]byte, error) {
	encoded, err := o.encode(t)
	if err != nil {
		return nil, err
	}
	return encoded.PNG(), nil
}

// encode encodes a ticket's code once for a mail and its PDF file. The result ends with the order.
func (o *Order) encode(t *Ticket) (_ *qrcode.Code, err error) {
	if o.encoded == nil {
		o.encoded = map[string]*qrcode.Code{}
	}
	if o.encoded[t.Code] == nil {
		o.encoded[t.Code], err = qrcode.Encode(t.Code)
	}
	return o.encoded[t.Code], err
}
