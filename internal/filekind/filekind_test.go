package filekind

import (
	"strings"
	"testing"
)

func TestFilesAreKnownByTheirBeginning(t *testing.T) {
	for file, want := range map[string]string{
		"\xff\xd8\xff\xe0": "JPEG", "\x89PNG\r\n": "PNG", "RIFF\xc3\xa9\n\x00WEBPVP8 ": "WebP", "GIF87a": "GIF",
		"\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1heic": "HEIC", "\x00\x00\x00\x18ftypmif1\x00\x00\x00\x00avif": "AVIF",
		"\x00\x00\x00\x14ftypqt  ": "MP4", "MM\x00*": "TIFF", "%PDF-1.7": "PDF", "\r\n%PDF-1.4": "PDF", "<svg>": "SVG",

		"\ufeff<?xml version=\"1.0\"?>\n<!-- a > b -->\n<!DOCTYPE svg [\n<!ENTITY a \"b\">\n]>\n<svg\n": "SVG",
		"\ufeff<svg>" + strings.Repeat("é", headBytes):                                                  "SVG",

		"\xff\xfe<\x00s\x00v\x00g\x00>\x00": "SVG", "": "", "<html><svg>": "", `{"name": "%PDF-1 <svg>"}`: "", "BMW Hall": "",
	} {
		if got := Of([]byte(file)); got != want {
			t.Errorf("%.40q is taken for %q, want %q", file, got, want)
		}
	}
}
