package icc

// MaxProfileBytes is enough for printers' profiles, which have up to 9 MB.
const MaxProfileBytes = 16 << 20

// ReadProfile returns the space of an ICC profile; nil = the profile is malformed, or of another kind.
func ReadProfile(file []byte) *Space {
	const header, maxTags, tagBytes = 128, 1000, 12
	if len(file) < header || string(file[36:40]) != "acsp" {
		return nil
	}
	channels, isLab := map[string]int{"GRAY": 1, "RGB ": 3, "CMYK": 4}[string(file[16:20])], string(file[20:24]) == "Lab "
	r := &reader{file, new(bool)}
	tags := map[string]int64{}
	for i := range min(r.from(header).number(4), maxTags) {
		entry := r.from(header + 4 + i*tagBytes)
		tags[string(entry.take(4))] = entry.number(4)
	}
	var steps []func(vector) vector
	switch {
	case channels == 0:
	case tags["A2B0"] != 0:
		steps = r.from(tags["A2B0"]).lookUp(channels, isLab)
	case channels == 1 && isLab:
		neutral := &matrix{{1}, {3: 128.0 / 255}, {3: 128.0 / 255}}
		steps = append(steps, r.from(tags["kTRC"]).curves(1).apply, neutral.apply, fromLab(1))
	case channels == 1:
		steps = append(steps, r.from(tags["kTRC"]).curves(1).apply, (&matrix{{d50[0]}, {d50[1]}, {d50[2]}}).apply)
	case channels == 3:
		all, m := curves{}, &matrix{}
		for i, name := range []string{"r", "g", "b"} {
			all = append(all, r.from(tags[name+"TRC"]).curve())
			column := r.from(tags[name+"XYZ"])
			column.need(column.kind() == "XYZ ")
			m[0][i], m[1][i], m[2][i] = column.fixed(), column.fixed(), column.fixed()
		}
		steps = append(steps, all.apply, m.apply)
	}
	if *r.failed || steps == nil {
		return nil
	}
	return newSpace(channels, steps...)
}

// reader reads a part of a profile. Beyond the end it returns zeros, and marks the whole profile as failed.
type reader struct {
	rest   []byte
	failed *bool
}

func (r *reader) need(condition bool) bool {
	*r.failed = *r.failed || !condition
	return !*r.failed
}

func (r *reader) take(n int64) (data []byte) {
	if r.need(n <= int64(len(r.rest))) {
		data, r.rest = r.rest[:n], r.rest[n:]
	}
	return data
}

// from returns another reader, which begins some bytes later.
func (r reader) from(offset int64) *reader {
	r.take(offset)
	return &r
}

func (r *reader) number(bytes int64) (n int64) {
	for _, b := range r.take(bytes) {
		n = n<<8 | int64(b)
	}
	return n
}

func (r *reader) fixed() float64 { return float64(int32(r.number(4))) / (1 << 16) }

// kind reads the type with which each element begins.
func (r *reader) kind() string {
	defer r.take(4) // reserved
	return string(r.take(4))
}

// table holds numbers from 0 to 1, each in one or two bytes.
type table struct {
	data  []byte
	width int64
}

func (t table) at(i int) float64 {
	if t.width == 1 {
		return float64(t.data[i]) / 0xff
	}
	return float64(int(t.data[2*i])<<8|int(t.data[2*i+1])) / 0xffff
}

// sampled reads curves that are tables.
func (r *reader) sampled(count int, points, width int64) (all curves) {
	for range count {
		t := table{r.take(points * width), width}
		if !r.need(points >= 2) {
			return make(curves, count)
		}
		all = append(all, tabulate(func(x float64) float64 {
			i, part := cell(x, int(points))
			return (1-part)*t.at(i) + part*t.at(i+1)
		}))
	}
	return all
}

// curve reads a curveType or a parametricCurveType.
func (r *reader) curve() *curve {
	kind, n := r.kind(), r.number(4)
	switch {
	case kind == "para":
		return r.parametric(n >> 16)
	case !r.need(kind == "curv") || n == 0:
		return power(1, 1, 0, 0, 0, 0, 0)
	case n == 1:
		return power(float64(r.number(2))/256, 1, 0, 0, 0, 0, 0)
	}
	return r.sampled(1, n, 2)[0]
}

