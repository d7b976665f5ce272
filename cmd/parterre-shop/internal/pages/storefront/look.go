package storefront

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/seatmap"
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

// plainColour is in the program's files where an organiser's colour is to be.
const plainColour = "#14532d"

// ReadLook checks a colour, and reads the files of a logo and a typeface. Each may be "".
func ReadLook(colour, logo, typeface string) (l Look, err error) {
	if colour != "" && !shows.IsColour(colour) {
		return l, fmt.Errorf("--colour: %q is not a colour such as %s", colour, plainColour)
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

const typefaceStyle = `@font-face {
  font-family: House; src: url(/typeface.woff2); font-weight: 100 900; font-display: swap;
}
:root { --face: House, system-ui, sans-serif }
`

// dress puts colour, logo, typeface and name of the shop into one of the program's files, and the hash of the seat
// map's script into its address. Nodes of the same version let browsers cache that address.
func (s *Server) dress(name string, file []byte) []byte {
	text := string(file)
	if c := s.Look.Colour; c != "" {
		text = strings.ReplaceAll(text, plainColour, c)
	}
	switch {
	case name == "shop.webmanifest":
		title, _ := json.Marshal(s.Name) // it is a text
		text = strings.ReplaceAll(text, `"Tickets"`, string(title))
	case strings.HasSuffix(name, ".js"):
		if s.Tickets != nil {
			text = strings.ReplaceAll(text, "'https://shop.invalid'", strconv.Quote(s.Tickets.URL))
		}
		text = strings.ReplaceAll(text, "/seatmap.js", "/seatmap.js?h="+seatmap.Script().Hash)
	case name == "icon.svg" && s.Look.Logo != nil:
		return s.Look.Logo
	case strings.HasSuffix(name, ".css") && s.Look.Typeface != nil:
		text += typefaceStyle
	}
	return []byte(text)
}
