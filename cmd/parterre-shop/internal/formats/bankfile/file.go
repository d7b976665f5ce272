package bankfile

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

// MaxFile is how many bytes a file may have, also when it is unpacked.
const MaxFile = 20 << 20

// The limits below bound the time and the memory that a small file can cost. They hold for a ZIP file as a whole.
const (
	maxEntries   = 20_000    // rows of CSV, or transfers of XML; debits count, too
	maxPieces    = 1_000_000 // elements and attributes of XML; a cell of CSV above the rows counts as 10
	maxText      = 16 << 10  // bytes of a row of CSV, or of the texts of a transfer
	piecesOfFile = 100       // what a file in a ZIP file counts as
	maxName      = 200       // bytes of the bank's name for a transfer; ISO 20022 allows 35 characters
)

// File is what a bank's file says.
type File struct {
	// Statements has one for each file in a ZIP file. Two of them may list the same payment.
	Statements []Statement

	named           []Columns
	entries, pieces int // so far
}

// count adds to what the file has cost, and returns an error beyond the limits.
func (f *File) count(entries, pieces int) error {
	f.entries, f.pieces = f.entries+entries, f.pieces+pieces
	if f.entries > maxEntries || f.pieces > maxPieces {
		return errTooMany
	}
	return nil
}

// Read reads a bank's file. Named are the columns that staff have named, of any layouts; of two for one layout, the
// later counts. The error is an [Unsure], a [LineError], or a text that goes on from "The file".
func Read(file []byte, named ...Columns) (*File, error) {
	f := &File{named: named}
	if !bytes.HasPrefix(file, []byte("PK\x03\x04")) {
		if err := f.add("", file); err != nil {
			return nil, err
		}
		return f, nil
	}
	packed, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, errDamaged
	}
	left, hasStatement := int64(MaxFile), false
	for _, part := range packed.File {
		name := path.Base(part.Name)
		kind := strings.ToLower(path.Ext(name))
		if strings.HasPrefix(name, ".") || part.FileInfo().IsDir() {
			continue
		}
		var content []byte
		if err = f.count(0, piecesOfFile); err == nil && !slices.Contains(otherFiles, kind) {
			content, err = unpack(part, left)
		}
		if err == nil {
			err = f.add(fmt.Sprintf("%.*s", maxName, name), content)
		}
		if errors.Is(err, errFormat) && kind != ".xml" && kind != ".csv" {
			f.Statements[len(f.Statements)-1].ignore(1, isOtherFile)
		} else {
			hasStatement = true
			if err != nil {
				return nil, err
			}
		}
		left -= int64(len(content))
	}
	if !hasStatement {
		return nil, errFormat
	}
	return f, nil
}

// otherFiles are the kinds of files in a ZIP file that are not even unpacked.
var otherFiles = []string{".pdf", ".png", ".jpg", ".tif", ".tiff", ".xls", ".xlsx"}

func unpack(part *zip.File, maxBytes int64) ([]byte, error) {
	r, err := part.Open()
	if err != nil {
		return nil, errDamaged
	}
	defer func() { _ = r.Close() }()
	content, err := io.ReadAll(io.LimitReader(r, maxBytes+1))
	switch {
	case err != nil:
		return nil, errDamaged
	case int64(len(content)) > maxBytes:
		return nil, errTooLarge
	}
	return content, nil
}

func (f *File) add(name string, file []byte) (err error) {
	f.Statements = append(f.Statements, Statement{Name: name})
	s := &f.Statements[len(f.Statements)-1]
	switch text := typed.Text(file); {
	case bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")):
		err = f.readCamt(text, s)
	case isMT940(text):
		if other := fromDOS(file); !bytes.Equal(other, file) {
			text = typed.Text(other)
		}
		err = f.readMT940(string(text), s)
	default:
		err = f.readCSV(string(text), s)
	}
	if inLine, is := errors.AsType[*LineError](err); is {
		inLine.Name = name
	}
	if unsure, is := errors.AsType[*Unsure](err); is {
		unsure.Name = name
	}
	if err == nil && slices.ContainsFunc(s.Rows, func(r Row) bool { return len(r.Payer)+len(r.Text) > maxText }) {
		return errDamaged
	}
	s.coverRows()
	slices.SortStableFunc(s.Ignored, func(a, b Ignored) int { return a.Line - b.Line })
	return err
}

// names returns those of a bank's names that say something, each once.
func names(texts ...string) (found []string) {
	for _, text := range texts {
		text = strings.TrimSpace(text)
		if strings.Trim(text, "0") != "" && text != "NONREF" && text != "NOTPROVIDED" && len(text) <= maxName &&
			!slices.Contains(found, text) {
			found = append(found, text)
		}
	}
	return found
}

// joined returns texts as one line, each once.
func joined(texts ...string) string {
	var parts []string
	seen := map[string]bool{"": true}
	for _, text := range texts {
		text = strings.Join(strings.Fields(text), " ")
		if !seen[text] {
			parts, seen[text] = append(parts, text), true
		}
	}
	return strings.Join(parts, " · ")
}
