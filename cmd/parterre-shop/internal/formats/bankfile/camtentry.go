package bankfile

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// entry is a booking in camt, versions 2 to 8 and later.
type entry struct {
	Amount    amount `xml:"Amt"`
	Direction string `xml:"CdtDbtInd"`
	Reversal  string `xml:"RvslInd"`
	State     struct {
		Plain string `xml:",chardata"`
		Code  string `xml:"Cd"` // since version 7
	} `xml:"Sts"`
	Day       string `xml:"BookgDt>Dt"`
	Moment    string `xml:"BookgDt>DtTm"`
	ValueDay  string `xml:"ValDt>Dt"`
	ValueTime string `xml:"ValDt>DtTm"`
	Name      string `xml:"AcctSvcrRef"`
	Kind      string `xml:"BkTxCd>Domn>Fmly>SubFmlyCd"`
	Elsewhere string `xml:"AddtlInfInd>MsgNmId"` // the format that has the details
	Sent      amount `xml:"AmtDtls>InstdAmt>Amt"`
	Batches   []struct {
		Count int `xml:"NbOfTxs"`
	} `xml:"NtryDtls>Btch"`
	Details []*details `xml:"NtryDtls>TxDtls"`
	Text    string     `xml:"AddtlNtryInf"`
}

// returned is the kind of an entry or a payment that has come back.
const returned = "RRTN"

