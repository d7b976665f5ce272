package shows

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/costtest"
)

// pngHeader returns the beginning of a PNG file with red, green, blue and alpha.
func pngHeader(width, height uint32, depth, interlaced byte) []byte {
	be := binary.BigEndian
	header := append(be.AppendUint32(be.AppendUint32([]byte("IHDR"), width), height), depth, 6, 0, 0, interlaced)
	return be.AppendUint32(slices.Concat([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x0d"), header), crc32.ChecksumIEEE(header))
}

// jpegHeaders returns a JPEG file without pixels. sampling is that of the first channel.
func jpegHeaders(frame byte, width, height int, sampling byte, channels string, scans int) []byte {
	file := []byte{0xff, 0xd8, 0xff, frame, 0, byte(8 + 3*len(channels)), 8}
	file = append(file, byte(height>>8), byte(height), byte(width>>8), byte(width), byte(len(channels)))
	for _, name := range []byte(channels) {
		file, sampling = append(file, name, sampling, 0), 0x11
	}
	scan := []byte{0xff, 0xda, 0, 8, 1, channels[0], 0, 0, 0, 0, 0xff, 0, 0xff, 0xd0, 7}
	film := bytes.Repeat(scan, 100) // phones append one, whose bytes may look like scans
	return slices.Concat(file, bytes.Repeat(scan, scans), []byte{0xff, 0xd9}, film)
}

func TestPicturesAreBoundedByTheirDecodedBytes(t *testing.T) {
	const baseline, progressive, halved, full, colours = 0xc0, 0xc2, 0x22, 0x11, "\x01\x02\x03"
	large := func(file []byte) []byte { return append(file, make([]byte, 3<<20)...) }
	late := func(file []byte) []byte { // the decoder skips a chunk before the header
		chunk := append([]byte("zzZz"), make([]byte, 16)...)
		chunk = binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(chunk))
		return slices.Insert(file, pngHeaderBytes, pack(16, chunk)...)
	}
	for name, c := range map[string]struct {
		file    []byte
		isTaken bool
	}{
		"a photograph of 24 million pixels": {jpegHeaders(baseline, 5712, 4284, halved, colours, 1), true},
		"40 million in full colour":         {jpegHeaders(baseline, 7700, 5150, full, colours, 1), true},
		"a photograph of 48 million":        {jpegHeaders(baseline, 8064, 6048, halved, colours, 1), true},
		"a poster of 3 MB in CMYK":          {large(jpegHeaders(baseline, 4961, 7016, full, "CMYK", 1)), true},
		"the same, progressive":             {large(jpegHeaders(progressive, 4961, 7016, full, "CMYK", 12)), false},
		"40 million in 3 MB, progressive":   {large(jpegHeaders(progressive, 7700, 5150, halved, colours, 12)), true},
		"400 million":                       {jpegHeaders(baseline, 20_000, 20_000, halved, colours, 1), false},
		"12 million, progressive":           {jpegHeaders(progressive, 4032, 3024, halved, colours, 12), true},
		"24 million, progressive":           {jpegHeaders(progressive, 5712, 4284, halved, colours, 12), false},
		"a thousand scans":                  {jpegHeaders(progressive, 2000, 2000, halved, colours, 1000), false},
		"24 million in CMYK":                {jpegHeaders(baseline, 5712, 4284, full, "CMYK", 1), false},
		"24 million in RGB":                 {jpegHeaders(baseline, 5712, 4284, full, "RGB", 1), false},
		"a PNG of 24 million":               {pngHeader(5712, 4284, 8, 0), true},
		"the same, interlaced":              {pngHeader(5712, 4284, 8, 1), false},
		"the same, with a late header":      {late(pngHeader(5712, 4284, 16, 1)), false},
		"12 million of 16 bits":             {pngHeader(4032, 3024, 16, 0), true},
		"40 million of 16 bits":             {pngHeader(8000, 5000, 16, 0), false},
		"ten times that":                    {pngHeader(20_000, 20_000, 16, 0), false},
		"one long row":                      {pngHeader(16_000_000, 1, 16, 0), false},
		"a lossy WebP of 25 million":        {webpOf(5000, "VP8 ", lossy(5000)), true},
		"a lossless one":                    {webpOf(5000, "VP8L", lossless(5000)), false},
	} {
		if _, _, err := checkPicture(c.file); (err == nil) != c.isTaken {
			t.Errorf("%s is judged wrongly: %v", name, err)
		} else if !c.isTaken {
			costtest.AtMost(t, 1, name, func() {
				want := "too many pixels"
				if name == "a thousand scans" {
					want = "a rare kind of JPEG"
				}
				if _, err := ReadUpload(c.file); !strings.Contains(fmt.Sprint(err), want) {
					t.Errorf("%s: %v", name, err)
				}
			})
		}
	}
}

func TestARefusalSaysItsReason(t *testing.T) {
	animation := riffChunk("RIFF", pack("WEBP", riffChunk("VP8X", pack(2<<24, "\x07\x00\x00\x07\x00\x00")),
		riffChunk("ANIM", make([]byte, 6)), riffChunk("ANMF", pack(make([]byte, 16), riffChunk("VP8L", lossless(8))))))
	spoiled := pngOf(painted("ab"))
	spoiled[len(spoiled)-20] ^= 1
	photograph := jpegOf(noise())
	for want, file := range map[string][]byte{
		"is empty": nil, "is no JPEG, PNG or WebP": []byte("<html>Not found"), "is animated": animation,
		"is damaged": spoiled, "a rare kind of JPEG": jpegHeaders(0xc9, 8, 8, 0x11, "\x01", 1),
		"is cut off":  pack(photograph[:len(photograph)/2], make([]byte, len(photograph))),
		"format HEIC": pack(24, "ftypheic", 0, "mif1heic"), "format AVIF": pack(20, "ftypavif", 0, "mif1"),
		"format GIF": []byte("GIF89a"), "format SVG": []byte("<?xml?><svg>"), "format PDF": []byte("%PDF-1.7"),

		"too many pixels (8000 × 5000): make it smaller than 31 million": pngHeader(8000, 5000, 8, 0),
	} {
		if _, err := ReadUpload(file); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func noise() image.Image {
	picture := image.NewGray(image.Rect(0, 0, 16, 16))
	for i := range picture.Pix {
		picture.Pix[i] = uint8(i * i * i / 7)
	}
	return picture
}

func TestAFileIsTakenOnlyIfItHasAllItsPixels(t *testing.T) {
	for kind, c := range map[string]struct {
		file  []byte
		spare int // bytes after the pixels
	}{
		"JPEG": {jpegOf(noise()), 2}, "PNG": {pngOf(noise()), 12},
		"WebP": {losslessWebP(noise(), nil, riffChunk("EXIF", make([]byte, 10))), 18},
	} {
		for length := 16; length <= len(c.file); length++ {
			_, err := decodePicture(c.file[:length], Large)
			if lost := len(c.file) - length - c.spare; lost <= 0 && err != nil || lost > 2 && err != errCutOff {
				t.Errorf("%s, %d of %d bytes: %v", kind, length, len(c.file), err)
			}
		}
	}
}

func TestAPhotographOfAPhoneIsTaken(t *testing.T) {
	var file bytes.Buffer
	must(t, jpeg.Encode(&file, image.NewYCbCr(image.Rect(0, 0, 5712, 4284), image.YCbCrSubsampleRatio420), nil))
	costtest.AtMost(t, 128, "the photograph", func() {
		if u, err := ReadUpload(file.Bytes()); err != nil || u.size != image.Pt(Large, 1200) {
			t.Error(err)
		}
	})
}

func TestOnePictureIsDecodedAtATime(t *testing.T) {
	var running atomic.Int32
	const magic = "a picture that counts its decoders"
	image.RegisterFormat("counting", magic, func(io.Reader) (image.Image, error) {
		if now := running.Add(1); now > 1 {
			t.Errorf("%d pictures are decoded at once", now)
		}
		time.Sleep(10 * time.Millisecond) // as a decoder takes its time
		running.Add(-1)
		return image.NewGray(image.Rect(0, 0, 1, 1)), nil
	}, func(io.Reader) (image.Config, error) {
		return image.Config{ColorModel: color.GrayModel, Width: 1, Height: 1}, nil
	})
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			_, forTickets := ReadPicture([]byte(magic))
			if _, forPages := ReadUpload([]byte(magic)); forTickets != nil || forPages != nil {
				t.Error(forTickets, forPages)
			}
		})
	}
	all.Wait()
}
