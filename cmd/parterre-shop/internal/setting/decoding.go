package setting

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"iter"
)

const (
	mostPixels = 40_000_000
	// mostDecoded bounds the bytes that a decoder takes for a picture, however small its file is. An ordinary JPEG fits
	// with all pixels, a PNG with 32 million, and a progressive JPEG, a PNG of 16 bits or a lossless WebP with 16 million.
	mostDecoded = 128 << 20
	// mostScans bounds how often a progressive JPEG makes the decoder go over its pixels. Encoders write about 10 scans.
	mostScans = 24
)

// ErrPictureTooLarge says that a picture would take too much memory or time. It is written for the staff.
var ErrPictureTooLarge = errors.New(
	"the picture is too large in this format: save it as an ordinary JPEG of at most 40 million pixels")

// isTooLarge reports whether a picture is beyond the limits, by its headers.
func isTooLarge(file []byte, format string, size image.Config) bool {
	perPixel := 2.0 // a lossy WebP
	switch {
	case format == "jpeg":
		var isSlow bool
		if perPixel, isSlow = jpegCost(file); isSlow {
			return true
		}
	case format == "png":
		const depth, interlaced = 24, 28 // places in the header
		if perPixel = max(4, float64(file[depth])/2); file[interlaced] != 0 {
			perPixel *= 2 // each pass is a picture of its own
		}
	case bytes.Contains(file, []byte("VP8L")) || bytes.Contains(file, []byte("ALPH")):
		perPixel = 8 // a palette needs a second picture
	}
	const margin = 32 // decoders fill whole blocks, and keep some rows beside the picture
	width, height := float64(size.Width), float64(size.Height)
	return width*height > mostPixels || (width+margin)*(height+margin)*perPixel > mostDecoded
}

// jpegCost returns the bytes that the decoder takes for a pixel, and reports whether the file has too many scans.
func jpegCost(file []byte) (perPixel float64, isSlow bool) {
	const baseline, progressive, scan, adobe = 0xc0, 0xc2, 0xda, 0xee
	scansLeft, converted := 4, 0.0 // a scan for each channel
	for marker, data := range jpegSegments(file) {
		switch {
		case marker >= baseline && marker <= progressive && len(data) >= 9 && perPixel == 0:
			var samples, wide, high int // of a block
			for channel := data[6:]; len(channel) >= 3; channel = channel[3:] {
				h, v := int(channel[1]>>4), int(channel[1]&15)
				samples, wide, high = samples+h*v, max(wide, h), max(high, v)
			}
			if perPixel = float64(samples) / float64(max(1, wide*high)); marker == progressive {
				perPixel, scansLeft = 5*perPixel, mostScans // each sample has a coefficient of 4 bytes, too
			}
			if data[5] == 4 || data[6] == 'R' { // CMYK and RGB are converted into a second picture
				converted = 4
			}
		case marker == adobe && len(data) >= 12 && data[11] == 0: // RGB, too
			converted = 4
		case marker == scan:
			scansLeft--
		}
	}
	return perPixel + converted, scansLeft < 0
}

// jpegSegments returns the marker and the data of each segment of a JPEG file. It skips the pixels between them.
func jpegSegments(file []byte) iter.Seq2[byte, []byte] {
	const firstRestart, start, end = 0xd0, 0xd8, 0xd9
	return func(yield func(byte, []byte) bool) {
		for {
			if _, file, _ = bytes.Cut(file, []byte{0xff}); len(file) < 3 || file[0] == end {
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