// details are one payment of an entry.
type details struct {
	Amount     amount    `xml:"Amt"`
	Moved      amount    `xml:"AmtDtls>TxAmt>Amt"` // version 2 has only this one
	Exchanged  amount    `xml:"AmtDtls>CntrValAmt>Amt"`
	Sent       amount    `xml:"AmtDtls>InstdAmt>Amt"`
	Direction  string    `xml:"CdtDbtInd"`
	Name       string    `xml:"Refs>AcctSvcrRef"`
	UETR       string    `xml:"Refs>UETR"`
	ID         string    `xml:"Refs>TxId"`
	EndToEnd   string    `xml:"Refs>EndToEndId"`
	Payer      party     `xml:"RltdPties>Dbtr"`
	OnBehalf   party     `xml:"RltdPties>UltmtDbtr"`
	Payee      party     `xml:"RltdPties>Cdtr"`
	IBAN       string    `xml:"RltdPties>DbtrAcct>Id>IBAN"`
	References []string  `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
	Remarks    []string  `xml:"RmtInf>Strd>AddtlRmtInf"`
	Lines      []string  `xml:"RmtInf>Ustrd"`
	Kind       string    `xml:"BkTxCd>Domn>Fmly>SubFmlyCd"`
	Return     *struct{} `xml:"RtrInf"`
	Text       string    `xml:"AddtlTxInf"`
}

type party struct {
	Name  string `xml:"Nm"`
	Name7 string `xml:"Pty>Nm"` // since version 7
}

type amount struct {
	Text     string `xml:",chardata"`
	Currency string `xml:"Ccy,attr"`
}

// minor returns the amount in minor units. XML has a point before the fraction, so 1.250 has one meaning.
func (a amount) minor() (int64, error) { return fixedAmount(a.Text, ".", a.Currency) }

// camtDay reads a day, or the day of a moment; it is zero if the text is empty.
func camtDay(written string) (day time.Time, err error) {
	written = strings.TrimSpace(written)
	if written != "" {
		if day, err = time.Parse(time.DateOnly, written[:min(len(written), len(time.DateOnly))]); err != nil {
			return day, wrongDay(written)
		}
	}
	return day, nil
}

// row returns the entry as a row without its details.
func (e *entry) row() (r Row, err error) {
	direction := strings.TrimSpace(e.Direction)
	if direction != "CRDT" && direction != "DBIT" {
		return r, errNoDirection
	}

	r = Row{Currency: e.Amount.Currency, IsDebit: direction == "DBIT", Names: names(e.Name), Text: joined(e.Text)}
	r.IsReversal = isTrue(e.Reversal) || strings.TrimSpace(e.Kind) == returned || terms.ReversalText.MatchString(r.Text)
	if r.Amount, err = e.Amount.minor(); err != nil {
		return r, err
	}

	r.ValueDay, _ = camtDay(cmp.Or(e.ValueDay, e.ValueTime))
	r.Day, err = camtDay(cmp.Or(e.Day, e.Moment))
	if err != nil {
		return r, err
	}
	if r.Day.IsZero() && e.state() == "BOOK" {
		r.Day = r.ValueDay // the standard lets a bank leave out the day of the booking
	}

	switch state := e.state(); {
	case state == "BOOK" && !r.Day.IsZero():
		r.State = Booked
	case state == "BOOK", state == "PDNG", state == "FUTR":
		r.State = Pending
	}
	return r, nil
}

func (e *entry) state() string { return strings.TrimSpace(e.State.Plain + e.State.Code) }

func (c *camtStatement) addEntry(e *entry, line int, s *Statement) error {
	r, err := e.row()
	if err != nil {
		return err
	}
	r.Line, r.Format, r.Account = line, c.format, c.accountName()
	if own := strings.TrimSpace(c.account.Currency); own != "XXX" && terms.Either(own, r.Currency) == terms.Unclear {
		r.doubt(hasNoClearCurrency)
	}
	c.currency = terms.Either(c.currency, r.Currency)
	if e.state() == "BOOK" {
		c.sum, c.hasDebits = c.sum+r.signed(), c.hasDebits || r.IsDebit
	}
	count := 0
	for _, batch := range e.Batches {
		count += batch.Count
	}
	lacksAmount := func(d *details) bool { return d.amountIn(r.Currency).Text == "" }
	switch {
	case len(e.Details) <= 1 && count <= 1:
		e.addOne(r, s)
	case len(e.Details) <= 1 || slices.ContainsFunc(e.Details, lacksAmount):
		texts := []string{r.Text}
		for _, d := range e.Details {
			texts = append(texts, d.text())
		}
		r.IsSum, r.Text = true, joined(texts...)
		s.add(&r)
	default:
		return e.addDetails(r, s)
	}
	return nil
}

// addOne adds an entry of one payment, which has the amount in the account's currency.
func (e *entry) addOne(r Row, s *Statement) {
	d := &details{}
	if len(e.Details) > 0 {
		d = e.Details[0]
	}
	r.IsSum = (e.Batches != nil || strings.Contains(e.Elsewhere, "054") || terms.SumText.MatchString(r.Text)) &&
		d.payer()+joined(d.References...)+joined(d.Lines...) == ""
	if len(d.References)+len(d.Lines) == 0 {
		d.Remarks = append(d.Remarks, e.Text)
	}
	d.describe(&r)
	r.Names = names(d.Name, e.Name, d.UETR, d.ID)
	r.compare(d.Amount, d.Moved, d.Sent, e.Sent)
	if own := strings.TrimSpace(d.Direction); own != "" && own != strings.TrimSpace(e.Direction) {
		r.doubt(contradictsItself)
	}
	r.Former = e.former(&r, d, e.Amount)
	s.add(&r)
}

// addDetails adds a row for each payment of an entry. If they do not add up to it they get a doubt, and what the entry
// has beyond them is a sum.
func (e *entry) addDetails(whole Row, s *Statement) (err error) {
	rows := make([]Row, len(e.Details))
	rest, isComparable := whole.signed(), true
	for i, d := range e.Details {
		r, sum := &rows[i], d.amountIn(whole.Currency)
		*r = whole
		if r.Amount, err = sum.minor(); err != nil {
			return err
		}
		r.Currency, r.Names, r.Batch = sum.Currency, names(d.Name, d.UETR, d.ID), strings.TrimSpace(e.Name)
		if own := strings.TrimSpace(d.Direction); own != "" {
			r.IsDebit = own != "CRDT"
		}
		d.describe(r)
		if r.IsDebit == whole.IsDebit {
			r.Former = e.former(r, d, cmp.Or(d.Amount, d.Moved))
		}
		r.compare(d.Amount, d.Moved, d.Sent)
		if r.Currency != whole.Currency {
			r.doubt(wasExchanged)
			isComparable = false
		}
		rest -= r.signed()
	}
	for i := range rows {
		if rest != 0 || !isComparable {
			rows[i].doubt(missesDetails)
		}
		s.add(&rows[i])
	}
	if isComparable && rest != 0 && rest < 0 == whole.IsDebit {
		whole.Amount, whole.IsSum = max(rest, -rest), true
		whole.doubt(missesDetails)
		s.add(&whole)
	}
	return nil
}

// compare doubts a row if its payment has other amounts, too.
func (r *Row) compare(others ...amount) {
	for _, other := range others {
		switch minor, err := other.minor(); {
		case other.Text == "", err == nil && minor == 0:
		case other.Currency != r.Currency:
			r.doubt(wasExchanged)
		case err != nil || minor != r.Amount:
			r.doubt(lacksCharges)
		}
	}
}

// amountIn returns the payment's amount in a currency, or else in any.
func (d *details) amountIn(currency string) amount {
	for _, a := range []amount{d.Amount, d.Moved, d.Exchanged} {
		if a.Currency == currency {
			return a
		}
	}
	return cmp.Or(d.Amount, d.Moved)
}

// describe gives a row the payment's words.
func (d *details) describe(r *Row) {
	r.Payer, r.Text, r.Reference = d.payer(), d.text(), joined(d.References...)
	r.IsReversal = r.IsReversal || d.Return != nil || strings.TrimSpace(d.Kind) == returned
	if r.IsDebit && !r.IsReversal {
		r.Payer = joined(d.Payee.Name, d.Payee.Name7)
	}
}

// payer and text are also what version 0.3.0 stored.
func (d *details) payer() string {
	return joined(d.OnBehalf.Name, d.OnBehalf.Name7, d.Payer.Name, d.Payer.Name7, d.IBAN)
}

func (d *details) text() string {
	if d.EndToEnd == "NOTPROVIDED" {
		d.EndToEnd = ""
	}
	return joined(slices.Concat(d.References, []string{strings.Join(d.Lines, " "), d.Text, d.EndToEnd}, d.Remarks)...)
}

// former returns the transfer that version 0.3.0 made of a payment; nil = it made none.
func (e *entry) former(r *Row, d *details, sum amount) *Transfer {
	minor, err := sum.minor()
	if err != nil || minor == 0 || e.state() != "BOOK" || r.IsDebit != isTrue(e.Reversal) || r.Format == "camt.052" {
		return nil
	}
	if r.IsDebit {
		minor = -minor
	}
	return &Transfer{
		Day: r.Day, Amount: minor, Currency: sum.Currency, Payer: d.payer(), Text: r.Text,
		Format: r.Format, Name: strings.TrimSpace(cmp.Or(d.Name, e.Name)),
	}
}
