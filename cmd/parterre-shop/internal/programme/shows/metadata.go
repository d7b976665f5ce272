package shows

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"
	"iter"
	"math"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/icc"
)

const (
	pngHeaderBytes, pngChunkBytes   = 8, 12 // a chunk has a length, a type and a checksum around its data
	webpHeaderBytes, webpChunkBytes = 12, 8
	exifMark                        = "Exif\x00\x00"
)

// metadata is what a picture's file says about its pixels.
type metadata struct {
	exif  exif
	space *icc.Space // nil = sRGB. A profile that cannot be read is ignored, as browsers do
}

func metadataOf(file []byte, format string) (m metadata) {
	switch format {
	case "jpeg":
		m = jpegMetadata(file)
	case "png":
		m = metadata{first(pngChunks(file), "eXIf"), pngSpace(file)}
	case "webp":
		m = metadata{first(webpChunks(file), "EXIF"), icc.ReadProfile(first(webpChunks(file), "ICCP"))}
	}
	m.exif = bytes.TrimPrefix(m.exif, []byte(exifMark))
	if m.space == nil && m.exif.isAdobeRGB() {
		m.space = icc.AdobeRGB.Space(2.2)
	}
	return m
}

func jpegMetadata(file []byte) (m metadata) {
	const app1, app2 = 0xe1, 0xe2
	var parts [256][]byte // of the profile, by their numbers
	for marker, data := range jpegSegments(file) {
		if marker == app1 && m.exif == nil && bytes.HasPrefix(data, []byte(exifMark)) {
			m.exif = data
		} else if part, is := bytes.CutPrefix(data, []byte("ICC_PROFILE\x00")); is && marker == app2 && len(part) >= 2 {
			parts[part[0]] = part[2:]
		}
	}
	m.space = icc.ReadProfile(bytes.Join(parts[:], nil))
	return m
}

// pngSpace returns the space that a PNG file names. Its four ways to do so count in the order of the standard.
func pngSpace(file []byte) *icc.Space {
	chunks := pngChunks(file)
	if code := first(chunks, "cICP"); len(code) == 4 {
		primaries, isKnown := map[byte]icc.Primaries{1: icc.Rec709, 9: icc.Rec2020, 12: icc.DisplayP3}[code[0]]
		if gamma, isPlain := map[byte]float64{1: 0, 4: 2.2, 6: 0, 8: 1, 13: 0}[code[1]]; isKnown && isPlain {
			return primaries.Space(gamma)
		}
	}
	if _, packed, _ := bytes.Cut(first(chunks, "iCCP"), []byte{0, 0}); packed != nil { // after its name and method
		if in, err := zlib.NewReader(bytes.NewReader(packed)); err == nil {
			profile, _ := io.ReadAll(io.LimitReader(in, icc.MaxProfileBytes)) // a part is judged like the whole
			return icc.ReadProfile(profile)
		}
	}
	number := func(data []byte) float64 { return float64(binary.BigEndian.Uint32(data)) / 100_000 }
	primaries, gamma := icc.Rec709, 0.0
	if data := first(chunks, "cHRM"); len(data) == 4*len(primaries) {
		for i := range primaries {
			primaries[i] = number(data[4*i:])
		}
	}
	if data := first(chunks, "gAMA"); len(data) == 4 {
		gamma = 1 / number(data)
	}
	isNear := func(a, b float64) bool { return math.Abs(a-b) < 0.005 }
	meansSRGB := slices.EqualFunc(primaries[:], icc.Rec709[:], isNear) && (gamma == 0 || isNear(gamma, 2.2))
	if meansSRGB || first(chunks, "sRGB") != nil {
		return nil
	}
	return primaries.Space(gamma)
}

// first returns the data of the first chunk with a name; nil = there is none.
func first(chunks iter.Seq2[[4]byte, []byte], name string) []byte {
	for found, data := range chunks {
		if string(found[:]) == name {
			return data
		}
	}
	return nil
}

// pngChunks returns the type and the data of each whole chunk of a PNG file.
func pngChunks(file []byte) iter.Seq2[[4]byte, []byte] {
	return func(yield func([4]byte, []byte) bool) {
		for rest := file[pngHeaderBytes:]; len(rest) >= pngChunkBytes; {
			length := int64(binary.BigEndian.Uint32(rest))
			if length > int64(len(rest)-pngChunkBytes) || !yield([4]byte(rest[4:]), rest[8:][:length]) {
				return
			}
			rest = rest[pngChunkBytes+length:]
		}
	}
}

// webpChunks returns the type and the data of each whole chunk of a WebP file.
func webpChunks(file []byte) iter.Seq2[[4]byte, []byte] {
	return func(yield func([4]byte, []byte) bool) {
		for rest := file[webpHeaderBytes:]; len(rest) >= webpChunkBytes; {
			length := int64(binary.LittleEndian.Uint32(rest[4:]))
			if length > int64(len(rest)-webpChunkBytes) || !yield([4]byte(rest), rest[webpChunkBytes:][:length]) {
				return
			}
			rest = rest[min(webpChunkBytes+length+length%2, int64(len(rest))):]
		}
	}
}

// jpegSegments returns the marker and the data of each segment of a JPEG file. It skips the pixels between them.
func jpegSegments(file []byte) iter.Seq2[byte, []byte] {
	const firstRestart, start, end = 0xd0, 0xd8, 0xd9
	return func(yield func(byte, []byte) bool) {
		for {
			_, file, _ = bytes.Cut(file, []byte{0xff})
			if len(file) < 3 || file[0] == end {
				return
			}
			marker, length := file[0], int(binary.BigEndian.Uint16(file[1:]))
			if marker == 0 || marker == 0xff || marker >= firstRestart && marker <= start { // these have no data
				continue
			}
			if length < 2 || length >= len(file) || !yield(marker, file[3:1+length]) {
				return
			}
			file = file[1+length:]
		}
	}
}

// exif is a camera's notes, which are laid out as a TIFF file.
type exif []byte

// orientation returns the tag Orientation; 0 = there is none.
func (e exif) orientation() uint32 { return e.field(0x0112) }

// isAdobeRGB reports whether a camera was set to Adobe RGB. It then writes no profile, but the index "R03".
func (e exif) isAdobeRGB() bool {
	const details, space, uncalibrated, interoperability, index = 0x8769, 0xa001, 0xffff, 0xa005, 1
	return e.field(details, space) == uncalibrated &&
		e.field(details, interoperability, index) == e.order().Uint32([]byte("R03\x00"))
}

func (e exif) order() binary.ByteOrder {
	if e[0] == 'I' {
		return binary.LittleEndian
	}
	return binary.BigEndian
}

// field returns the value of the last tag, where each tag before it points to a directory; 0 = there is none.
func (e exif) field(tags ...uint16) uint32 {
	const header, entry, short = 8, 12, 3
	if len(e) < header {
		return 0
	}
	order := e.order()
	value := order.Uint32(e[4:])
	for _, tag := range tags {
		if value == 0 || int64(value)+2 > int64(len(e)) {
			return 0
		}
		n, entries := order.Uint16(e[value:]), e[value+2:]
		for value = 0; n > 0 && len(entries) >= entry && value == 0; n, entries = n-1, entries[entry:] {
			if order.Uint16(entries) != tag {
				continue
			}
			value = order.Uint32(entries[8:])
			if order.Uint16(entries[2:]) == short {
				value = uint32(order.Uint16(entries[8:]))
			}
		}
	}
	return value
}