func (r *reader) parametric(function int64) *curve {
	counts := []int{1, 3, 4, 5, 7}
	if !r.need(function < int64(len(counts))) {
		return nil
	}
	p := [7]float64{1: 1}
	for i := range counts[function] {
		p[i] = r.fixed()
	}
	if function == 2 { // its fourth number is an offset
		p[3], p[5] = 0, p[3]
	}
	return power(p[0], p[1], p[2], p[3], p[4], p[5], p[6])
}

// curves reads curves that each begin at a multiple of four bytes.
func (r *reader) curves(count int) (all curves) {
	for start := len(r.rest); len(all) < count; all = append(all, r.curve()) {
		r.take(int64(start-len(r.rest)) % 4) // lengths are even
	}
	return all
}

// grid reads a table with three results at each point, and returns the step that interpolates in it.
func (r *reader) grid(points []byte, width int64) func(vector) vector {
	var strides [4]int
	size := int64(3)
	for i := len(points) - 1; i >= 0; i-- {
		r.need(points[i] >= 2)
		strides[i], size = int(size), size*int64(points[i])
	}
	r.need(width == 1 || width == 2)
	t := table{r.take(size * width), width}
	return func(v vector) (out vector) {
		places, weights := [16]int{}, [16]float64{1} // of the cell's corners
		for i, n := range points {
			first, part := cell(v[i], int(n))
			for c := range 1 << i {
				places[c] += first * strides[i]
				places[c+1<<i], weights[c+1<<i] = places[c]+strides[i], weights[c]*part
				weights[c] *= 1 - part
			}
		}
		for c := range 1 << len(points) {
			for i := range 3 {
				out[i] += weights[c] * t.at(places[c]+i)
			}
		}
		return out
	}
}

// lookUp reads a lut8Type, lut16Type or lutAToBType.
func (r *reader) lookUp(channels int, isLab bool) (steps []func(vector) vector) {
	start := *r
	kind, full := r.kind(), 1.0
	r.need(r.number(1) == int64(channels) && r.number(1) == 3)
	points := byte(r.number(2) >> 8)
	if kind == "mAB " {
		steps = start.stages(channels)
	} else {
		r.take(9 * 4) // a matrix that is only for pictures in XYZ
		before, after, width := int64(256), int64(256), int64(1)
		if kind != "mft1" && r.need(kind == "mft2") {
			before, after, width, full = r.number(2), r.number(2), 2, float64(0xff00)/0xffff
		}
		steps = append(steps, r.sampled(channels, before, width).apply,
			r.grid([]byte{points, points, points, points}[:channels], width), r.sampled(3, after, width).apply)
	}
	if isLab {
		return append(steps, fromLab(full))
	}
	const maxValue = float64(0xffff) / 0x8000
	return append(steps, (&matrix{{0: maxValue}, {1: maxValue}, {2: maxValue}}).apply)
}

// stages reads the optional stages of a lutAToBType, which lists their offsets from the last to the first.
func (r *reader) stages(channels int) (steps []func(vector) vector) {
	offsets := r.from(12)
	b, mixing, m, grid, a := offsets.number(4), offsets.number(4), offsets.number(4), offsets.number(4), offsets.number(4)
	if a != 0 {
		steps = append(steps, r.from(a).curves(channels).apply)
	}
	if r.need(grid != 0 || channels == 3) && grid != 0 {
		points := r.from(grid).take(int64(channels))
		steps = append(steps, r.from(grid+20).grid(points, r.from(grid+16).number(1)))
	}
	if m != 0 {
		steps = append(steps, r.from(m).curves(3).apply)
	}
	if mixing != 0 {
		numbers, mix := r.from(mixing), &matrix{}
		for i := range 9 {
			mix[i/3][i%3] = numbers.fixed()
		}
		mix[0][3], mix[1][3], mix[2][3] = numbers.fixed(), numbers.fixed(), numbers.fixed()
		steps = append(steps, mix.apply)
	}
	return append(steps, r.from(b).curves(3).apply)
}
