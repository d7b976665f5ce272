package orders

import (
	"io"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/einvoice"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// withInvoice reads the invoice that the path names for a handler, also if its event was deleted since.
func withInvoice(handle func(*frame.Visit, *ticket.Invoice) error) func(*frame.Visit) error {
	return func(v *frame.Visit) error {
		number, p, err := frame.ReadInvoiceOwner(v)
		if err != nil {
			return err
		}
		invoice, err := v.Tickets.Invoice(v.R.Context(), p, number)
		if err != nil {
			return err
		}
		return handle(v, invoice)
	}
}

func sendInvoice(v *frame.Visit, i *ticket.Invoice) error {
	file, err := v.Tickets.InvoicePDF(v.R.Context(), i)
	if err != nil {
		return err
	}
	return sendBytes(v, i.FileName(), "application/pdf", file)
}

func sendEInvoice(v *frame.Visit, i *ticket.Invoice) error {
	if why := i.WhyNoXML(); why != nil {
		return frame.Refuse(http.StatusNotFound, "%s", why)
	}
	return sendBytes(v, i.XMLName(), einvoice.MediaType, i.XML())
}

func sendBytes(v *frame.Visit, name, kind string, file []byte) error {
	return frame.SendFile(v, name, kind, func(out io.Writer) error {
		_, err := out.Write(file)
		return err
	})
}

func showInvoice(v *frame.Visit, i *ticket.Invoice) error {
	return v.ShowTitled("invoice", i.Title(), i)
}

// HasXML reports whether an invoice of the list has an e-invoice.
func (*invoicesPage) HasXML(i sale.Invoice) bool { return einvoice.Check(&i) == nil }
