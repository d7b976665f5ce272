package shows

import (
	"bytes"
	"encoding/hex"
	"image/jpeg"
	"image/png"
	"math"
	"net/url"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// The limits of an uploaded logo.
const (
	MaxLogoBytes  = 2 << 20
	maxLogoPixels = 4_000_000
	logoSide      = 500 // pixels that are kept
)

// ReadLogo encodes the picture of an uploaded file anew, so that nothing else of the file reaches a browser.
// Transparent parts stay transparent. Its errors are written for the staff.
func ReadLogo(file []byte) ([]byte, error) {
	// Partial result: a picture beyond the general limits comes with its size, so staff learn a logo's lower limits.
	size, format, err := checkPicture(file)
	switch {
	case len(file) > MaxLogoBytes:
		return nil, i18n.NewText("the file has more than %s MB", MaxLogoBytes>>20)
	case int64(size.Width)*int64(size.Height) > maxLogoPixels:
		return nil, i18n.NewText("the picture has too many pixels (%s × %s): make it smaller than %s million pixels",
			size.Width, size.Height, maxLogoPixels/1_000_000)
	case err != nil:
		return nil, err
	}

	logo, err := decodePicture(file, logoSide)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	if format == "jpeg" {
		err = jpeg.Encode(&out, logo, &jpeg.Options{Quality: 90})
		return out.Bytes(), err
	}

	picture, err := unpack(file, format)
	if err != nil {
		return nil, err
	}
	if small := shrink(shrink(picture, 2*logoSide), logoSide); !small.Opaque() {
		logo = upright(small, metadataOf(file, format).exif.orientation())
	}
	err = png.Encode(&out, logo)
	return out.Bytes(), err
}

// IsDark reports whether white letters can be read on a colour that [IsColour] accepts.
func IsDark(colour string) bool { return contrast(colour) >= minContrast }

// Origin returns a site's address as browsers name it; "" = it is no such address.
func Origin(site string) string {
	u, err := url.Parse(strings.ToLower(strings.TrimSpace(site)))
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || strings.Contains(u.Host, "*") {
		return ""
	}
	usualPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
	return u.Scheme + "://" + strings.TrimSuffix(u.Host, usualPort)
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
