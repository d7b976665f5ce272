package site

import (
	"html/template"
	"io"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// DeviceOffer is a button that subscribes the reader's device to notices.
type DeviceOffer struct {
	*i18n.Words
	To, Text, Key string
}

// OfferDevice returns a button that posts to an address. text is the key of its label.
func OfferDevice(s *Server, r *http.Request, to, text string) *DeviceOffer {
	_, key := s.Keys.Push()
	return &DeviceOffer{s.Tickets.Words(i18n.Of(r)), to, text, key}
}

var deviceButton = template.Must(template.ParseFS(pageFiles, "pages/parts/device.html"))

// WriteButton writes the button alone, for a page that the shop has not made.
func (o *DeviceOffer) WriteButton(w io.Writer) error {
	return deviceButton.ExecuteTemplate(w, "device", o)
}
