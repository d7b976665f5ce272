package pdf

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"iter"
	"slices"
	"strconv"
	"strings"
)

// The size of an A4 page.
const (
	PageWidth  = 210.0
	PageHeight = 297.0
)

const pointsPerMillimetre = 72 / 25.4

// Document is a file that is being written. It is for one goroutine.
type Document struct {
	// Y is where the next line begins.
	Y float64

	width, height float64 // of its pages

	about    About
	margin   float64
	pages    []*bytes.Buffer
	objects  []object // the number of each is its index plus 1
	named    []string // entries for the pictures in the pages' resources
	standard string   // entries for the standard fonts there, once they are used
	setter   *typesetter
	glyphs   glyphs
}

// About is what a reader shows in place of the file's name, and the language in which it reads the text aloud.
type About struct {
	Title    string
	Language string // as de
}

// New creates an A4 document without pages. Text keeps the margin from the top and the bottom of each page.
func New(fonts *Fonts, margin float64, about About) *Document {
	return &Document{width: PageWidth, height: PageHeight, about: about, margin: margin, setter: &typesetter{fonts: fonts}}
}

// NewOfSize works like New, for pages of another size and without a margin.
func NewOfSize(fonts *Fonts, width, height float64, about About) *Document {
	return &Document{width: width, height: height, about: about, setter: &typesetter{fonts: fonts}}
}

// AddPage begins a page.
func (d *Document) AddPage() {
	const usualBytes = 16 << 10
	d.pages, d.Y = append(d.pages, bytes.NewBuffer(make([]byte, 0, usualBytes))), d.margin
}

// MakeRoom begins a page unless a thing of that height fits on this one.
func (d *Document) MakeRoom(height float64) {
	if d.Y+height > d.height-d.margin {
		d.AddPage()
	}
}

// OnEachPage calls a function to draw on each page, once all pages are there. It counts them from 1.
func (d *Document) OnEachPage(draw func(page, pages int)) {
	all := d.pages
	for k := range all {
		d.pages = all[:k+1]
		draw(k+1, len(all))
	}
}

// Ln leaves an empty space below the last line.
func (d *Document) Ln(height float64) { d.Y += height }

func (d *Document) page() *bytes.Buffer { return d.pages[len(d.pages)-1] }

// onPage returns a place as PDF counts it: in points from the bottom left corner.
func (d *Document) onPage(x, y float64) (left, bottom float64) {
	return x * pointsPerMillimetre, (d.height - y) * pointsPerMillimetre
}

// Box fills a rectangle.
func (d *Document) Box(x, y, width, height float64, fill color.RGBA) {
	d.beginFill(fill)
	d.fill(x, y, width, height)
	d.page().WriteString("Q\n")
}

// Dashes draws a dashed line across the page. Its gaps are as long as its dashes.
func (d *Document) Dashes(y, dash, height float64, fill color.RGBA) {
	d.beginFill(fill)
	for x := 0.0; x < d.width; x += 2 * dash {
		d.fill(x, y, dash, height)
	}
	d.page().WriteString("Q\n")
}

func (d *Document) beginFill(fill color.RGBA) {
	fmt.Fprintf(d.page(), "q %.3f %.3f %.3f rg ", float64(fill.R)/0xff, float64(fill.G)/0xff, float64(fill.B)/0xff)
}

func (d *Document) fill(x, y, width, height float64) {
	left, bottom := d.onPage(x, y+height)
	out := d.page()
	out.Write(appendLengths(out.AvailableBuffer(), left, bottom, width*pointsPerMillimetre, height*pointsPerMillimetre))
	out.WriteString("re f ")
}

// Grid fills rectangles of a grid in black. The grid begins at x and y, and cell is the side of its squares.
func (d *Document) Grid(x, y, cell float64, dark iter.Seq[image.Rectangle]) {
	left, top := d.onPage(x, y)
	out := d.page()
	fmt.Fprintf(out, "q 0 g %.4f 0 0 -%.4[1]f %.2f %.2f cm\n", cell*pointsPerMillimetre, left, top)
	for r := range dark {
		b := appendNumbers(out.AvailableBuffer(), r.Min.X, r.Min.Y, r.Dx(), r.Dy())
		out.Write(append(b, "re f\n"...)) // readers fit a single rectangle to their pixels, and blur a path of many
	}
	out.WriteString("Q\n")
}

