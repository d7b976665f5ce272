package shows

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"maps"
	"math/bits"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/icc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/costtest"
)

// pack returns values as ICC, PNG and JPEG write them. An int has four bytes, and a float64 is a fixed-point number.
func pack(values ...any) (data []byte) {
	for _, value := range values {
		switch v := value.(type) {
		case string:
			value = []byte(v)
		case int:
			value = int32(v)
		case float64:
			value = int32(v * (1 << 16))
		}
		data, _ = binary.Append(data, binary.BigEndian, value)
	}
	return data
}

// profileOf returns an ICC profile. kind names its class, its space, and the space that it converts to.
func profileOf(kind string, tags map[string][]byte) []byte {
	table, data := pack(len(tags)), []byte{}
	start := 132 + 12*len(tags)
	for _, name := range slices.Sorted(maps.Keys(tags)) {
		table = pack(table, name, start+len(data), len(tags[name]))
		data = pack(data, tags[name], make([]byte, -len(tags[name])&3))
	}
	return pack(start+len(data), 0, 0x02400000, kind, make([]byte, 12), "acsp", make([]byte, 28), 0.9642, 1.0, 0.8249,
		make([]byte, 48), table, data)
}

func rgbProfile(curve []byte, c ...float64) []byte {
	return profileOf("mntrRGB XYZ ", map[string][]byte{
		"rTRC": curve, "gTRC": curve, "bTRC": curve, "rXYZ": pack("XYZ ", 0, c[0], c[1], c[2]),
		"gXYZ": pack("XYZ ", 0, c[3], c[4], c[5]), "bXYZ": pack("XYZ ", 0, c[6], c[7], c[8]),
	})
}

// pressProfile returns the profile of a made-up press, whose inks add up in L*a*b*, with a table of a kind.
func pressProfile(kind string) []byte {
	var grid, grid16, ramp []byte
	for corner := range 16 {
		c, m, y, k := corner>>3&1, corner>>2&1, corner>>1&1, corner&1
		grid = append(grid, byte(255-70*c-70*m-15*y-75*k), byte(128-40*c+60*m-10*y), byte(128-50*c-10*m+70*y))
	}
	for _, v := range grid {
		grid16 = append(grid16, v, 0)
	}
	for v := range 256 {
		ramp = append(ramp, byte(v))
	}
	header, same := pack(kind, 0, []byte{4, 3, 2, 0}), pack(1.0, 0, 0, 0, 1.0, 0, 0, 0, 1.0)
	line := pack("curv", 0, 0)
	return profileOf("prtrCMYKLab ", map[string][]byte{"A2B0": map[string][]byte{
		"mft1": pack(header, same, bytes.Repeat(ramp, 4), grid, bytes.Repeat(ramp, 3)),
		"mft2": pack(header, same, 0x20002, bytes.Repeat(pack(0xffff), 4), grid16, bytes.Repeat(pack(0xffff), 3)),
		"mAB ": pack(header, 32, 68, 32, 116, 184, line, line, line, same, 0, 0, 0, 0x02020202, 0, 0, 0, 1<<24, grid,
			line, line, line, line),
	}[kind]})
}

var (
	displayP3 = rgbProfile(pack("para", 0, 3<<16, 2.4, 1/1.055, 0.055/1.055, 1/12.92, 0.04045),
		0.5151, 0.2412, -0.0011, 0.2920, 0.6922, 0.0419, 0.1571, 0.0666, 0.7841)
	adobeRGB = rgbProfile(pack("curv", 0, 1, uint16(563)),
		0.6097, 0.3111, 0.0195, 0.2053, 0.6257, 0.0609, 0.1492, 0.0632, 0.7446)
	linearGrey = profileOf("mntrGRAYXYZ ", map[string][]byte{"kTRC": pack("curv", 0, 2, 0xffff)})
	greyInLab  = profileOf("mntrGRAYLab ", map[string][]byte{"kTRC": pack("curv", 0, 0)})
	profiles   = [][]byte{
		displayP3, adobeRGB, linearGrey, greyInLab, pressProfile("mft1"), pressProfile("mft2"), pressProfile("mAB "),
	}
)

func filled(c color.Color) image.Image {
	picture := image.NewNRGBA(image.Rect(0, 0, block, block))
	for i := range block * block {
		picture.Set(i%block, i/block, c)
	}
	return picture
}

func segment(marker byte, data ...any) []byte {
	return pack([]byte{0xff, marker}, uint16(2+len(pack(data...))), pack(data...))
}

// withProfile puts a profile into a JPEG file: in two parts, the second part first.
func withProfile(file, profile []byte) []byte {
	const mark, app2 = "ICC_PROFILE\x00", 0xe2
	half := len(profile) / 2
	return pack(file[:2], segment(app2, mark+"\x02\x02", profile[half:]), segment(app2, mark+"\x01\x02", profile[:half]),
		file[2:])
}

