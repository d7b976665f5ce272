package einvoice

import (
	"cmp"
	"encoding/xml"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// MediaType is the type of an e-invoice's file.
const MediaType = "application/xml"

// Paper is an invoice or a credit note, with what its PDF file says beside it.
type Paper struct {
	*sale.Invoice
	*i18n.Words
	Day       time.Time       // on which it was written
	Corrected []*sale.Invoice // by a credit note
	Notes     []string
	Terms     string // say what is to be paid and how, or what comes back
	Reference string // for a transfer
	// UnpaidBefore stands in for the Facts that a credit note of an earlier version lacks.
	UnpaidBefore int64
	// Credited is what the earlier credit notes have said that the buyer is yet to get.
	Credited int64
}

// XML returns the e-invoice; nil = there is none, and [Check] says why. The same paper gives the same bytes.
func (p *Paper) XML() []byte {
	if Check(p.Invoice) != nil {
		return nil
	}
	const space = "urn:un:unece:uncefact:data:standard:"
	s := p.sums()
	var trade []*element
	for k := range s.lines {
		trade = append(trade, p.line(s, k))
	}
	trade = append(trade, p.agreement(s), p.delivery(), p.settlement(s))
	root := parent("rsm:CrossIndustryInvoice",
		parent("rsm:ExchangedDocumentContext",
			parent("GuidelineSpecifiedDocumentContextParameter", text("ID", "urn:cen.eu:en16931:2017"))),
		p.head(), parent("rsm:SupplyChainTradeTransaction", trade...)).
		with("xmlns:rsm", space+"CrossIndustryInvoice:100").
		with("xmlns:ram", space+"ReusableAggregateBusinessInformationEntity:100").
		with("xmlns:udt", space+"UnqualifiedDataType:100")
	file, _ := xml.MarshalIndent(root, "", " ") // of texts only
	return slices.Concat([]byte(xml.Header), file, []byte("\n"))
}

func (p *Paper) head() *element {
	const invoice, creditNote = "380", "381"
	kind := invoice
	if p.IsCredit() {
		kind = creditNote
	}
	written := day("IssueDateTime", p.Day.Format(time.DateOnly))
	parts := []*element{text("ID", p.Printed), text("TypeCode", kind), written}
	for _, note := range p.Notes {
		parts = append(parts, parent("IncludedNote", text("Content", note)))
	}
	return parent("rsm:ExchangedDocument", parts...)
}

func (p *Paper) line(s *sums, k int) *element {
	const piece, priceDecimals = "C62", 6
	l := &s.lines[k]
	price := big.NewRat(l.net, l.quantity*int64(math.Pow10(i18n.Decimals(p.Currency)))).FloatString(priceDecimals)
	return parent("IncludedSupplyChainTradeLineItem",
		parent("AssociatedDocumentLineDocument", text("LineID", strconv.Itoa(k+1))),
		parent("SpecifiedTradeProduct", text("Name", l.name)),
		parent("SpecifiedLineTradeAgreement", parent("NetPriceProductTradePrice",
			text("ChargeAmount", strings.TrimSuffix(strings.TrimRight(price, "0"), ".")))),
		parent("SpecifiedLineTradeDelivery",
			text("BilledQuantity", strconv.FormatInt(l.quantity, 10)).with("unitCode", piece)),
		parent("SpecifiedLineTradeSettlement",
			parent("ApplicableTradeTax", text("TypeCode", "VAT"), s.category(l.rate), s.percent(l.rate)),
			period(l.day, l.day),
			parent("SpecifiedTradeSettlementLineMonetarySummation", p.amount("LineTotalAmount", l.net))))
}

func (s *sums) category(rate int) *element {
	if rate > 0 {
		return text("CategoryCode", taxed)
	}
	return text("CategoryCode", s.untaxed)
}

func (s *sums) percent(rate int) *element {
	if s.untaxed == outside {
		return nil
	}
	return text("RateApplicablePercent", shows.FormatRate(rate))
}

// agreement names seller and buyer. A number that cannot stand as a VAT number becomes the party's identifier. The
// standard wants the seller identified, so a house without any number is known by its IBAN.
func (p *Paper) agreement(s *sums) *element {
	party := func(name string, a *remittance.Address, taxNumber, otherID string) *element {
		vatNumber, id := asVATNumber(a.VATNumber), ""
		if vatNumber == "" || s.untaxed == outside {
			vatNumber, id = "", cmp.Or(a.VATNumber, taxNumber, otherID)
		}
		return parent(name, text("ID", id), text("Name", a.Name),
			parent("PostalTradeAddress", text("PostcodeCode", a.Postcode), text("LineOne", a.Street),
				text("LineTwo", a.Extra), text("CityName", a.Town), text("CountryID", countryCode(a.Country))),
			parent("SpecifiedTaxRegistration", text("ID", vatNumber).with("schemeID", "VA")),
			parent("SpecifiedTaxRegistration", text("ID", taxNumber).with("schemeID", "FC")))
	}
	seller, taxNumber := &p.Account.Address, p.Account.TaxNumber
	if taxNumber == "" && asVATNumber(seller.VATNumber) == "" { // earlier versions had one field for both
		taxNumber = seller.VATNumber
	}
	return parent("ApplicableHeaderTradeAgreement",
		party("SellerTradeParty", seller, taxNumber, p.Account.IBAN), party("BuyerTradeParty", &p.To, "", ""),
		parent("SellerOrderReferencedDocument", text("IssuerAssignedID", p.Purchase)),
		parent("BuyerOrderReferencedDocument", text("IssuerAssignedID", p.To.OrderNumber)))
}

func (p *Paper) delivery() *element {
	const name = "ApplicableHeaderTradeDelivery"
	if first, last := p.Service(); first != "" && first == last {
		return parent(name, parent("ActualDeliverySupplyChainEvent", day("OccurrenceDateTime", first)))
	}
	return named(name) // the schema wants it
}

func (p *Paper) settlement(s *sums) *element {
	const transfer = "30"
	var reference, means, dueDay, rounding, corrected *element
	if !p.IsCredit() && s.due > 0 {
		reference = text("PaymentReference", p.Reference)
		means = parent("SpecifiedTradeSettlementPaymentMeans", text("TypeCode", transfer),
			parent("PayeePartyCreditorFinancialAccount",
				text("IBANID", p.Account.IBAN), text("AccountName", p.Account.Payee().Name)))
		if p.PayUntil > 0 {
			dueDay = day("DueDateDateTime", time.UnixMilli(p.PayUntil).In(p.Day.Location()).Format(time.DateOnly))
		}
	}
	if rest := s.total - s.net - s.vat; rest != 0 {
		rounding = p.amount("RoundingAmount", rest)
	}
	if len(p.Corrected) > 0 { // the schema has room for one; the notes name all
		corrected = parent("InvoiceReferencedDocument", text("IssuerAssignedID", p.Corrected[0].Printed))
	}
	parts := []*element{reference, text("InvoiceCurrencyCode", p.Currency), means}
	for _, g := range s.groups {
		parts = append(parts, parent("ApplicableTradeTax", p.amount("CalculatedAmount", g.vat), text("TypeCode", "VAT"),
			text("ExemptionReason", p.whyNoVAT(g.rate)), p.amount("BasisAmount", g.net),
			s.category(g.rate), s.percent(g.rate)))
	}
	return parent("ApplicableHeaderTradeSettlement", append(parts, period(p.Service()),
		parent("SpecifiedTradePaymentTerms", text("Description", p.Terms), dueDay),
		parent("SpecifiedTradeSettlementHeaderMonetarySummation",
			p.amount("LineTotalAmount", s.net), p.amount("TaxBasisTotalAmount", s.net),
			p.amount("TaxTotalAmount", s.vat).with("currencyID", p.Currency), rounding,
			p.amount("GrandTotalAmount", s.net+s.vat), p.amount("TotalPrepaidAmount", s.total-s.due),
			p.amount("DuePayableAmount", s.due)),
		corrected)...)
}

// whyNoVAT returns the reasons for all lines of the rate 0: the standard has one group for them.
func (p *Paper) whyNoVAT(rate int) string {
	if rate > 0 {
		return ""
	}
	var reasons []string
	if p.HasExempt() {
		reasons = append(reasons, cmp.Or(p.Account.Exemption, p.T("einvoice_no_vat")))
	}
	if slices.ContainsFunc(p.Lines, func(l sale.InvoiceLine) bool { return l.IsUntaxed }) {
		reasons = append(reasons, p.T("einvoice_outside_vat"))
	}
	return cmp.Or(strings.Join(reasons, "\n"), p.T("einvoice_no_vat"))
}

func (p *Paper) amount(name string, amount int64) *element {
	return text(name, i18n.Decimal(amount, p.Currency))
}

// day returns an element for a day that is written as 2027-03-26.
func day(name, day string) *element {
	const yearMonthDay = "102"
	return parent(name, text("udt:DateTimeString", strings.ReplaceAll(day, "-", "")).with("format", yearMonthDay))
}

func period(first, last string) *element {
	return parent("BillingSpecifiedPeriod", day("StartDateTime", first), day("EndDateTime", last))
}

// element is a part of the file; nil = it is left out. The standard allows no empty elements.
type element struct {
	XMLName    xml.Name
	Attributes []xml.Attr `xml:",any,attr"`
	Text       string     `xml:",chardata"`
	Children   []*element
}

// named returns an empty element. A name without a prefix gets that of most elements.
func named(name string) *element {
	if !strings.Contains(name, ":") {
		name = "ram:" + name
	}
	return &element{XMLName: xml.Name{Local: name}}
}

func text(name, value string) *element {
	e := named(name)
	e.Text = strings.TrimSpace(value)
	if e.Text == "" {
		return nil
	}
	return e
}

func parent(name string, children ...*element) *element {
	e := named(name)
	e.Children = slices.DeleteFunc(children, func(c *element) bool { return c == nil })
	if len(e.Children) == 0 {
		return nil
	}
	return e
}

func (e *element) with(attribute, value string) *element {
	if e != nil {
		e.Attributes = append(e.Attributes, xml.Attr{Name: xml.Name{Local: attribute}, Value: value})
	}
	return e
}