// Picture draws a JPEG picture at the top left of a rectangle, as large as it fits. The file holds each picture once.
func (d *Document) Picture(picture []byte, x, y, width, height float64) error {
	size, err := jpeg.DecodeConfig(bytes.NewReader(picture))
	if err != nil {
		return fmt.Errorf("pdf: the picture cannot be read: %w", err)
	}
	colours := "DeviceRGB"
	if size.ColorModel == color.GrayModel {
		colours = "DeviceGray"
	}
	number := d.addPicture(streamOf(fmt.Sprintf("/Subtype /Image /Width %d /Height %d /ColorSpace /%s "+
		"/BitsPerComponent 8 /Filter /DCTDecode", size.Width, size.Height, colours), picture))
	scale := min(width/float64(size.Width), height/float64(size.Height))
	width, height = scale*float64(size.Width), scale*float64(size.Height)
	left, bottom := d.onPage(x, y+height)
	fmt.Fprintf(d.page(), "q %.2f 0 0 %.2f %.2f %.2f cm /I%d Do Q\n",
		width*pointsPerMillimetre, height*pointsPerMillimetre, left, bottom, number)
	return nil
}

// object is a numbered part of a file. Documents may share it, and copy it only into their finished files.
type object struct{ head, content, tail []byte }

var endOfStream = []byte("\nendstream")

func streamOf(entries string, content []byte) object {
	return object{fmt.Appendf(nil, "<< %s /Length %d >>\nstream\n", entries, len(content)), content, endOfStream}
}

// addObject adds an object to the file, and returns its number.
func (d *Document) addObject(o object) int {
	d.objects = append(d.objects, o)
	return len(d.objects)
}

func (d *Document) add(format string, args ...any) int {
	return d.addObject(object{head: fmt.Appendf(nil, format, args...)})
}

// addPicture adds a picture or a drawing unless the file has it, and returns its number.
func (d *Document) addPicture(picture object) int {
	for i, known := range d.objects { // all other objects are added at the end
		if bytes.Equal(known.head, picture.head) && bytes.Equal(known.content, picture.content) {
			return i + 1
		}
	}
	number := d.addObject(picture)
	d.named = append(d.named, fmt.Sprintf("/I%d %d 0 R", number, number))
	return number
}

// flate marks a stream whose content comes from Pack.
const flate = "/Filter /FlateDecode"

func (d *Document) addPacked(content []byte) int { return d.addObject(streamOf(flate, Pack(content))) }

// Bytes ends the document, and returns its file. No other call may follow.
func (d *Document) Bytes() []byte {
	if len(d.pages) == 0 {
		d.AddPage() // readers refuse a file without one
	}
	const otherObjects = 16
	d.objects = slices.Grow(d.objects, len(d.glyphs.all)+otherObjects)
	resources := d.add("<< /Font << %s >> /XObject << %s >> >>", d.standard+d.glyphs.embed(d), strings.Join(d.named, " "))
	d.setter.end()
	d.setter = nil
	tree := len(d.objects) + 2*len(d.pages) + 1 // it follows the pages, which have to name it
	var kids strings.Builder
	for _, page := range d.pages {
		fmt.Fprintf(&kids, "%d 0 R ", d.add(
			"<< /Type /Page /Parent %d 0 R /MediaBox [0 0 %.2f %.2f] /Resources %d 0 R /Contents %d 0 R >>",
			tree, d.width*pointsPerMillimetre, d.height*pointsPerMillimetre, resources, d.addPacked(page.Bytes())))
	}
	d.add("<< /Type /Pages /Kids [%s] /Count %d >>", kids.String(), len(d.pages))
	root := d.add("<< /Type /Catalog /Pages %d 0 R /Lang <%X> /ViewerPreferences << /DisplayDocTitle true >> >>",
		tree, d.about.Language)
	info := d.add("<< /Title <FEFF%s> >>", appendUTF16(nil, d.about.Title))

	const head = "%PDF-1.5\n%\xe2\xe3\xcf\xd3\n" // the second line tells mail programs that the file is binary
	const aroundObject, aroundAll = 48, 160      // enough bytes for numbers, index and trailer
	const inIndex = 20                           // bytes for each object
	size := aroundAll
	for _, o := range d.objects {
		size += len(o.head) + len(o.content) + len(o.tail) + aroundObject
	}
	file := append(make([]byte, 0, size), head...)
	index := fmt.Appendf(make([]byte, 0, inIndex*(len(d.objects)+2)), "xref\n0 %d\n0000000000 65535 f \n", len(d.objects)+1)
	for i, o := range d.objects {
		const zeros = "0000000000"
		at := strconv.Itoa(len(file))
		index = append(index, zeros[len(at):]+at+" 00000 n \n"...)
		file = append(appendNumbers(file, i+1), "0 obj\n"...)
		file = append(append(append(file, o.head...), o.content...), o.tail...)
		file = append(file, "\nendobj\n"...)
	}
	return fmt.Appendf(file, "%strailer\n<< /Size %d /Root %d 0 R /Info %d 0 R >>\nstartxref\n%d\n%%%%EOF\n",
		index, len(d.objects)+1, root, info, len(file))
}
