package filekind

import (
	"regexp"

	"github.com/parterre/parterre/actors/typed"
)

const headBytes = 4096

// signatures match the beginning of a file in which each byte is one character.
var signatures = []struct {
	name    string
	pattern *regexp.Regexp
}{
	{"JPEG", begins(`\xff\xd8\xff`)},
	{"PNG", begins(`\x89PNG`)},
	{"WebP", begins(`RIFF....WEBP`)},
	{"GIF", begins(`GIF8[79]a`)},
	{"AVIF", begins(`\x00...ftyp(....){0,8}avi[fs]`)},
	{"HEIC", begins(`\x00...ftyp(....){0,8}(he[iv][cxms]|mif1|msf1)`)},
	{"MP4", begins(`\x00...ftyp`)},
	{"TIFF", begins(`II[*+]\x00|MM\x00[*+]`)},
	{"BMP", begins(`BM....\x00{4}`)},
	{"PSD", begins(`8BPS`)},
	{"JPEG XL", begins(`\xff\x0a|\x00{3}\x0cJXL `)},
	{"JPEG 2000", begins(`\x00{3}\x0cjP  `)},
	{"PDF", begins(`[^{]{0,1000}%PDF-`)},
	{"EPS", begins(`%!PS|\xc5\xd0\xd3\xc6`)},
	{"DWG", begins(`AC10\d\d`)},
}

// svg matches a text whose first element is svg. Declarations and comments may stand before it.
var svg = begins(`(\s|\x{feff}|<[?!][^>]*>|<!--.*?-->|\]>)*<(\w+:)?svg[\s>]`)

func begins(pattern string) *regexp.Regexp { return regexp.MustCompile(`(?s)^(` + pattern + `)`) }

// Of returns the usual name of a file's format, such as "PDF"; "" = it is no picture or document that is known here.
func Of(file []byte) string {
	head := file[:min(len(file), headBytes)]
	characters := make([]rune, len(head))
	for i, b := range head {
		characters[i] = rune(b)
	}
	text := string(characters)
	for _, s := range signatures {
		if s.pattern.MatchString(text) {
			return s.name
		}
	}
	if svg.Match(head) || svg.Match(typed.Decode(head)) {
		return "SVG"
	}
	return ""
}
