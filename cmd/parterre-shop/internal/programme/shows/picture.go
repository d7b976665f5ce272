package shows

import (
	"bytes"
	"image"
	"image/jpeg"
	"runtime/debug"
	"sync"

	"golang.org/x/image/draw"
)

const printedPicture = 1200 // pixels of the longest side, sharp enough at 90 mm

// decoding lets the whole program unpack one uploaded picture at a time.
var decoding sync.Mutex

// ReadPicture makes a picture from a PNG, JPEG or WebP file that a ticket can have: small, upright, and on white.
func ReadPicture(file []byte) ([]byte, error) {
	picture, err := decodePicture(file, printedPicture)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = jpeg.Encode(&out, picture, nil)
	return out.Bytes(), err
}

// decodePicture returns the picture of a file upright, in sRGB, on white, and with at most so many pixels a side. Its
// errors are written for the staff.
func decodePicture(file []byte, side int) (*image.RGBA, error) {
	size, format, err := checkPicture(file)
	if err != nil {
		return nil, err
	}
	decoding.Lock()
	defer decoding.Unlock()
	if size.Width*size.Height > Large*Large {
		defer debug.FreeOSMemory() // or the next picture would be unpacked beside this one
	}
	picture, err := unpack(file, format)
	if err != nil {
		return nil, err
	}
	about := metadataOf(file, format)
	return upright(inSRGB(picture, about.space, side), about.exif.orientation()), nil
}

// shrink returns a picture with at most so many pixels a side. Below half the size it skips pixels, which
// makes fine patterns coarse. Better scalers need hundreds of megabytes for a photograph.
func shrink(picture image.Image, side int) *image.RGBA {
	from := picture.Bounds()
	small := image.NewRGBA(image.Rectangle{Max: fit(from.Size(), side)})
	if small.Rect.Size() == from.Size() {
		draw.Draw(small, small.Rect, picture, from.Min, draw.Src)
	} else {
		draw.ApproxBiLinear.Scale(small, small.Rect, picture, from, draw.Src, nil)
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
var turns = map[uint32]turn{
	2: {mirrorX: true}, 3: {mirrorX: true, mirrorY: true}, 4: {mirrorY: true},
	5: {swap: true}, 6: {swap: true, mirrorX: true}, 7: {true, true, true}, 8: {swap: true, mirrorY: true},
}

// upright returns a picture as it is meant to be seen.
func upright(stored *image.RGBA, orientation uint32) *image.RGBA {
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
