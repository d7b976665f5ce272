package qrcode

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	qr "github.com/piglig/go-qr"
)

// encoded returns a text's code, and the code that go-qr makes by itself.
func encoded(t *testing.T, text string) (*Code, *qr.QrCode) {
	t.Helper()
	code, err := Encode(text)
	if err != nil {
		t.Fatal(err)
	}
	q, err := qr.EncodeText(text, qr.Medium)
	if err != nil {
		t.Fatal(err)
	}
	return code, q
}

func TestTheBestMaskIsTheOneThatTheLibraryFinds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, alphabet := range []string{"0123456789", "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:", "ab#\xff", "\x00"} {
		for length := range 300 {
			text := make([]byte, length)
			for i := range text {
				text[i] = alphabet[random.IntN(len(alphabet))]
			}
			got, q := encoded(t, string(text))
			if want, _ := codeOf(q, nil); got.Size != want.Size || !slices.Equal(got.bars, want.bars) {
				t.Fatalf("%q has other modules", text)
			}
		}
	}
}

func TestATextThatFitsNoCodeIsRefused(t *testing.T) {
	if _, err := Encode(strings.Repeat("a", 3000)); err == nil {
		t.Error("it was encoded")
	}
}

func TestPicturesHaveTheModulesOfTheirCode(t *testing.T) {
	code, q := encoded(t, "https://shop.test/gate#a")
	side := (q.Size() + 2*quiet) * 8
	picture, err := png.Decode(bytes.NewReader(code.PNG()))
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
	for bar := range code.Dark {
		fmt.Fprintf(&path, "M%d %dh%dv1h-%[3]dz", bar.Min.X+quiet, bar.Min.Y+quiet, bar.Dx())
	}
	if svg := code.SVG(""); !strings.Contains(string(svg), `"`+path.String()+`"`) {
		t.Error(svg)
	}
}
