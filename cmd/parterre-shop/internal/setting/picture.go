package setting

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/color"
	"image/jpeg"
	_ "image/png" // for pictures
	"runtime/debug"
	"sync"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp" // for pictures from websites

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

const printedPicture = 1200 // pixels of the longest side, sharp enough at 90 mm

// decoding lets the whole program unpack one uploaded picture at a time.
var decoding sync.Mutex

// ReadPicture makes a picture from a PNG or JPEG file that a ticket can have: small, upright, and on white.
func ReadPicture(file []byte) ([]byte, error) {
	picture, err := decodePicture(file, printedPicture)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = jpeg.Encode(&out, picture, nil)
	return out.Bytes(), err
}

// decodePicture returns the picture of a file upright, on white, and with at most so many pixels a side.
func decodePicture(file []byte, side int) (*image.RGBA, error) {
	size, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || size.Width == 0 || size.Height == 0 {
		return nil, words.NewText("the picture is not a PNG or JPEG of at most %s million pixels", mostPixels/1_000_000)
	}
	if isTooLarge(file, format, size) {
		return nil, ErrPictureTooLarge
	}
	decoding.Lock()
	defer decoding.Unlock()
	if size.Width*size.Height > Large*Large {
		defer debug.FreeOSMemory() // or the next picture would be unpacked beside this one
	}
	picture, _, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return nil, words.NewText("the picture cannot be read: %s", err)
	}
	return upright(shrink(shrink(picture, 2*side), side), orientationIn(exifOf(file))), nil
}

// shrink returns a picture on white, with at most so many pixels a side. Below half the size it skips pixels, which
// makes fine patterns coarse. Better scalers need hundreds of megabytes for a photograph.
func shrink(picture image.Image, side int) *image.RGBA {
	from := picture.Bounds()
	small := image.NewRGBA(image.Rectangle{Max: fit(from.Size(), side)})
	draw.Draw(small, small.Rect, image.NewUniform(color.White), image.Point{}, draw.Src)
	if small.Rect.Size() == from.Size() {
		draw.Draw(small, small.Rect, picture, from.Min, draw.Over)
	} else {
		draw.ApproxBiLinear.Scale(small, small.Rect, picture, from, draw.Over, nil)
	}
	return small
}

// fit returns a size of the same shape with at most so many pixels a side.
func fit(size image.Point, side int) image.Point {
	longest := max(size.X, size.Y, side)
	return image.Pt(max(1, size.X*side/longest), max(1, size.Y*side/longest))
}

// turn says how a stored picture is shown: first its sides are swapped, then it is mirrored.
type turn struct{ swap, mirrorX, mirrorY bool }

// turns are by the values of Exif's tag Orientation. A camera stores what its sensor saw, and how it was held.
var turns = map[uint16]turn{
	2: {mirrorX: true}, 3: {mirrorX: true, mirrorY: true}, 4: {mirrorY: true},
	5: {swap: true}, 6: {swap: true, mirrorX: true}, 7: {true, true, true}, 8: {swap: true, mirrorY: true},
}

// upright returns a picture as it is meant to be seen.
func upright(stored *image.RGBA, orientation uint16) *image.RGBA {
	t, size := turns[orientation], stored.Bounds().Size()
	if t == (turn{}) {
		return stored
	}
	if t.swap {
		size.X, size.Y = size.Y, size.X
	}
	shown := image.NewRGBA(image.Rectangle{Max: size})
	for y := range size.Y {
		for x := range size.X {
			from := image.Pt(x, y)
			if t.mirrorX {
				from.X = size.X - 1 - x
			}
			if t.mirrorY {
				from.Y = size.Y - 1 - y
			}
			if t.swap {
				from.X, from.Y = from.Y, from.X
			}
			shown.SetRGBA(x, y, stored.RGBAAt(from.X, from.Y))
		}
	}
	return shown
}

// exifOf returns the Exif data of a JPEG or PNG file; nil = it has none.
func exifOf(file []byte) []byte {
	if chunks, isPNG := bytes.CutPrefix(file, []byte("\x89PNG\r\n\x1a\n")); isPNG {
		const frame = 12 // bytes of a chunk's length, type and checksum
		for len(chunks) >= frame && int64(binary.BigEndian.Uint32(chunks)) <= int64(len(chunks)-frame) {
			length := binary.BigEndian.Uint32(chunks)
			if string(chunks[4:8]) == "eXIf" {
				return chunks[8:][:length]
			}
			chunks = chunks[frame+length:]
		}
		return nil
	}
	const app1 = 0xe1
	for marker, data := range jpegSegments(file) {
		if exif, found := bytes.CutPrefix(data, []byte("Exif\x00\x00")); found && marker == app1 {
			return exif
		}
	}
	return nil
}

// orientationIn returns the tag Orientation of Exif data, which is laid out as a TIFF file; 0 = it has none.
func orientationIn(exif []byte) uint16 {
	const header, entry, tag = 8, 12, 0x0112
	if len(exif) < header {
		return 0
	}
	var order binary.ByteOrder = binary.BigEndian
	if exif[0] == 'I' {
		order = binary.LittleEndian
	}
	start := int64(order.Uint32(exif[4:]))
	if start+2 > int64(len(exif)) {
		return 0
	}
	entries := exif[start+2:]
	for n := order.Uint16(exif[start:]); n > 0 && len(entries) >= entry; n, entries = n-1, entries[entry:] {
		if order.Uint16(entries) == tag {
			return order.Uint16(entries[8:])
		}
	}
	return 0
}