func jpegOf(picture image.Image, segments ...any) []byte {
	var file bytes.Buffer
	_ = jpeg.Encode(&file, picture, &jpeg.Options{Quality: 100}) // a buffer takes everything
	return pack(file.Next(2), pack(segments...), file.Bytes())
}

// inkedJPEG returns one block of CMYK, as Photoshop writes it. The codes of its four means have four bits.
func inkedJPEG(inks ...int) []byte {
	scan, used := uint64(0), 0
	for _, ink := range inks {
		mean := 127 - ink
		size := bits.Len(uint(max(mean, -mean)))
		if mean < 0 {
			mean += 1<<size - 1
		}
		scan, used = ((scan<<4|uint64(size))<<size|uint64(mean))<<1, used+5+size // the last bit ends the block
	}
	return pack("\xff\xd8", segment(0xee, "Adobe\x00\x64", 0, "\x00"), segment(0xdb, "\x00", bytes.Repeat([]byte{8}, 64)),
		segment(0xc0, "\x08\x00\x08\x00\x08\x04C\x11\x00M\x11\x00Y\x11\x00K\x11\x00"),
		segment(0xc4, "\x00", 9, 0, 0, 0, []byte{0, 1, 2, 3, 4, 5, 6, 7, 8}, "\x10", 1<<24, 0, 0, 0, "\x00"),
		segment(0xda, "\x04C\x00M\x00Y\x00K\x00\x00\x3f\x00"),
		bytes.ReplaceAll(pack(scan<<(64-used)), []byte{0xff}, []byte{0xff, 0}), "\xff\xd9")
}

func pngChunk(data ...any) []byte {
	return pack(len(pack(data...))-4, pack(data...), crc32.ChecksumIEEE(pack(data...)))
}

func pngOf(picture image.Image, chunks ...any) []byte {
	const afterHeader = 33
	var file bytes.Buffer
	_ = png.Encode(&file, picture) // a buffer takes everything
	return pack(file.Next(afterHeader), pack(chunks...), file.Bytes())
}

func pngProfile(profile []byte) []byte {
	var packed bytes.Buffer
	packer := zlib.NewWriter(&packed)
	_, _ = packer.Write(profile)
	_ = packer.Close()
	return pngChunk("iCCPname\x00\x00", packed.Bytes())
}

func riffChunk(name string, data []byte) []byte {
	return pack(binary.LittleEndian.AppendUint32([]byte(name), uint32(len(data))), data, make([]byte, len(data)%2))
}

// losslessWebP returns a WebP file in which each pixel takes its 32 bits (RFC 9649, section 3).
func losslessWebP(picture image.Image, before, after []byte) []byte {
	data, used := []byte{0x2f}, 0
	put := func(value, bits int) {
		for i := range bits {
			if used%8 == 0 {
				data = append(data, 0)
			}
			data[len(data)-1] |= byte(value>>i&1) << (used % 8)
			used++
		}
	}
	size := picture.Bounds().Size()
	put(size.X-1|(size.Y-1)<<14, 28)
	put(0, 7)
	for range 4 { // a code in which the first 256 symbols have eight bits
		put(8<<1, 5)
		put(0, 30)
		put(1<<3, 6)
		put(1|3<<1|254<<4, 12)
	}
	put(1, 4) // distances have one symbol
	for i := range size.X * size.Y {
		c := color.NRGBAModel.Convert(picture.At(i%size.X, i/size.X)).(color.NRGBA)
		for _, v := range []uint8{c.G, c.R, c.B, c.A} {
			for bit := 7; bit >= 0; bit-- {
				put(int(v>>bit), 1)
			}
		}
	}
	header := riffChunk("VP8X", []byte{0x28, 0, 0, 0, byte(size.X - 1), 0, 0, byte(size.Y - 1), 0, 0})
	return riffChunk("RIFF", pack("WEBP", header, before, riffChunk("VP8L", data), after))
}

// shows fails a test unless a file is taken, and its first pixel has about a colour.
func shows(t *testing.T, name string, file []byte, want [3]uint8) {
	t.Helper()
	picture, err := decodePicture(file, Large)
	if err != nil {
		t.Errorf("%s: %v", name, err)
		return
	}
	for i, v := range want {
		if off := int(picture.Pix[i]) - int(v); off < -3 || off > 3 {
			t.Errorf("%s is shown as %v, want %v", name, picture.Pix[:3], want)
			return
		}
	}
}

