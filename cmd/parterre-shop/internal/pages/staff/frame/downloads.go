package frame

import (
	"io"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
)

// SendPDF sends tickets that a browser shows, or returns the error of making them.
func SendPDF(v *Visit, pdf []byte, err error) error {
	if err != nil {
		return err
	}
	if pdf == nil {
		return Refuse(http.StatusNotFound, "This order has no tickets to print.")
	}
	v.W.Header().Set("Content-Type", "application/pdf")
	_, _ = v.W.Write(pdf) // the browser has gone
	return nil
}

// SendCSV sends a table as a spreadsheet reads it in the country of the browser's language.
func SendCSV(v *Visit, name string, table *reports.Table) error {
	return StreamCSV(v, name, table.WriteCSV)
}

// StreamCSV works like SendCSV, for rows that are read while they are sent.
func StreamCSV(v *Visit, name string, write func(io.Writer, reports.Dialect) error) error {
	v.W.Header().Add("Vary", "Accept-Language")
	return SendFile(v, name+".csv", "text/csv; charset=utf-8", func(out io.Writer) error {
		return write(out, reports.DialectOf(v.R.Header.Get("Accept-Language")))
	})
}

// SendXLSX sends a table as a workbook.
func SendXLSX(v *Visit, name string, table *reports.Table) error {
	return SendFile(v, name+".xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", table.WriteXLSX)
}

// SendFile sends a file as a download. If it cannot be written to its end, the connection is broken off, so that the
// browser does not take a part for the whole.
func SendFile(v *Visit, name, kind string, write func(io.Writer) error) error {
	v.W.Header().Set("Content-Type", kind)
	v.W.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	if err := write(v.W); err != nil {
		v.Log.Info("a report was not sent", "report", name, "error", err)
		panic(http.ErrAbortHandler)
	}
	return nil
}
