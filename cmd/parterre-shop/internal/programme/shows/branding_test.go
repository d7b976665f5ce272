package shows

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"strings"
	"testing"
)

func TestALogoIsEncodedAnewWithinItsLimits(t *testing.T) {
	transparent := func(width, height int) []byte {
		var file bytes.Buffer
		picture := image.NewPaletted(image.Rect(0, 0, width, height), color.Palette{color.Transparent})
		if err := png.Encode(&file, picture); err != nil {
			t.Fatal(err)
		}
		return file.Bytes()
	}
	logo, err := ReadLogo(append(transparent(4000, 1000), "<script>"...))
	if err != nil || bytes.Contains(logo, []byte("<script>")) {
		t.Fatalf("%q: %v", logo, err)
	}
	picture, err := png.Decode(bytes.NewReader(logo))
	if err != nil {
		t.Fatal(err)
	}
	if _, _, _, alpha := picture.At(9, 9).RGBA(); alpha != 0 || picture.Bounds().Size() != image.Pt(500, 125) {
		t.Errorf("it has the size %v and the alpha %d", picture.Bounds(), alpha)
	}
	photo, _ := ReadPicture(logo)
	if logo, err = ReadLogo(append(photo, "<script>"...)); err != nil || !bytes.HasSuffix(logo, []byte("\xff\xd9")) {
		t.Errorf("a JPEG file becomes %.20q: %v", logo, err)
	}
	for why, file := range map[string][]byte{
		"4 million pixels": transparent(4001, 1000),
		"2 MB":             append(transparent(1, 1), make([]byte, MaxLogoBytes)...),
		"empty":            {},
	} {
		if _, err := ReadLogo(file); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("got %v, want %q", err, why)
		}
	}
}
