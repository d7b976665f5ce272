package setting

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/costtest"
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
	for name, c := range map[string]struct {
		file    []byte
		isTaken bool
	}{
		"a photograph of 24 million pixels": {jpegHeaders(baseline, 5712, 4284, halved, colours, 1), true},
		"40 million in full colour":         {jpegHeaders(baseline, 7700, 5150, full, colours, 1), true},
		"400 million":                       {jpegHeaders(baseline, 20_000, 20_000, halved, colours, 1), false},
		"12 million, progressive":           {jpegHeaders(progressive, 4032, 3024, halved, colours, 12), true},
		"24 million, progressive":           {jpegHeaders(progressive, 5712, 4284, halved, colours, 12), false},
		"a thousand scans":                  {jpegHeaders(progressive, 2000, 2000, halved, colours, 1000), false},
		"24 million in CMYK":                {jpegHeaders(baseline, 5712, 4284, full, "CMYK", 1), false},
		"24 million in RGB":                 {jpegHeaders(baseline, 5712, 4284, full, "RGB", 1), false},
		"a PNG of 24 million":               {pngHeader(5712, 4284, 8, 0), true},
		"the same, interlaced":              {pngHeader(5712, 4284, 8, 1), false},
		"12 million of 16 bits":             {pngHeader(4032, 3024, 16, 0), true},
		"40 million of 16 bits":             {pngHeader(8000, 5000, 16, 0), false},
		"ten times that":                    {pngHeader(20_000, 20_000, 16, 0), false},
		"one long row":                      {pngHeader(16_000_000, 1, 16, 0), false},
		"a lossy WebP of 25 million":        {webpOf(5000, "VP8 ", lossy(5000)), true},
		"a lossless one":                    {webpOf(5000, "VP8L", lossless(5000)), false},
	} {
		size, format, err := image.DecodeConfig(bytes.NewReader(c.file))
		if err != nil || isTooLarge(c.file, format, size) == c.isTaken {
			t.Errorf("%s is judged wrongly: %v", name, err)
		} else if !c.isTaken {
			costtest.AtMost(t, 1, name, func() {
				if _, err := ReadUpload(c.file); !errors.Is(err, ErrPictureTooLarge) {
					t.Errorf("%s: %v", name, err)
				}
			})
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
