package pdf

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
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
		d.Share(text)
		d.Write(text, style)
		d.Write(text+"!", style)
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

func TestOnlySharedLinesAreKeptAndTheyStayWithTheirFonts(t *testing.T) {
	write := func(fonts *Fonts) []byte {
		d := New(fonts, 20, About{Title: "Anna"})
		d.AddPage()
		d.Share("אבג")
		for _, text := range []string{"אבג", "Anna", "שרה", "אבג\nAnna"} {
			d.Write(text, plain)
			d.WriteIn(20, 5, text, plain)
			d.WriteParts([]string{"אבג", text}, plain)
		}
		return d.Bytes()
	}
	fonts := ownFonts(t)
	if bytes.Equal(write(fonts), write(&Fonts{})) {
		t.Error("a document got the letters of other fonts")
	}
	if kept := fonts.Kept(); !slices.Equal(kept, []string{"אבג"}) {
		t.Errorf("the kept texts are %q", kept)
	}
}

func TestSharedLinesAreBounded(t *testing.T) {
	fonts := &Fonts{}
	for i := range 6 {
		d, text := New(fonts, 20, About{}), strconv.Itoa(i)+strings.Repeat("abc\n", i*maxSharedBytes/16)
		d.Share(text)
		d.WidthOf(text, plain)
		if size := len(strings.Join(fonts.Kept(), "")); size == 0 || size > maxSharedBytes {
			t.Errorf("%d bytes are kept", size)
		}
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
