package ctl

import (
	"encoding/csv"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/internal/guard"
)

// Spreadsheet writes CSV in the form that Excel reads correctly when the file is opened with a double click.
type Spreadsheet struct{ semicolons bool }

// Register adds the flag --semicolons.
func (s *Spreadsheet) Register(f *pflag.FlagSet) {
	f.BoolVar(&s.semicolons, "semicolons", false, "separate CSV cells with semicolons, for Excel in countries that "+
		"write 12,50")
}

// Write copies the CSV that a function writes to out. A new file gets a byte order mark, which Excel needs to read
// UTF-8. A pipe gets no mark, since a program reads it, unless --semicolons asks for Excel's form.
func (s *Spreadsheet) Write(out io.Writer, write func(io.Writer) error) error {
	if isNewFile(out) || s.semicolons {
		out = &markedWriter{Writer: out, mark: "\ufeff"}
	}
	if !s.semicolons {
		return write(out)
	}

	// The function writes commas, so its output is parsed and written again with semicolons.
	commas, in := io.Pipe()
	defer func() { _ = commas.Close() }() // stops the writer
	// A panic in this goroutine ends the program. The argument of guard.Process says why it must.
	guard.Process("the list would be incomplete").Go(func() {
		err := write(in)
		_ = in.CloseWithError(err)
	})

	r := csv.NewReader(commas)
	r.ReuseRecord = true
	w := csv.NewWriter(out)
	w.Comma = ';'
	w.UseCRLF = true

	for {
		cells, err := r.Read()
		if err == io.EOF { // not errors.Is: a wrapped EOF means that the list was truncated
			w.Flush()
			return w.Error()
		}
		if err != nil {
			return err
		}
		if err := w.Write(cells); err != nil {
			return err
		}
	}
}

// isNewFile reports whether out is an empty regular file, as after a shell's > redirection.
func isNewFile(out io.Writer) bool {
	file, isFile := out.(*os.File)
	if !isFile {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode().IsRegular() && info.Size() == 0
}

// markedWriter writes a mark before the first bytes, so that a command that fails at once leaves an empty file.
type markedWriter struct {
	io.Writer
	mark string
}

func (w *markedWriter) Write(b []byte) (int, error) {
	if w.mark != "" {
		if _, err := io.WriteString(w.Writer, w.mark); err != nil {
			return 0, err
		}
		w.mark = ""
	}
	return w.Writer.Write(b)
}

// NoFormula puts an apostrophe before a text that a spreadsheet would treat as a formula.
func NoFormula(text string) string {
	first, _ := utf8.DecodeRuneInString(strings.TrimLeftFunc(text, unicode.IsSpace))
	if strings.ContainsRune("=+-@＝＋－＠", first) {
		return "'" + text
	}
	return text
}
