package pdf

// smallest is the size of the smallest letters, in points.
const smallest = 6

// WriteIn writes a text into a frame of this page that begins at y, and returns the height that it took. A text that
// is too long gets smaller letters, and loses its last lines if that is not enough. Y stays where it is.
func (d *Document) WriteIn(y, height float64, text string, style Style) float64 {
	const step = 0.88
	lines := d.setter.lines(text, style)
	room := func() int { return max(1, int(height/style.LineHeight+0.01)) }
	for len(lines) > room() && style.Size*step >= smallest {
		style.Size, style.LineHeight = style.Size*step, style.LineHeight*step
		lines = d.setter.lines(text, style)
	}
	lines = lines[:min(len(lines), room())]
	for i, l := range lines {
		d.draw(l, y+float64(i)*style.LineHeight, style)
	}
	return float64(len(lines)) * style.LineHeight
}

// WidthOf returns the width of a text's longest line.
func (d *Document) WidthOf(text string, style Style) (width float64) {
	for _, l := range d.setter.lines(text, style) {
		width = max(width, style.points(l.advance)/pointsPerMillimetre)
	}
	return width
}

// HeightOf returns the height of a text's lines.
func (d *Document) HeightOf(text string, style Style) float64 {
	return float64(len(d.setter.lines(text, style))) * style.LineHeight
}