// The expected colours are those of Little CMS 2.14 (transicc -t0 -b).
func TestProfilesAreConvertedInEveryFormat(t *testing.T) {
	for name, c := range map[string]struct {
		profile     []byte
		pixel, want [3]uint8
	}{
		"Display P3":      {displayP3, [3]uint8{184, 50, 49}, [3]uint8{200, 30, 40}},
		"Adobe RGB":       {adobeRGB, [3]uint8{100, 150, 60}, [3]uint8{66, 151, 48}},
		"linear grey":     {linearGrey, [3]uint8{55, 55, 55}, [3]uint8{128, 128, 128}},
		"grey in L*a*b*":  {greyInLab, [3]uint8{128, 128, 128}, [3]uint8{119, 119, 119}},
		"grey for colour": {linearGrey, [3]uint8{184, 50, 49}, [3]uint8{184, 50, 49}},
		"CMYK for RGB":    {pressProfile("mft2"), [3]uint8{184, 50, 49}, [3]uint8{184, 50, 49}},
		"half a profile":  {displayP3[:200], [3]uint8{184, 50, 49}, [3]uint8{184, 50, 49}},
		"a black profile": {rgbProfile(pack("curv", 0, 0), make([]float64, 9)...), [3]uint8{9, 99, 9}, [3]uint8{9, 99, 9}},
	} {
		picture := filled(color.NRGBA{c.pixel[0], c.pixel[1], c.pixel[2], 255})
		shows(t, name+" in JPEG", withProfile(jpegOf(picture), c.profile), c.want)
		shows(t, name+" in PNG", pngOf(picture, pngProfile(c.profile)), c.want)
		shows(t, name+" in WebP", losslessWebP(picture, riffChunk("ICCP", c.profile), nil), c.want)
	}
	for _, kind := range []string{"mft1", "mft2", "mAB "} {
		shows(t, "CMYK with "+kind, withProfile(inkedJPEG(200, 40, 180, 30), pressProfile(kind)), [3]uint8{101, 175, 143})
	}
	shows(t, "CMYK without a profile", inkedJPEG(200, 40, 180, 0), [3]uint8{55, 215, 75})
	shows(t, "RGB for CMYK", withProfile(inkedJPEG(200, 40, 180, 0), adobeRGB), [3]uint8{55, 215, 75})
	shows(t, "half clear", pngOf(filled(color.NRGBA{184, 50, 49, 128}), pngProfile(displayP3)), [3]uint8{227, 142, 147})
}

func TestSpacesThatAreOnlyNamedAreConverted(t *testing.T) {
	red, green, grey := filled(color.NRGBA{184, 50, 49, 255}), filled(color.NRGBA{100, 150, 60, 255}), filled(color.Gray{55})
	primaries := pngChunk("cHRM", 31270, 32900, 64000, 33000, 21000, 71000, 15000, 6000)
	camera := segment(0xe1, exifMark+"MM\x00*", 8, "\x00\x01\x87\x69\x00\x04", 1, 22,
		"\x00\x02\xa0\x01\x00\x03", 1, "\xff\xff\x00\x00\xa0\x05\x00\x04", 1, 48, "\x00\x01\x00\x01\x00\x02", 4, "R03\x00")
	shows(t, "cICP", pngOf(red, pngChunk("cICP", []byte{12, 13, 0, 1})), [3]uint8{200, 30, 40})
	shows(t, "cHRM", pngOf(green, primaries, pngChunk("gAMA", 45455)), [3]uint8{66, 151, 48})
	shows(t, "sRGB before cHRM", pngOf(green, primaries, pngChunk("sRGB\x00")), [3]uint8{100, 150, 60})
	shows(t, "gAMA", pngOf(grey, pngChunk("gAMA", 100_000)), [3]uint8{128, 128, 128})
	shows(t, "nonsense", pngOf(grey, pngChunk("cHRM", make([]byte, 32)), pngChunk("gAMA", 0)), [3]uint8{55, 55, 55})
	shows(t, "a camera's Adobe RGB", jpegOf(green, camera), [3]uint8{66, 151, 48})
}

func TestALossyWebPIsNotPale(t *testing.T) {
	// cwebp has made this file of one block of 200, 30, 40.
	file, err := hex.DecodeString("524946463c000000574542505650382030000000d001009d012a0800080000c01225a00274ba01f8" +
		"0003b000fef936cfff3b06c4bb5e39fffb8f2fdc797ee3cbff714000")
	must(t, err)
	shows(t, "red", file, [3]uint8{200, 30, 40})
}

func TestNoProfileCostsMuch(t *testing.T) {
	for _, whole := range profiles {
		for at := 128; at < min(len(whole), 300); at++ {
			before, after := whole[:at], whole[at+1:]
			costtest.AtMost(t, 2, "a damaged profile", func() {
				convertWith(before)
				convertWith(pack(before, "\xff", after))
				convertWith(pack(before, "\x00", after))
			})
		}
	}
	bomb := pngOf(filled(color.White), pngProfile(make([]byte, 4*icc.MaxProfileBytes)))
	costtest.AtMost(t, 48, "a packed profile", func() { shows(t, "a packed profile", bomb, [3]uint8{255, 255, 255}) })
}

func convertWith(profile []byte) {
	if space := icc.ReadProfile(profile); space != nil {
		space.SRGB([4]uint8{0, 255, 77, 200})
	}
}

func FuzzProfiles(f *testing.F) {
	for _, profile := range profiles {
		f.Add(profile)
	}
	f.Fuzz(func(_ *testing.T, profile []byte) { convertWith(profile) })
}
