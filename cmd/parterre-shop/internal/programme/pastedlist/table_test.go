package pastedlist

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/costtest"
)

// readers return how many values a text has, with the largest limits of their pages.
var readers = map[string]func(text string) (int, error){
	"names":     func(text string) (int, error) { return count(Names(text, 1000)) },
	"dates":     func(text string) (int, error) { return count(Dates(text, time.Now(), 200)) },
	"addresses": func(text string) (int, error) { return count(Addresses(text, 10_000)) },
}

// onPage returns a list as a page takes it.
func onPage(list *List[string], err error) (*List[string], error) {
	if err == nil {
		err = list.Doubt
	}
	return list, err
}

func count[T any](list *List[T], err error) (int, error) {
	if err != nil {
		return 0, err
	}
	return len(list.Values), nil
}

func TestTheLargestListsAreReadAndLargerOnesRefused(t *testing.T) {
	const row = "%d\tAnna\tMuster\t4b\tanna%[1]d@school.example\tSeeweg 12\t8001\t079 123 45 67\r\n"
	for reader, c := range map[string]struct {
		row   string
		limit int
	}{"names": {row, 1000}, "addresses": {row, 10_000}, "dates": {"%d\tFr\t23.03.40\t19:30\tPremiere\n", 200}} {
		var text strings.Builder
		for i := range c.limit {
			fmt.Fprintf(&text, c.row, i)
		}
		tenfold := strings.Repeat(text.String(), 10)
		costtest.AtMost(t, 128, reader, func() {
			if got, err := readers[reader](text.String()); err != nil || got != c.limit {
				t.Errorf("%d %s: %v", got, reader, err)
			}
			if got, err := readers[reader](tenfold); !errors.Is(err, ErrTooLong) {
				t.Errorf("%d %s of ten times as many: %v", got, reader, err)
			}
		})
	}
}

func TestOddListsCostLittle(t *testing.T) {
	for _, piece := range []string{
		"name;", "Ann\n", "\"", "\"a\n", "\"a;", "a@", "a@b.example ", "1.", "1.1.2040,", "(", " ", "a, ", "Ann\u2028", "<a@>",
	} {
		for _, size := range []int{4000, 40_000, 20_000_000} {
			text := strings.Repeat(piece, size/len(piece))
			for name, read := range readers {
				costtest.AtMost(t, 32, fmt.Sprintf("%d bytes of %q as %s", size, piece, name), func() {
					if _, err := read(text); err != nil && len(err.Error()) > 1000 {
						t.Errorf("the error for %q has %d bytes", piece, len(err.Error()))
					}
				})
			}
		}
	}
}

func FuzzAnyTextIsReadOrRefused(f *testing.F) {
	for _, text := range []string{
		"Title\nName;\"E-Mail\"\n1. A, B;<a@b.example>", "Datum\tEnde\nFr 23. März 40 8 p.m.\t22:00", "a@b.example,\n\"",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for name, read := range readers {
			_, err := read(text)
			if _, isNamed := errors.AsType[*Error](err); err != nil && !isNamed && !errors.Is(err, ErrTooLong) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
