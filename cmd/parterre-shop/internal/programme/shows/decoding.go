package shows

import (
	"bytes"
	"errors"
	"image"
	"image/jpeg"
	_ "image/png" // for pictures
	"io"
	"slices"
	"strings"

	_ "golang.org/x/image/webp" // for pictures from websites

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/internal/filekind"
)

const (
	maxPixels = 80_000_000
	// maxDecoded bounds the bytes that a decoder takes for a picture, however small its file is. An ordinary JPEG fits
	// with all pixels, a PNG with 32 million, and a progressive JPEG, a PNG of 16 bits or a lossless WebP with 16 million.
	maxDecoded = 128 << 20
	// A large file, such as a poster for the printer, may take decodedPerByte more for each of its bytes, up to
	// maxDecodedOfLarge.
	decodedPerByte    = 100
	maxDecodedOfLarge = 384 << 20
	// maxScans bounds how often a progressive JPEG makes the decoder go over its pixels. Encoders write about 10 scans.
	maxScans = 24
)

// The reasons for refusing a picture that need no values.
var (
	errNoPicture = i18n.NewText("the file is no JPEG, PNG or WebP picture")
	errEmpty     = i18n.NewText("the file is empty: copy or download it again")
	errCutOff    = i18n.NewText("the file is cut off: copy or download it again")
	errDamaged   = i18n.NewText("the file is damaged: open the picture, and save it again as JPEG or PNG")
	errAnimated  = i18n.NewText("the picture is animated: save one of its frames as JPEG or PNG")
	errRareJPEG  = i18n.NewText("the file is a rare kind of JPEG: open the picture, and save it as an ordinary JPEG")
)

// checkPicture reads a file's headers. It returns the reason if the file is no picture, or beyond the limits.
func checkPicture(file []byte) (size image.Config, format string, err error) {
	size, format, err = image.DecodeConfig(bytes.NewReader(file))
	switch kind := filekind.Of(file); {
	case err == nil && size.Width > 0 && size.Height > 0:
		err = checkCost(file, format, size)
	case len(file) == 0:
		err = errEmpty
	case kind == "":
		err = errNoPicture
	case slices.Contains([]string{"jpeg", "png", "webp"}, strings.ToLower(kind)):
		const minHeader = 30
		err = reasonFor(err, errors.Is(err, io.ErrUnexpectedEOF) || len(file) < minHeader)
	default:
		err = i18n.NewText("the file is in the format %s: open it, and save or export it as JPEG or PNG", kind)
	}
	return size, format, err
}

// reasonFor returns a decoder's error in words for the staff.
func reasonFor(err error, wantedMore bool) error {
	if _, isRare := errors.AsType[jpeg.UnsupportedError](err); isRare {
		return errRareJPEG
	}
	if wantedMore {
		return errCutOff
	}
	return errDamaged
}

// checkCost returns the reason if a picture would take too much memory or time.
func checkCost(file []byte, format string, size image.Config) error {
	perPixel := 2.0 // a lossy WebP
	switch {
	case format == "jpeg":
		var isSlow bool
		if perPixel, isSlow = jpegCost(file); isSlow {
			return errRareJPEG
		}
	case format == "png":
		const depth, interlaced = 8, 12
		header := first(pngChunks(file), "IHDR") // the decoder skips unknown chunks before it
		perPixel = max(4, float64(header[depth])/2)
		if header[interlaced] != 0 {
			perPixel *= 2 // each pass is a picture of its own
		}
	case format == "webp" && first(webpChunks(file), "ANIM") != nil:
		return errAnimated
	case bytes.Contains(file, []byte("VP8L")) || bytes.Contains(file, []byte("ALPH")):
		perPixel = 8 // a palette needs a second picture
	}
	const margin = 32 // decoders fill whole blocks, and keep some rows beside the picture
	width, height := float64(size.Width), float64(size.Height)
	allowed := min(maxDecoded+decodedPerByte*float64(len(file)), maxDecodedOfLarge)
	if width*height <= maxPixels && (width+margin)*(height+margin)*perPixel <= allowed {
		return nil
	}
	fitting := min(maxPixels, 0.95*maxDecoded/perPixel)
	return i18n.NewText("the picture has too many pixels (%s × %s): make it smaller than %s million pixels",
		size.Width, size.Height, max(1, int(fitting/1e6)))
}

// unpack decodes a checked file. It supplies the mark at the end, since a file that lacks only the mark is whole.
func unpack(file []byte, format string) (image.Image, error) {
	end := bytes.NewBufferString("\x00") // WebP's padding
	switch format {
	case "jpeg":
		end = bytes.NewBufferString("\xff\xd9")
		if bytes.HasSuffix(file, make([]byte, 64)) {
			file = bytes.TrimRight(file, "\x00") // a download that broke off leaves zeros, which would count as pixels
		}
	case "png":
		whole := pngHeaderBytes
		for _, data := range pngChunks(file) {
			whole += pngChunkBytes + len(data)
		}
		file, end = file[:whole], bytes.NewBufferString("\x00\x00\x00\x00IEND\xae\x42\x60\x82")
	}
	before := end.Len()
	picture, _, err := image.Decode(io.MultiReader(bytes.NewReader(file), end))
	if err != nil {
		return nil, reasonFor(err, end.Len() < before)
	}
	if format == "webp" {
		widenRange(picture)
	}
	return picture, nil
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
			perPixel = float64(samples) / float64(max(1, wide*high))
			if marker == progressive {
				perPixel, scansLeft = 5*perPixel, maxScans // each sample has a coefficient of 4 bytes, too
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
