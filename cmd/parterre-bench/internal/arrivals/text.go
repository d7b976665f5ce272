package arrivals

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"

	"github.com/parterre/parterre/actors/typed"
)

// plainText unpacks gzip and decodes UTF-16, while the file is read.
func plainText(file io.Reader) (io.Reader, error) {
	in := bufio.NewReader(file)
	front, err := in.Peek(4)
	if bytes.HasPrefix(front, []byte{0x1f, 0x8b}) {
		packed, bad := gzip.NewReader(in)
		if bad != nil {
			return nil, damaged(bad)
		}
		in = bufio.NewReader(unpacked{packed})
		front, err = in.Peek(4)
	}
	switch {
	case errors.Is(err, io.EOF):
	case err != nil:
		return nil, err
	case front[0] == 0xff && front[1] == 0xfe, front[0] != 0 && front[1] == 0 && front[2] != 0 && front[3] == 0:
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder().Reader(in), nil
	case front[0] == 0xfe && front[1] == 0xff, front[0] == 0 && front[1] != 0 && front[2] == 0 && front[3] != 0:
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewDecoder().Reader(in), nil
	}
	return in, nil
}

// unpacked explains the errors of gzip.
type unpacked struct{ in io.Reader }

func (u unpacked) Read(p []byte) (int, error) {
	n, err := u.in.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = damaged(err)
	}
	return n, err
}

func damaged(err error) error {
	return fmt.Errorf("the gzip file is damaged or cut off (%w): copy it again, or unpack the rest with zcat", err)
}

// isBinary reports whether more than one byte in fifty is a control character. Random bytes have one in nine.
func isBinary(head []byte) bool {
	controls := 0
	for _, b := range head {
		if b < ' ' && b != '\t' && b != '\n' && b != '\r' {
			controls++
		}
	}
	return controls > 1+len(head)/50
}

// maxLineBytes bounds a line, and a row of a CSV file.
const maxLineBytes = 4 << 20

// lines reads a text line by line, as UTF-8.
type lines struct {
	in     *bufio.Scanner
	text   []byte // of the current line, without its end
	number int
}

func newLines(text io.Reader) *lines {
	in := bufio.NewScanner(text)
	in.Buffer(make([]byte, 64<<10), maxLineBytes)
	in.Split(splitLines)
	return &lines{in: in}
}

// splitLines is a bufio.SplitFunc for lines that end with \n, \r\n or \r.
func splitLines(data []byte, atEOF bool) (advance int, line []byte, err error) {
	switch end := bytes.IndexAny(data, "\r\n"); {
	case end < 0 && atEOF && len(data) > 0:
		return len(data), data, nil
	case end < 0, data[end] == '\r' && end+1 == len(data) && !atEOF:
		return 0, nil, nil
	case bytes.HasPrefix(data[end:], []byte("\r\n")):
		return end + 2, data[:end], nil
	default:
		return end + 1, data[:end], nil
	}
}

func (l *lines) next() bool {
	if !l.in.Scan() {
		return false
	}
	l.number++
	l.text = bytes.TrimPrefix(l.in.Bytes(), []byte("\ufeff"))
	if !utf8.Valid(l.text) {
		l.text = typed.Text(l.text)
	}
	return true
}

func (l *lines) err() error {
	if errors.Is(l.in.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("line %d is longer than %d MiB: %s", l.number+1, maxLineBytes>>20, whatWouldDo)
	}
	return l.in.Err()
}

// eachLine calls read for each line that is not blank.
func eachLine(text io.Reader, read func(number int, line []byte) error) error {
	l := newLines(text)
	for l.next() {
		if line := bytes.TrimSpace(l.text); len(line) > 0 {
			if err := read(l.number, line); err != nil {
				return err
			}
		}
	}
	return l.err()
}
