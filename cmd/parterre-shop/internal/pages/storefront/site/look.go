package site

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// Look is what an organiser's pages look like.
type Look struct {
	Colour string // as #14532d; "" = the program's own
	Logo   []byte // SVG; nil = there is none
	// Printed is the logo for paper. NotPrinted says why it is nil although there is a logo.
	Printed    *ticket.Logo
	NotPrinted error
	// Typeface is a WOFF2 file; nil = the device's own letters are used.
	Typeface []byte
}

// PlainColour is in the program's files where an organiser's colour is to be.
const PlainColour = "#14532d"

// ReadLook checks a colour, and reads the files of a logo and a typeface. Each may be "".
func ReadLook(colour, logo, typeface string) (l Look, err error) {
	if colour != "" && !shows.IsColour(colour) {
		return l, fmt.Errorf("--colour: %q is not a colour such as %s", colour, PlainColour)
	}
	if colour != "" && !shows.IsDark(colour) {
		return l, fmt.Errorf("--colour: white letters cannot be read on %s; take a darker one", colour)
	}
	l.Colour = colour
	if err = l.readLogo(logo); err != nil {
		return l, fmt.Errorf("--logo: %w", err)
	}
	if l.Typeface, err = readTypeface(typeface); err != nil {
		return l, fmt.Errorf("--typeface: %w", err)
	}
	return l, nil
}

func (l *Look) readLogo(name string) error {
	if name == "" {
		return nil
	}
	file, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	return l.SetLogo(file)
}

// SetLogo takes the file of a logo. Pages get a PNG or JPEG file within an SVG file, so that the icon has one address.
func (l *Look) SetLogo(file []byte) error {
	l.Logo = file
	l.Printed, l.NotPrinted = ticket.ReadLogo(l.Logo)
	if media := http.DetectContentType(l.Logo); strings.HasPrefix(media, "image/") {
		l.Logo = fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 64 64">`+
			`<image width="64" height="64" href="data:%s;base64,%s"/></svg>`, media, base64.StdEncoding.EncodeToString(l.Logo))
		return l.NotPrinted
	}
	if !ticket.IsSVG(l.Logo) {
		return errors.New("it is no SVG, PNG or JPEG file")
	}
	return nil
}

func readTypeface(name string) ([]byte, error) {
	if name == "" {
		return nil, nil
	}
	file, err := os.ReadFile(name)
	if err == nil && !bytes.HasPrefix(file, []byte("wOF2")) {
		err = errors.New("it is no WOFF2 file")
	}
	return file, err
}
