package pdf

import (
	"cmp"
	"fmt"
	"math"
	"math/cmplx"
	"regexp"
	"strconv"
	"strings"
)

var number = regexp.MustCompile(`[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?`)

func numbers(text string) (all []float64) {
	for _, found := range number.FindAllString(text, -1) {
		n, _ := strconv.ParseFloat(found, 64) // it has matched
		all = append(all, n)
	}
	return all
}

// outline returns the path of a shape.
func (p *painter) outline(name string, own map[string]string) string {
	n := func(name string) float64 { return p.length(own, name) }
	rounded := func(x, y, width, height, rx, ry float64) string {
		corner := fmt.Sprintf("a%f %f 0 0 1", rx, ry)
		return fmt.Sprintln("M", x+rx, y, "h", width-2*rx, corner, rx, ry, "v", height-2*ry, corner, -rx, ry,
			"h", 2*rx-width, corner, -rx, -ry, "v", 2*ry-height, corner, rx, -ry, "z")
	}
	rx, ry := cmp.Or(n("rx"), n("ry"), n("r")), cmp.Or(n("ry"), n("rx"), n("r"))
	switch name {
	case "path":
		return own["d"]
	case "polyline":
		return "M" + own["points"]
	case "polygon":
		return "M" + own["points"] + "z"
	case "line":
		return fmt.Sprintln("M", n("x1"), n("y1"), n("x2"), n("y2"))
	case "rect":
		return rounded(n("x"), n("y"), n("width"), n("height"), min(rx, n("width")/2), min(ry, n("height")/2))
	case "circle", "ellipse":
		return rounded(n("cx")-rx, n("cy")-ry, 2*rx, 2*ry, rx, ry)
	}
	p.refuse("<" + name + ">")
	return ""
}

// valuesOf says how many values each command of a path takes.
var valuesOf = map[byte]int{'m': 2, 'l': 2, 'h': 1, 'v': 1, 'c': 6, 's': 4, 'q': 4, 't': 2, 'a': 7, 'z': 0}

const separators = ", \t\r\n"

// cutValues cuts the values of a command off a path. It returns fewer if they are missing.
func cutValues(path string, command byte) (values []float64, rest string) {
	for i := range valuesOf[command] {
		path = strings.TrimLeft(path, separators)
		at := number.FindStringIndex(path)
		if at == nil || at[0] != 0 {
			break
		}
		if command == 'a' && (i == 3 || i == 4) { // flags need no separator
			at[1] = 1
		}
		values, path = append(values, numbers(path[:at[1]])...), path[at[1]:]
	}
	return values, path
}

// to writes an operator with points, which are complex numbers here.
func (p *painter) to(operator string, points ...complex128) {
	for _, point := range points {
		fmt.Fprintf(p, "%.4f %.4f ", real(point), imag(point))
	}
	p.write(operator)
}

// trace writes a path, as SVG 1.1 defines it in its section 8.3.
func (p *painter) trace(path string) {
	var at, start, control complex128
	var letter, before byte
	for path = strings.TrimLeft(path, separators); path != ""; path = strings.TrimLeft(path, separators) {
		if path[0] >= 'A' {
			letter, path = path[0], path[1:]
		} else if before == 'm' || before == 'z' {
			letter-- // further points are lines, and nothing repeats z
		}
		const lowerCase = 'a' - 'A'
		command, origin, n := letter|lowerCase, complex128(0), []float64(nil)
		n, path = cutValues(path, command)
		if count, isKnown := valuesOf[command]; !isKnown || len(n) != count || before == 0 && command != 'm' {
			p.refuse("a path that cannot be read")
			return
		}
		if command == letter {
			origin = at
		}
		point := func(i int) complex128 { return origin + complex(n[i], n[i+1]) }
		from, mirrored := at, at
		if command == 's' && (before == 'c' || before == 's') || command == 't' && (before == 'q' || before == 't') {
			mirrored = 2*at - control
		}
		if len(n) >= 2 {
			at = point(len(n) - 2)
		}
		before = command
		switch command {
		case 'm':
			start = at
			p.to("m", at)
		case 'z':
			at = start
			p.to("h")
		case 'h':
			at = complex(real(origin)+n[0], imag(at))
			p.to("l", at)
		case 'v':
			at = complex(real(at), imag(origin)+n[0])
			p.to("l", at)
		case 'l':
			p.to("l", at)
		case 'c', 's':
			control = point(len(n) - 4)
			if command == 'c' {
				mirrored = point(0)
			}
			p.to("c", mirrored, control, at)
		case 'q', 't':
			control = mirrored
			if command == 'q' {
				control = point(0)
			}
			p.to("c", (from+2*control)/3, (at+2*control)/3, at)
		case 'a':
			p.arc(from, at, math.Abs(n[0]), math.Abs(n[1]), n[2], n[3] != 0, n[4] != 0)
		}
	}
}

// arc writes a part of an ellipse as four curves. It finds them on the circle that the ellipse is stretched from.
func (p *painter) arc(from, to complex128, rx, ry, degrees float64, isLarge, isClockwise bool) {
	if rx == 0 || ry == 0 || from == to {
		p.to("l", to)
		return
	}
	turn := cmplx.Rect(1, degrees*math.Pi/180)
	stretch := func(z complex128, x, y float64) complex128 { return complex(real(z)*x, imag(z)*y) }
	half := stretch((to-from)/2/turn, 1/rx, 1/ry)
	radius := max(1, cmplx.Abs(half)) // radii that are too small grow
	centre := half * complex(0, math.Sqrt(max(0, math.Pow(radius/cmplx.Abs(half), 2)-1)))
	if isLarge == isClockwise {
		centre = -centre
	}
	angle := 2 * math.Asin(cmplx.Abs(half)/radius)
	if isLarge {
		angle = 2*math.Pi - angle
	}
	if !isClockwise {
		angle = -angle
	}
	const curves = 4
	back := func(z complex128) complex128 { return (from+to)/2 + stretch(centre+z, rx, ry)*turn }
	spoke, handle := -half-centre, complex(0, 4.0/3*math.Tan(angle/curves/4))
	for range curves {
		next := spoke * cmplx.Rect(1, angle/curves)
		p.to("c", back(spoke*(1+handle)), back(next*(1-handle)), back(next))
		spoke = next
	}
}
