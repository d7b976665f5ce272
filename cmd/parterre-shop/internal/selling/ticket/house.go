package ticket

import (
	"bytes"
	"image/jpeg"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Logo is a shop's logo as paper has it: a drawing or a picture.
type Logo struct {
	drawing *pdf.Drawing
	picture []byte  // JPEG
	ratio   float64 // its width divided by its height
}

// IsSVG reports whether a logo's file is an SVG file.
func IsSVG(file []byte) bool { return bytes.Contains(typed.Decode(file), []byte("<svg")) }

// ReadLogo reads an SVG, PNG or JPEG file.
func ReadLogo(file []byte) (*Logo, error) {
	picture, err := shows.ReadPicture(file)
	if err == nil {
		size, err := jpeg.DecodeConfig(bytes.NewReader(picture))
		if err != nil {
			return nil, err
		}
		return &Logo{picture: picture, ratio: float64(size.Width) / float64(size.Height)}, nil
	}
	if !IsSVG(file) {
		return nil, err
	}

	drawing, err := pdf.ReadSVG(typed.Decode(file))
	if err != nil {
		return nil, err
	}
	return &Logo{drawing: drawing, ratio: drawing.Ratio()}, nil
}

// draw draws the logo as large as it fits into a frame, and returns its width.
func (l *Logo) draw(doc *pdf.Document, left, top, width, height float64) float64 {
	width = min(width, height*l.ratio)
	top, height = top+(height-width/l.ratio)/2, width/l.ratio
	if l.drawing != nil {
		doc.Draw(l.drawing, left, top, height)
	} else {
		_ = doc.Picture(l.picture, left, top, width, height) // ReadLogo has decoded it
	}
	return width
}

// newSheets begins a file that names the house.
func (m *Maker) newSheets(about pdf.About) *sheets {
	s := newSheets(m.Fonts, about)
	s.house, s.logo = m.Shop, m.Logo
	return s
}

// drawHouse draws the logo with the house's name beside it. size is that of the name's letters.
func (c *column) drawHouse(size float64) {
	height, name := 0.6*size, *c
	if c.logo != nil {
		taken := c.logo.draw(c.Document, c.left, c.y, 0.4*c.width, height) + height/3
		name.left, name.width = c.left+taken, c.width-taken
	}
	name.y += (height - name.style(size, true).LineHeight) / 2
	name.say(c.house, size, true, 1)
	c.y += height + size/5
}

// host returns the shop's address as people type it.
func (m *Maker) host() string {
	_, host, _ := strings.Cut(m.URL, "://")
	return host
}
