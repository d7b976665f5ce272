package pdf

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"image/color"
	"io"
	"maps"
	"math"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/image/colornames"
)

// Drawing is a picture of lines and areas in plain colours.
type Drawing struct {
	box    []float64 // left, top, width and height, in its own units
	object object    // compressed once, for all documents
}

// Ratio returns the drawing's width divided by its height.
func (g *Drawing) Ratio() float64 { return g.box[2] / g.box[3] }

// Draw draws a drawing at a height. The file holds each drawing once.
func (d *Document) Draw(g *Drawing, x, y, height float64) {
	number := d.addPicture(g.object)
	scale := height / g.box[3]
	left, top := d.onPage(x-scale*g.box[0], y-scale*g.box[1])
	fmt.Fprintf(d.page(), "q %f 0 0 -%[1]f %.2f %.2f cm /I%d Do Q\n", scale*pointsPerMillimetre, left, top, number)
}

// element is an element of an SVG file.
type element struct {
	XMLName    xml.Name
	Attributes []xml.Attr `xml:",any,attr"`
	Children   []element  `xml:",any"`
	Text       string     `xml:",chardata"`
}

// ReadSVG reads a file of shapes in plain colours. It refuses a file with anything else, such as text, gradients or
// transparency, since a logo must not be printed in part. The file must be UTF-8, whatever it declares.
func ReadSVG(file []byte) (*Drawing, error) {
	decoder, root := xml.NewDecoder(bytes.NewReader(file)), &element{}
	decoder.Strict = false // Illustrator defines entities for its namespaces
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	if err := decoder.Decode(root); err != nil {
		return nil, err
	}
	p := &painter{}
	p.readRules(root)
	own := p.properties(root)
	box := numbers(own["viewBox"])
	if len(box) == 0 {
		box = []float64{0, 0, p.length(own, "width"), p.length(own, "height")}
	}
	if len(box) != 4 || box[2] <= 0 || box[3] <= 0 {
		return nil, errors.New("it has no size")
	}
	root.XMLName = xml.Name{Local: "g"}
	p.paint(root, map[string]string{"fill": "black", "stroke": "none", "stroke-width": "1", "stroke-miterlimit": "4"})
	entries := fmt.Sprintf("/Subtype /Form /BBox [%f %f %f %f] /Resources << >> %s",
		box[0], box[1], box[0]+box[2], box[1]+box[3], flate)
	return &Drawing{box, streamOf(entries, Pack(p.Bytes()))}, p.err
}

// painter writes the operators of PDF for the elements of an SVG file.
type painter struct {
	bytes.Buffer
	rules [][2]string // classes with their declarations
	err   error       // names the first feature that is not supported
}

func (p *painter) refuse(what string) { p.err = cmp.Or(p.err, fmt.Errorf("it has %.60s", what)) }

func (p *painter) write(operator string, values ...float64) {
	for _, v := range values {
		fmt.Fprintf(p, "%.5f ", v)
	}
	fmt.Fprintln(p, operator)
}

var classSelector = regexp.MustCompile(`^\s*\.([\w-]+)\s*$`)

// readRules collects the rules of all style sheets.
func (p *painter) readRules(e *element) {
	for rule := range strings.SplitSeq(e.Text, "}") {
		selectors, declarations, isRule := strings.Cut(rule, "{")
		if !isRule || e.XMLName.Local != "style" {
			continue
		}
		for selector := range strings.SplitSeq(selectors, ",") {
			if class := classSelector.FindStringSubmatch(selector); class != nil {
				p.rules = append(p.rules, [2]string{class[1], declarations})
			} else {
				p.refuse("a style for " + strings.TrimSpace(selector))
			}
		}
	}
	for i := range e.Children {
		p.readRules(&e.Children[i])
	}
}

// properties returns an element's attributes, replaced by its classes and then by its own style.
func (p *painter) properties(e *element) map[string]string {
	own, style := map[string]string{}, ""
	for _, a := range e.Attributes {
		if a.Name.Space == "" {
			own[a.Name.Local] = strings.TrimSpace(a.Value)
		}
	}
	for _, rule := range p.rules {
		if strings.Contains(" "+own["class"]+" ", " "+rule[0]+" ") {
			style += rule[1] + ";"
		}
	}
	for declaration := range strings.SplitSeq(style+own["style"], ";") {
		name, value, _ := strings.Cut(declaration, ":")
		own[strings.TrimSpace(name)] = strings.TrimSpace(value)
	}
	return own
}

// neutral has the only value of each property that changes nothing. Other values are refused.
var neutral = map[string]string{
	"opacity": "1", "fill-opacity": "1", "stroke-opacity": "1", "clip-path": "none", "mask": "none", "filter": "none",
	"stroke-dasharray": "none", "visibility": "visible", "mix-blend-mode": "normal", "paint-order": "normal",
	"marker": "none", "marker-start": "none", "marker-mid": "none", "marker-end": "none", "vector-effect": "none",
	"transform-origin": "0 0",
}

