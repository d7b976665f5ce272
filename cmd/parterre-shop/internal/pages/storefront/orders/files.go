package orders

import "github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"

func sendPDF(v *site.Visit, page *orderPage) error {
	if len(page.Tickets) == 0 {
		return site.ErrNotFound
	}
	pdf, err := v.Tickets.PDF(v.R.Context(), page.Order)
	return v.SendFile("application/pdf", pdf, err)
}

func sendReceipt(v *site.Visit, page *orderPage) error {
	if !page.HasReceipt() {
		return site.ErrNotFound
	}
	pdf, err := v.Tickets.Receipt(v.R.Context(), page.Order)
	return v.SendFile("application/pdf", pdf, err)
}

func sendCalendar(v *site.Visit, page *orderPage) error {
	if page.SoldAt == 0 {
		return site.ErrNotFound
	}
	return v.SendFile("text/calendar; charset=utf-8", page.Calendar(), nil)
}
