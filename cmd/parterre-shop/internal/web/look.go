package web

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/httpapi/seatmap"
)

// Look is what an organiser's pages look like.
type Look struct {
	Colour string // as #14532d; "" = the program's own
	Logo   []byte // SVG; nil = there is none
	// Typeface is a WOFF2 file; nil = the device's own letters are used.
	Typeface []byte
}

// plainColour is in the program's files where an organiser's colour is to be.
const plainColour = "#14532d"

// ReadLook checks a colour, and reads the files of a logo and a typeface. Each may be "".
func ReadLook(colour, logo, typeface string) (l Look, err error) {
	if colour != "" && !setting.IsColour(colour) {
		return l, fmt.Errorf("--colour: %q is not a colour such as %s", colour, plainColour)
	}
	if colour != "" && contrast(colour) < minContrast {
		return l, fmt.Errorf("--colour: white letters cannot be read on %s; take a darker one", colour)
	}
	l.Colour = colour
	if l.Logo, err = readMarked(logo, "<svg", "SVG"); err != nil {
		return l, fmt.Errorf("--logo: %w", err)
	}
	if l.Typeface, err = readMarked(typeface, "wOF2", "WOFF2"); err != nil {
		return l, fmt.Errorf("--typeface: %w", err)
	}
	return l, nil
}

// readMarked reads a file that must have the mark of its format. The name "" stands for no file.
func readMarked(name, mark, format string) ([]byte, error) {
	if name == "" {
		return nil, nil
	}
	file, err := os.ReadFile(name)
	if err == nil && !bytes.HasPrefix(file, []byte(mark)) && !bytes.Contains(typed.Decode(file), []byte(mark)) {
		err = fmt.Errorf("it is no %s file", format)
	}
	return file, err
}

// minContrast to white leaves 4.5 to the pages' ground, as WCAG 2.2 wants it.
const minContrast = 5

// contrast returns a colour's contrast to white, as WCAG 2.2 defines it.
func contrast(colour string) float64 {
	channels, _ := hex.DecodeString(colour[1:]) // it was checked
	luminance := 0.0
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		luminance += weight * math.Pow((float64(channels[i])/255+0.055)/1.055, 2.4)
	}
	return 1.05 / (luminance + 0.05)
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
		text = strings.ReplaceAll(text, "/seatmap.js", "/seatmap.js?h="+seatmap.Script().Hash)
	case name == "icon.svg" && s.Look.Logo != nil:
		return s.Look.Logo
	case strings.HasSuffix(name, ".css") && s.Look.Typeface != nil:
		text += typefaceStyle
	}
	return []byte(text)
}