// paint draws an element with its children. inherited has the properties of its parent.
func (p *painter) paint(e *element, inherited map[string]string) {
	name, own := e.XMLName.Local, p.properties(e)
	isForeign := e.XMLName.Space != "" && !strings.Contains(e.XMLName.Space, "2000/svg") &&
		!strings.HasPrefix(e.XMLName.Space, "&")
	if isForeign || own["display"] == "none" || strings.Contains(" defs desc metadata style title ", " "+name+" ") {
		return
	}
	style := maps.Clone(inherited)
	for property, value := range own {
		if want, is := neutral[property]; is && value != want {
			p.refuse(property + ": " + value)
		}
		if strings.HasPrefix(property, "fill") || strings.HasPrefix(property, "stroke") || property == "color" {
			style[property] = value
		}
	}
	p.write("q")
	defer p.write("Q")
	p.transform(own["transform"])
	if name == "g" {
		for i := range e.Children {
			p.paint(&e.Children[i], style)
		}
		return
	}
	isFilled, width := p.setColour("rg", style, "fill"), p.length(style, "stroke-width")
	isStroked := p.setColour("RG", style, "stroke") && width > 0
	fmt.Fprintf(p, "%f w %f M %d J %d j\n", width, max(1, p.length(style, "stroke-miterlimit")),
		map[string]int{"round": 1, "square": 2}[style["stroke-linecap"]],
		map[string]int{"round": 1, "bevel": 2}[style["stroke-linejoin"]])
	p.trace(p.outline(name, own))
	operator := map[[2]bool]string{{true, true}: "B", {true, false}: "f", {false, true}: "S"}[[2]bool{isFilled, isStroked}]
	if isFilled && style["fill-rule"] == "evenodd" {
		operator += "*"
	}
	p.write(cmp.Or(operator, "n"))
}

// setColour sets the colour that a property names, and reports whether it names one.
func (p *painter) setColour(operator string, style map[string]string, property string) bool {
	text := strings.ToLower(style[property])
	if text == "currentcolor" {
		text = strings.ToLower(cmp.Or(style["color"], "black"))
	}
	if len(text) == len("#fff") && text[0] == '#' {
		text = string([]byte{'#', text[1], text[1], text[2], text[2], text[3], text[3]})
	}
	c, isKnown := colornames.Map[text]
	if rgb, err := strconv.ParseUint(strings.TrimPrefix(text, "#"), 16, 24); err == nil && len(text) == len("#ffffff") {
		c, isKnown = color.RGBA{R: uint8(rgb >> 16), G: uint8(rgb >> 8), B: uint8(rgb)}, true
	} else if !isKnown {
		_, err = fmt.Sscanf(strings.ReplaceAll(text, " ", ""), "rgb(%d,%d,%d)", &c.R, &c.G, &c.B)
		isKnown = err == nil
	}
	if isKnown {
		p.write(operator, float64(c.R)/0xff, float64(c.G)/0xff, float64(c.B)/0xff)
	} else if text != "none" && text != "transparent" {
		p.refuse(property + ": " + text)
	}
	return isKnown
}

// length returns a property in the drawing's own units; 0 = it is not set.
func (p *painter) length(properties map[string]string, name string) float64 {
	n, err := strconv.ParseFloat(strings.TrimSuffix(cmp.Or(properties[name], "0"), "px"), 64)
	if err != nil {
		p.refuse(name + ": " + properties[name])
	}
	return n
}

// transform applies a list such as "translate(4 2) rotate(45)".
func (p *painter) transform(list string) {
	for step := range strings.SplitSeq(list, ")") {
		name, values, _ := strings.Cut(strings.Trim(step, ", \t\r\n"), "(")
		n := numbers(values)
		name = strings.TrimSpace(name)
		switch {
		case name == "" || name == "none":
		case strings.Trim(number.ReplaceAllString(values, ""), ", \t\r\n") != "" || len(n) == 0: // it has units
			p.refuse("transform: " + list)
		case name == "matrix" && len(n) == 6:
			p.write("cm", n...)
		case name == "translate":
			p.write("cm", 1, 0, 0, 1, n[0], append(n, 0)[1])
		case name == "scale":
			p.write("cm", n[0], 0, 0, n[len(n)-1], 0, 0)
		case name == "rotate":
			n = append(n, 0, 0)
			sin, cos := math.Sincos(n[0] * math.Pi / 180)
			p.write("cm", cos, sin, -sin, cos, n[1]-cos*n[1]+sin*n[2], n[2]-sin*n[1]-cos*n[2])
		default:
			p.refuse("transform: " + list)
		}
	}
}
