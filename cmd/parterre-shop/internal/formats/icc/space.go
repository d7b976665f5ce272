package icc

import "math"

// vector is a colour on its way. Only CMYK uses the fourth number.
type vector = [4]float64

// Space says what the numbers of a pixel mean.
type Space struct {
	Channels int                   // 1 = grey, 3 = RGB, 4 = CMYK
	steps    []func(vector) vector // from channels of 0 to 1, to XYZ under D50
	black    float64               // the Y of its darkest colour
}

var (
	d50      = vector{0.9642, 1, 0.8249}
	toLinear = matrix{{3.1339, -1.6169, -0.4906}, {-0.9788, 1.9161, 0.0335}, {0.0719, -0.2290, 1.4052}} // XYZ to sRGB
	bradford = matrix{{0.8951, 0.2664, -0.1614}, {-0.7502, 1.7135, 0.0367}, {0.0389, -0.0685, 1.0296}}
	encoding = tabulate(func(x float64) float64 {
		if x <= 0.0031308 {
			return 12.92 * x
		}
		return 1.055*math.Pow(x, 1/2.4) - 0.055
	})
)

// SRGB converts a pixel. For CMYK, 255 is full ink.
func (s *Space) SRGB(pixel [4]uint8) (rgb [3]uint8) {
	var v vector
	for i := range s.Channels {
		v[i] = float64(pixel[i]) / 255
	}
	v = toLinear.apply(s.xyz(v))
	for i := range rgb {
		rgb[i] = uint8(255*encoding.at((v[i]-s.black)/(1-s.black)) + 0.5)
	}
	return rgb
}

func (s *Space) xyz(v vector) vector {
	for _, step := range s.steps {
		v = step(v)
	}
	return v
}

// newSpace returns nil unless white is light and black is dark: other steps come from a damaged file.
func newSpace(channels int, steps ...func(vector) vector) *Space {
	s := &Space{Channels: channels, steps: steps}
	black, white := s.xyz(vector{})[1], s.xyz(vector{1, 1, 1, 1})[1]
	if channels == 4 {
		black, white = white, black
	}
	s.black = max(black, 0)
	if black < 0.2 && white > 0.5 && white < 1.5 {
		return s
	}
	return nil
}

// Primaries are x and y of white, red, green and blue, in the order of PNG's chunk cHRM.
type Primaries [8]float64

// The primaries of well-known spaces.
var (
	Rec709    = Primaries{0.3127, 0.3290, 0.64, 0.33, 0.30, 0.60, 0.15, 0.06} // sRGB has them, too
	Rec2020   = Primaries{0.3127, 0.3290, 0.708, 0.292, 0.170, 0.797, 0.131, 0.046}
	DisplayP3 = Primaries{0.3127, 0.3290, 0.68, 0.32, 0.265, 0.69, 0.15, 0.06}
	AdobeRGB  = Primaries{0.3127, 0.3290, 0.64, 0.33, 0.21, 0.71, 0.15, 0.06}
)

// Space returns the RGB space with these primaries and a gamma; 0 = the curve of sRGB. It returns nil for nonsense.
func (p Primaries) Space(gamma float64) *Space {
	c := power(2.4, 1/1.055, 0.055/1.055, 1/12.92, 0.04045, 0, 0)
	if gamma != 0 {
		c = power(gamma, 1, 0, 0, 0, 0, 0)
	}
	white := vector{p[0] / p[1], 1, (1 - p[0] - p[1]) / p[1]}
	toXYZ := matrix{{p[2], p[4], p[6]}, {p[3], p[5], p[7]}, {1 - p[2] - p[3], 1 - p[4] - p[5], 1 - p[6] - p[7]}}
	fromXYZ, fromCones := toXYZ.inverse(), bradford.inverse()
	shares, from, to := fromXYZ.apply(white), bradford.apply(white), bradford.apply(d50)
	return newSpace(3, curves{c, c, c}.apply, func(v vector) vector {
		v = bradford.apply(toXYZ.apply(vector{v[0] * shares[0], v[1] * shares[1], v[2] * shares[2]}))
		return fromCones.apply(vector{v[0] * to[0] / from[0], v[1] * to[1] / from[1], v[2] * to[2] / from[2]})
	})
}

// matrix has three rows, each with three factors and an offset.
type matrix [3]vector

func (m *matrix) apply(v vector) (out vector) {
	for i := range m {
		out[i] = m[i][0]*v[0] + m[i][1]*v[1] + m[i][2]*v[2] + m[i][3]
	}
	return out
}

// inverse inverts a matrix without offsets.
func (m *matrix) inverse() (out matrix) {
	cofactor := func(i, j int) float64 {
		return m[(i+1)%3][(j+1)%3]*m[(i+2)%3][(j+2)%3] - m[(i+1)%3][(j+2)%3]*m[(i+2)%3][(j+1)%3]
	}
	determinant := m[0][0]*cofactor(0, 0) + m[0][1]*cofactor(0, 1) + m[0][2]*cofactor(0, 2)
	for i := range 9 {
		out[i/3][i%3] = cofactor(i%3, i/3) / determinant
	}
	return out
}

// curve holds the values of a function from 0 to 1 at equal distances. Each value of 8 bits falls on one of them.
type curve [16*255 + 1]float64

func tabulate(f func(float64) float64) *curve {
	c := &curve{}
	for i := range c {
		c[i] = unit(f(float64(i) / float64(len(c)-1)))
	}
	return c
}

// power returns ICC's most general parametric curve.
func power(g, a, b, c, d, e, f float64) *curve {
	return tabulate(func(x float64) float64 {
		if x < d {
			return c*x + f
		}
		return math.Pow(max(a*x+b, 0), g) + e
	})
}

func (c *curve) at(x float64) float64 {
	i, part := cell(x, len(c))
	return c[i] + part*(c[i+1]-c[i])
}

// curves has a curve for each channel.
type curves []*curve

func (all curves) apply(v vector) vector {
	for i, c := range all {
		v[i] = c.at(v[i])
	}
	return v
}

// cell returns the last of at least two points before x, and how far x is on the way to the next point.
func cell(x float64, points int) (i int, part float64) {
	x = unit(x) * float64(points-1)
	i = min(int(x), points-2)
	return i, x - float64(i)
}

// unit limits a number to the range from 0 to 1. NaN becomes 0.
func unit(x float64) float64 {
	switch {
	case x > 1:
		return 1
	case x > 0:
		return x
	}
	return 0
}

// fromLab returns the step to XYZ from a profile's L*a*b*, whose numbers go from 0 to full.
func fromLab(full float64) func(vector) vector {
	return func(v vector) (xyz vector) {
		y := (100*v[0]/full + 16) / 116
		for i, t := range [3]float64{y + (255*v[1]/full-128)/500, y, y - (255*v[2]/full-128)/200} {
			xyz[i] = d50[i] * t * t * t
			if t < 6.0/29 {
				xyz[i] = d50[i] * (t - 4.0/29) * 108 / 841
			}
		}
		return xyz
	}
}
