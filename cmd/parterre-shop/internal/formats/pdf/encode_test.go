package pdf

import (
	"bytes"
	"sync"
	"testing"
	"time"
)

func TestLengthsHaveTwoDecimals(t *testing.T) {
	if got := string(appendLengths(nil, 0, 0.05, -0.5, 9.996, 841.889)); got != "0.00 0.05 -0.50 10.00 841.89 " {
		t.Error(got)
	}
}

// Documents share outlines and compressors. Their bytes must not depend on what other documents left there.
func TestDocumentsThatAreWrittenAtOnceDoNotMix(t *testing.T) {
	fonts := ownFonts(t)
	file := func(fonts *Fonts, text string, bold bool) []byte {
		d, style := New(fonts, 20, About{}), plain
		style.Bold = bold
		d.AddPage()
		d.Write(text, style)
		return d.Bytes()
	}
	var writing sync.WaitGroup
	var checks []func()
	for _, text := range []string{"Così fan tutte", "אבג tutte", "Đêm nhạc"} {
		for _, bold := range []bool{false, true} {
			outlines.Purge()
			alone := file(ownFonts(t), text, bold)
			checks = append(checks, func() {
				for range 3 { // with what earlier documents have left
					if !bytes.Equal(file(fonts, text, bold), alone) {
						t.Errorf("%q has other bytes than alone", text)
					}
				}
			})
		}
	}
	for _, check := range checks {
		writing.Go(check)
	}
	writing.Wait()
}

func TestTypesetLinesStayWithTheirFontsAndNotForLong(t *testing.T) {
	write := func(fonts *Fonts) (*typesetter, []byte) {
		d := New(fonts, 20, About{})
		setter := d.setter
		d.AddPage()
		d.Write("אבג", plain)
		return setter, d.Bytes()
	}
	fonts := ownFonts(t)
	last, file := write(fonts)
	if _, other := write(&Fonts{}); bytes.Equal(file, other) {
		t.Error("a document got the letters of other fonts")
	}
	for tries := 0; ; tries++ { // a pool may drop what it gets
		before := last
		last, _ = write(fonts)
		if last == before {
			break
		}
		if tries == 100 {
			t.Fatal("no typesetter is used again")
		}
	}
	last.made = time.Now().Add(-longestUse)
	if next, _ := write(fonts); next == last {
		t.Error("an old typesetter still has its texts")
	}
}

func TestARepeatedTextFollowsEachStyle(t *testing.T) {
	const text = "Così fan tutte, ossia La scuola degli amanti"
	d := New(nil, 20, About{})
	for _, style := range []Style{
		{Size: 9, Width: 170}, {Size: 9, Width: 30}, {Size: 14, Width: 30}, {Size: 14, Width: 30, Bold: true},
	} {
		if got, want := d.WidthOf(text, style), New(nil, 20, About{}).WidthOf(text, style); got != want {
			t.Errorf("%+v: the width is %g, want %g", style, got, want)
		}
	}
}
