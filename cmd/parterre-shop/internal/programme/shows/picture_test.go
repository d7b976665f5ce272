package shows

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"runtime"
	"slices"
	"strings"
	"testing"
)

const block = 8 // pixels of each side of a letter

// painted returns a picture with a grey block for each letter a to f of its rows, which / parts.
func painted(letters string) image.Image {
	rows := strings.Split(letters, "/")
	picture := image.NewGray(image.Rect(0, 0, block*len(rows[0]), block*len(rows)))
	for y := range picture.Rect.Dy() {
		for x := range picture.Rect.Dx() {
			picture.SetGray(x, y, color.Gray{Y: 20 + 40*(rows[y/block][x/block]-'a')})
		}
	}
	return picture
}

// lettersOf reverses painted.
func lettersOf(picture image.Image) string {
	var rows []string
	for y := block / 2; y < picture.Bounds().Dy(); y += block {
		var row []byte
		for x := block / 2; x < picture.Bounds().Dx(); x += block {
			row = append(row, 'a'+color.GrayModel.Convert(picture.At(x, y)).(color.Gray).Y/40)
		}
		rows = append(rows, string(row))
	}
	return strings.Join(rows, "/")
}

func exifWith(order binary.AppendByteOrder, mark string, orientation uint16) []byte {
	exif := order.AppendUint16(order.AppendUint32(order.AppendUint16([]byte(mark), 42), 8), 2)
	for _, field := range [][2]uint16{{0x0100, 7}, {0x0112, orientation}} {
		exif = order.AppendUint32(order.AppendUint16(order.AppendUint16(exif, field[0]), 3), 1)
		exif = append(order.AppendUint16(exif, field[1]), 0, 0)
	}
	return exif
}

func TestPhotographsStandUprightInAllEightOrientations(t *testing.T) {
	for i, stored := range []string{
		"ab/cd/ef", "ba/dc/fe", "fe/dc/ba", "ef/cd/ab", "ace/bdf", "bdf/ace", "fdb/eca", "eca/fdb",
	} {
		picture, orientation := painted(stored), uint16(i+1)
		little, big := exifWith(binary.LittleEndian, "II", orientation), exifWith(binary.BigEndian, "MM", orientation)
		long := pack("MM\x00*", 8, "\x00\x01\x01\x12\x00\x04", 1, i+1)
		for kind, file := range map[string][]byte{
			"JPEG":                   jpegOf(picture, segment(0xe0, uint16(0)), segment(0xe1, exifMark, little)),
			"JPEG with a long value": jpegOf(picture, segment(0xe1, "http://ns.adobe.com/"), segment(0xe1, exifMark, long)),
			"PNG":                    pngOf(picture, pngChunk("eXIf", big)),
			"PNG with JPEG's mark":   pngOf(picture, pngChunk("eXIf", exifMark, little)),
			"WebP":                   losslessWebP(picture, riffChunk("odd ", []byte{1}), riffChunk("EXIF", little)),
			"WebP with JPEG's mark":  losslessWebP(picture, nil, riffChunk("EXIF", pack(exifMark, big))),
		} {
			kept, err := ReadPicture(file)
			if err != nil {
				t.Fatal(kind, err)
			}
			shown, err := jpeg.Decode(bytes.NewReader(kept))
			if err != nil || lettersOf(shown) != "ab/cd/ef" {
				t.Errorf("%s with orientation %d is shown as %s, %v", kind, i+1, lettersOf(shown), err)
			}
		}
	}
}

func TestExifDataThatIsCutShortTurnsNothing(t *testing.T) {
	whole := exif(exifWith(binary.BigEndian, "MM", 6))
	for length := range len(whole) {
		if got := whole[:length].orientation(); got != 0 {
			t.Errorf("%d bytes: orientation %d", length, got)
		}
	}
}

// webpOf returns a WebP file whose header claims a square of that side, and which has one chunk of pixels.
func webpOf(side uint32, kind string, pixels []byte) []byte {
	length := binary.LittleEndian.AppendUint32(nil, side-1)[:3]
	return riffChunk("RIFF", pack("WEBP", riffChunk("VP8X", pack(0, length, length)), riffChunk(kind, pixels)))
}

// lossless returns a square of one colour as a chunk of WebP. Each of its five codes has one symbol, so that a pixel
// takes no bit (RFC 9649, section 3).
func lossless(side uint32) []byte {
	return append(binary.LittleEndian.AppendUint32([]byte{0x2f}, (side-1)|(side-1)<<14), 0x88, 0x88, 0x08)
}

// lossy returns the beginning of a square as a chunk of WebP (RFC 6386, section 9.1).
func lossy(side uint32) []byte {
	const firstPartition = 32 // bytes
	tag := binary.LittleEndian.AppendUint32(nil, firstPartition<<5)[:3]
	size := binary.LittleEndian.AppendUint32(nil, side|side<<16)
	return slices.Concat(tag, []byte{0x9d, 0x01, 0x2a}, size, make([]byte, 2*firstPartition))
}

// The limit of pixels is checked on a file's first header, so no decoder may believe a later one.
func TestAPictureThatIsLargerThanItClaimsIsNotUnpacked(t *testing.T) {
	const claimed, held = 10, 7000
	var asJPEG, asPNG bytes.Buffer
	small := image.NewGray(image.Rect(0, 0, claimed, claimed))
	if jpeg.Encode(&asJPEG, small, nil) != nil || png.Encode(&asPNG, small) != nil {
		t.Fatal("no picture")
	}
	jfif := slices.Concat([]byte("\xff\xd8\xff\xe0\x00\x07JFIF\x00"), asJPEG.Bytes()[2:])
	afterFrame := bytes.Index(jfif, []byte{0xff, 0xc0}) + 13
	frame := []byte{0xff, 0xc0, 0, 11, 8, held >> 8, held & 0xff, held >> 8, held & 0xff, 1, 1, 0x11, 0}
	const afterHeader = 33
	be := binary.BigEndian
	header := append(be.AppendUint32(be.AppendUint32([]byte("IHDR"), held), held), 8, 0, 0, 0, 0)
	header = be.AppendUint32(slices.Concat([]byte{0, 0, 0, 13}, header), crc32.ChecksumIEEE(header))

	if _, err := ReadUpload(webpOf(claimed, "VP8L", lossless(claimed))); err != nil {
		t.Fatal("an honest WebP file:", err)
	}
	for kind, file := range map[string][]byte{
		"lossless WebP": webpOf(claimed, "VP8L", lossless(held)),
		"lossy WebP":    webpOf(claimed, "VP8 ", lossy(held)),
		"JPEG":          slices.Concat(jfif[:afterFrame], frame, jfif[afterFrame:]),
		"PNG":           slices.Concat(asPNG.Bytes()[:afterHeader], header, asPNG.Bytes()[afterHeader:]),
	} {
		if size, _, err := image.DecodeConfig(bytes.NewReader(file)); err != nil || size.Width != claimed {
			t.Fatalf("%s claims a width of %d: %v", kind, size.Width, err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, forTickets := ReadPicture(file)
		_, forPages := ReadUpload(file)
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; forTickets == nil || forPages == nil || used > held*held/4 {
			t.Errorf("%s of %d bytes took %d MB: %v, %v", kind, len(file), used>>20, forTickets, forPages)
		}
	}
}
