package bank

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// MaxFile is how many bytes a file may have, also when it is unpacked.
const MaxFile = 20 << 20

// The limits below bound the time and the memory that a small file can cost. They hold for a ZIP file as a whole.
const (
	maxEntries = 20_000    // rows of CSV, or transfers of XML; debits count, too
	maxPieces  = 1_000_000 // elements and attributes of XML; a cell of CSV above the rows counts as 10
	maxText    = 16 << 10  // bytes of a row of CSV, or of the texts of a transfer
	maxName    = 200       // bytes of the bank's name for a transfer; ISO 20022 allows 35 characters
)

// Transfer is money that has arrived.
type Transfer struct {
	Day      time.Time // of its booking, at midnight in UTC
	Amount   int64     // in minor units; below 0 = the bank has reversed a transfer
	Currency string
	Payer    string
	Text     string // all that the payer and the bank have written, with the reference
	// Format is the kind of file, and Name the bank's name for the transfer in such files; "" = it has none.
	Format, Name string
}

// File is what a bank's file says.
type File struct {
	// Parts has the transfers of each file in a ZIP file. Two parts may list the same transfer.
	Parts [][]Transfer
	// Sums is the number of entries that add up several transfers without naming them. A camt.054 file has those.
	Sums int

	entries, pieces int // so far
}

// count adds to what the file has cost, and returns an error beyond the limits.
func (f *File) count(entries, pieces int) error {
	if f.entries, f.pieces = f.entries+entries, f.pieces+pieces; f.entries > maxEntries || f.pieces > maxPieces {
		return errTooMany
	}
	return nil
}

// The errors of files as a whole. They are written for the staff.
var (
	errFormat = errors.New("is no bank file: it must be camt.053, camt.054, " +
		"or CSV with columns for the day and the amount")
	errTooLarge = errors.New("has more than 20 MiB when it is unpacked")
	errTooMany  = errors.New("has more than 20,000 entries, or too many details: download fewer days at a time")
	errDamaged  = errors.New("is damaged or incomplete: download it again")
)

// Read reads a bank's file. The currency is for a CSV file that names none.
func Read(file []byte, currency string) (*File, error) {
	f := &File{}
	if !bytes.HasPrefix(file, []byte("PK\x03\x04")) {
		return f, f.add(file, currency)
	}
	packed, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return nil, errDamaged
	}
	left := int64(MaxFile)
	for _, part := range packed.File {
		name := strings.ToLower(path.Base(part.Name))
		if strings.HasPrefix(name, ".") || !slices.Contains([]string{".xml", ".csv"}, path.Ext(name)) {
			continue
		}
		content, err := unpack(part, left)
		if err == nil {
			err = f.add(content, currency)
		}
		if err != nil {
			return nil, err
		}
		left -= int64(len(content))
	}
	if len(f.Parts) == 0 {
		return nil, errFormat
	}
	return f, nil
}

func unpack(part *zip.File, most int64) ([]byte, error) {
	r, err := part.Open()
	if err != nil {
		return nil, errDamaged
	}
	defer func() { _ = r.Close() }()
	content, err := io.ReadAll(io.LimitReader(r, most+1))
	switch {
	case err != nil:
		return nil, errDamaged
	case int64(len(content)) > most:
		return nil, errTooLarge
	}
	return content, nil
}

func (f *File) add(file []byte, currency string) (err error) {
	var found []Transfer
	if text := typed.Text(file); bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")) {
		found, err = f.readCamt(text)
	} else {
		found, err = f.readCSV(string(text), currency)
	}
	// Some banks test an account with 0.00.
	f.Parts = append(f.Parts, slices.DeleteFunc(found, func(t Transfer) bool { return t.Amount == 0 }))
	return err
}

// joined returns texts as one line, each once.
func joined(texts ...string) string {
	var parts []string
	seen := map[string]bool{"": true}
	for _, text := range texts {
		if text = strings.Join(strings.Fields(text), " "); !seen[text] {
			parts, seen[text] = append(parts, text), true
		}
	}
	return strings.Join(parts, " · ")
}

func wrongAmount(text string) error {
	return words.NewText("has the amount “%s”, which cannot be read", fmt.Sprintf("%.40s", text))
}

func wrongDay(text string) error {
	return words.NewText("has the day “%s”, which cannot be read", fmt.Sprintf("%.40s", text))
}
