package ctl

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCSVIsMarkedInFilesAndPlainInPipes(t *testing.T) {
	const list = "buyer,place\r\n\"Groß, J.\",A;1\r\n"
	write := func(out io.Writer) error {
		_, err := io.WriteString(out, list)
		return err
	}
	file, err := os.Create(filepath.Join(t.TempDir(), "orders.csv"))
	if err != nil {
		t.Fatal(err)
	}
	reading, pipe, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	plain, semicolons := &Spreadsheet{}, &strings.Builder{}
	err = errors.Join(plain.Write(file, write), plain.Write(file, write), plain.Write(pipe, write), pipe.Close(),
		(&Spreadsheet{semicolons: true}).Write(semicolons, write))
	inFile, unread := os.ReadFile(file.Name())
	inPipe, unpiped := io.ReadAll(reading)
	if err := errors.Join(err, unread, unpiped, file.Close(), reading.Close()); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{
		{string(inFile), "\ufeff" + list + list},
		{string(inPipe), list},
		{semicolons.String(), "\ufeffbuyer;place\r\nGroß, J.;\"A;1\"\r\n"},
	} {
		if c[0] != c[1] {
			t.Errorf("%q, want %q", c[0], c[1])
		}
	}
	cut := func(io.Writer) error { return fmt.Errorf("the node has gone: %w", io.EOF) }
	if err := (&Spreadsheet{semicolons: true}).Write(io.Discard, cut); err == nil {
		t.Error("a list that was cut off passes for a whole one")
	}
}
