package pdf

import (
	"strings"
	"testing"
)

func svgOf(content string) []byte {
	return []byte(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 60 20">` + content + `</svg>`)
}

func TestTheSameShapeInOtherWordsIsTheSameDrawing(t *testing.T) {
	for _, same := range [][]string{
		{
			`<path d="M1 2L5 2L5 6Z"/>`, `<path d="m1,2 4,0 0,4z"/>`, `<path d=" M1 2h4V6z "/>`,
			`<polygon points="1,2 5,2 5,6"/>`, `<title>Logo</title><path d="M1e0+2H5v4z"/><text display="none">x</text>`,
		},
		{`<path d="M0 0C1 1 2 1 3 0C4-1 5-1 6 0"/>`, `<path d="M0 0c1 1 2 1 3 0s2-1 3 0"/>`},
		{`<path d="M0 0Q3 3 6 0Q9-3 12 0"/>`, `<path d="M0 0q3 3 6 0t6 0"/>`},
		{`<path d="M0 0A2 2 0 0 1 .5 .5"/>`, `<path d="M0 0a2 2 0 01.5.5"/>`},
		{
			`<circle r="4" fill="red"/>`, `<ellipse rx="4" ry="4px" fill="blue" style="fill: #F00"/>`,
			`<defs><style>.a,.b{fill:rgb(255, 0, 0);}</style></defs><circle class="c b" r="4"/>`,
			`<circle r="4" color="#ff0000" fill="currentColor" opacity="1"/>`,
		},
	} {
		var first string
		for i, shape := range same {
			g, err := ReadSVG(svgOf(shape))
			if err != nil {
				t.Fatalf("%s: %v", shape, err)
			}
			if i == 0 {
				first = string(g.object.content)
			}
			if string(g.object.content) != first || g.Ratio() != 3 {
				t.Errorf("%s is not drawn like %s", shape, same[0])
			}
		}
	}
}

func TestADrawingIsReadWholeOrNotAtAll(t *testing.T) {
	for content, why := range map[string]string{
		`<text>Theatre</text>`:                      "<text>",
		`<g><image href="x.png"/></g>`:              "<image>",
		`<circle r="4" fill="url(#sky)"/>`:          "fill: url(#sky)",
		`<g style="opacity:.5"><circle r="4"/></g>`: "opacity: .5",
		`<g clip-path="url(#a)"/>`:                  "clip-path",
		`<style>path { fill: red }</style>`:         "a style for path",
		`<rect width="100%" height="4"/>`:           "width: 100%",
		`<g transform="skewX(4)"/>`:                 "transform",
		`<path d="M1 2L3"/>`:                        "a path",
		`<path d="M1 2z4 4"/>`:                      "a path",
		`<path d="4 4"/>`:                           "a path",
	} {
		if _, err := ReadSVG(svgOf(content)); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v", content, err)
		}
	}
	if _, err := ReadSVG([]byte(`<svg><circle r="4"/></svg>`)); err == nil {
		t.Error("a drawing without a size is read")
	}
}
