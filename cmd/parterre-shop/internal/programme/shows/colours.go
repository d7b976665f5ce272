package shows

import (
	"image"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/icc"
)

// inSRGB returns a picture in sRGB and on white, with at most so many pixels a side. space may be nil. Colours are
// converted after shrinking, so the work does not grow with the picture.
func inSRGB(picture image.Image, space *icc.Space, side int) *image.RGBA {
	inks, isCMYK := picture.(*image.CMYK)
	if space != nil && isCMYK != (space.Channels == 4) { // a program has converted the pixels, and kept the profile
		space = nil
	}
	isCMYK = isCMYK && space != nil
	if isCMYK {
		picture = (*image.RGBA)(inks) // the scaler treats four inks like any four channels
	}
	small := shrink(shrink(picture, 2*side), side)
	if space != nil && space.Channels == 1 && !isGrey(small) {
		space = nil
	}
	for rest := small.Pix; len(rest) > 0; rest = rest[4:] {
		switch p := (*[4]uint8)(rest); {
		case isCMYK:
			rgb := space.SRGB(*p)
			*p = [4]uint8{rgb[0], rgb[1], rgb[2], 255}
		case space != nil && p[3] != 0:
			alpha, plain := int(p[3]), *p
			for i := range 3 {
				plain[i] = uint8(min(255, int(p[i])*255/alpha))
			}
			for i, value := range space.SRGB(plain) {
				p[i] = uint8(int(value) * alpha / 255)
			}
			fallthrough
		default:
			white := 255 - p[3]
			*p = [4]uint8{p[0] + white, p[1] + white, p[2] + white, 255}
		}
	}
	return small
}

func isGrey(picture *image.RGBA) bool {
	for p := picture.Pix; len(p) > 0; p = p[4:] {
		if max(p[0], p[1], p[2])-min(p[0], p[1], p[2]) > 4 { // lossy formats are a little off
			return false
		}
	}
	return true
}

// widenRange corrects a lossy WebP picture. Its format has black at 16 and white at 235, but the decoder returns the
// numbers as those of a JPEG file, which makes them pale (https://go.dev/issue/40173).
func widenRange(picture image.Image) {
	if clear, is := picture.(*image.NYCbCrA); is {
		picture = &clear.YCbCr
	}
	widen := func(plane []uint8, from, to, levels float64) {
		var wide [256]uint8
		for v := range wide {
			wide[v] = uint8(min(max((float64(v)-from)*255/levels+to+0.5, 0), 255))
		}
		for i, v := range plane {
			plane[i] = wide[v]
		}
	}
	if planes, is := picture.(*image.YCbCr); is {
		widen(planes.Y, 16, 0, 219)
		widen(planes.Cb, 128, 128, 224)
		widen(planes.Cr, 128, 128, 224)
	}
}
