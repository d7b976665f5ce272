package shows

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/png"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// An event inherits missing settings from its group, and then from all events.
func TestTheNearestSettingHolds(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	for _, said := range []struct {
		scope string
		Layout
		Rates
	}{
		{All, Layout{Colour: "#111111", Terms: "all", Sponsor: "all"}, Rates{"": 810, "F": 260}},
		{"tour", Layout{Colour: "#222222", Terms: "tour"}, Rates{"": 370}},
		{"tour:zurich", Layout{Colour: "#333333"}, Rates{"T": 0, "F": 1}},
		{"tour:zurich", Layout{Colour: "#333333"}, Rates{"T": 0}},
		{"tour:basel", Layout{Colour: "#444444"}, Rates{"": 1}},
	} {
		if err := (Tables{s}).SaveLayout(&said.Layout, said.scope, said.Rates); err != nil {
			t.Fatal(err)
		}
	}

	l, err := Tables{s}.LayoutOf(t.Context(), "tour:zurich")
	must(t, err)
	if diff := cmp.Diff(&Layout{Colour: "#333333", Terms: "tour", Sponsor: "all"}, l); diff != "" {
		t.Error(diff)
	}

	rates, err := RatesOf(t.Context(), s, "tour:zurich")
	must(t, err)
	if diff := cmp.Diff(Rates{"": 370, "F": 260, "T": 0}, rates); diff != "" {
		t.Error(diff)
	}
	if rates.Of("1") != 370 || rates.Of("T") != 0 {
		t.Error(rates)
	}

	if err := (&Layout{Colour: "red"}).Check(); err == nil {
		t.Error("a colour that is none is taken")
	}
}

func TestRatesOfVAT(t *testing.T) {
	for text, want := range map[string]int{
		"8.1": 810, " 2,6 ": 260, "0": 0, "": -1, "-1": -1, "100": -1, "NaN": -1, "Inf": -1, "1e300": -1,
		"8.1%": 810, "19\u00a0%": 1900, "%18": 1800, "0.081": -1, "8.1 ‰": -1,
	} {
		got, err := ParseRate(text)
		if (err != nil) != (want < 0) || err == nil && got != want {
			t.Errorf("%q is %d, %v", text, got, err)
		}
	}
	if FormatRate(810) != "8.1" || VATIn(10810, 810) != 810 || VATIn(5, 810) != 0 || VATIn(7, 810) != 1 {
		t.Error(FormatRate(810), VATIn(10810, 810), VATIn(5, 810), VATIn(7, 810))
	}
}

func TestPicturesAreMadeSmall(t *testing.T) {
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewNRGBA(image.Rect(0, 0, 2400, 3))); err != nil {
		t.Fatal(err)
	}
	picture, err := ReadPicture(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	read, kind, err := image.Decode(bytes.NewReader(picture))
	if err != nil || kind != "jpeg" || read.Bounds().Size() != image.Pt(1200, 1) {
		t.Error(kind, read.Bounds(), err)
	}
	if red, _, _, _ := read.At(0, 0).RGBA(); red < 0xf000 {
		t.Error("what was clear is not white")
	}
	for _, wrong := range [][]byte{nil, []byte("GIF89a"), file.Bytes()[:40]} {
		if _, err := ReadPicture(wrong); err == nil {
			t.Errorf("%q is taken for a picture", wrong)
		}
	}
	const header, sum = 12, 29 // of a PNG file; the size stands after the header's name
	huge := bytes.Clone(file.Bytes())
	binary.BigEndian.PutUint32(huge[header+4:], 10_000)
	binary.BigEndian.PutUint32(huge[header+8:], 10_000)
	binary.BigEndian.PutUint32(huge[sum:], crc32.ChecksumIEEE(huge[header:sum]))
	if _, err := ReadPicture(huge); err == nil || !strings.Contains(err.Error(), "pixels") {
		t.Errorf("a huge picture is unpacked: %v", err)
	}
}
