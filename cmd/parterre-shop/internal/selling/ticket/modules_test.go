package ticket

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"slices"
	"strings"
	"testing"

	qr "github.com/piglig/go-qr"
)

func encoded(t *testing.T, text string) *qr.QrCode {
	t.Helper()
	q, err := qr.EncodeText(text, qr.Medium)
	if err != nil {
		t.Fatal(err)
	}
	return q
}

func TestACodeLooksTheSameEachTime(t *testing.T) {
	segments, _ := qr.MakeSegments(name)
	for mask := range 8 {
		q, err := qr.EncodeSegments(segments, qr.Medium, qr.MinVersion, qr.MaxVersion, mask, true)
		if err != nil || maskOf(q) != mask {
			t.Errorf("the mask %d is not found: %v", mask, err)
		}
	}
	for _, text := range append(newCodes(4), "https://shop.test/gate#a") {
		for try := range 2 {
			if dark, _, err := modules(text); err != nil || !slices.Equal(dark, bars(encoded(t, text))) {
				t.Errorf("%q differs at try %d: %v", text, try, err)
			}
		}
	}
}

func TestPicturesHaveTheModulesOfTheirCode(t *testing.T) {
	code := newCodes(1)[0]
	q := encoded(t, code)
	file, err := PNG(code)
	if err != nil {
		t.Fatal(err)
	}
	side := (q.Size() + 2*quiet) * 8
	picture, err := png.Decode(bytes.NewReader(file))
	if err != nil || picture.Bounds() != image.Rect(0, 0, side, side) {
		t.Fatalf("the PNG is damaged, or its side is not %d: %v", side, err)
	}
	for i := range side * side {
		x, y := i%side, i/side
		if light, _, _, _ := picture.At(x, y).RGBA(); (light == 0) != q.Module(x/8-quiet, y/8-quiet) {
			t.Fatalf("the pixel %d, %d is wrong", x, y)
		}
	}
	var path strings.Builder
	for _, bar := range bars(q) {
		fmt.Fprintf(&path, "M%d %dh%dv1h-%[3]dz", bar.Min.X+quiet, bar.Min.Y+quiet, bar.Dx())
	}
	if svg, err := SVG(code, ""); err != nil || !strings.Contains(string(svg), `"`+path.String()+`"`) {
		t.Errorf("%s, %v", svg, err)
	}
}
