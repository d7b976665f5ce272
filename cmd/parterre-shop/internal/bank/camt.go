package bank

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// entry is a booking in a statement (camt.053) or a notification (camt.054) of ISO 20022, versions 2 to 8.
type entry struct {
	Amount     amount `xml:"Amt"`
	Direction  string `xml:"CdtDbtInd"`
	IsReversal bool   `xml:"RvslInd"`
	State      struct {
		Plain string `xml:",chardata"`
		Code  string `xml:"Cd"` // since version 7
	} `xml:"Sts"`
	Day       string    `xml:"BookgDt>Dt"`
	Moment    string    `xml:"BookgDt>DtTm"`
	ValueDay  string    `xml:"ValDt>Dt"`
	ValueTime string    `xml:"ValDt>DtTm"`
	Name      string    `xml:"AcctSvcrRef"`
	Count     int       `xml:"NtryDtls>Btch>NbOfTxs"`
	Details   []details `xml:"NtryDtls>TxDtls"`
	Text      string    `xml:"AddtlNtryInf"`
}

// details are one transfer of an entry.
type details struct {
	Amount     amount   `xml:"Amt"`
	Moved      amount   `xml:"AmtDtls>TxAmt>Amt"` // version 2 has only this one
	Direction  string   `xml:"CdtDbtInd"`
	Name       string   `xml:"Refs>AcctSvcrRef"`
	EndToEnd   string   `xml:"Refs>EndToEndId"`
	Payer      string   `xml:"RltdPties>Dbtr>Nm"`
	PayerParty string   `xml:"RltdPties>Dbtr>Pty>Nm"` // since version 7
	OnBehalf   string   `xml:"RltdPties>UltmtDbtr>Nm"`
	OnBehalf7  string   `xml:"RltdPties>UltmtDbtr>Pty>Nm"`
	IBAN       string   `xml:"RltdPties>DbtrAcct>Id>IBAN"`
	References []string `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
	Remarks    []string `xml:"RmtInf>Strd>AddtlRmtInf"`
	Lines      []string `xml:"RmtInf>Ustrd"`
	Text       string   `xml:"AddtlTxInf"`
}

type amount struct {
	Text     string `xml:",chardata"`
	Currency string `xml:"Ccy,attr"`
}

// minor returns the amount in minor units. XML has a point before the fraction, so 1.250 has one meaning.
func (a amount) minor() (int64, error) {
	text := strings.TrimSpace(a.Text)
	whole, fraction, _ := strings.Cut(strings.TrimPrefix(text, "+"), ".")
	minor, fits := typed.Number{Whole: cmp.Or(whole, "0"), Fraction: fraction}.Scaled(words.Decimals(a.Currency))
	if !fits || minor < 0 || minor > maxAmount || text == "" || len(a.Currency) != len("CHF") {
		return 0, wrongAmount(strings.TrimSpace(text + " " + a.Currency))
	}
	return minor, nil
}

var formats = map[string]string{"BkToCstmrStmt": "camt.053", "BkToCstmrDbtCdtNtfctn": "camt.054"}

func (f *File) readCamt(text []byte) (found []Transfer, err error) {
	count := func(mark string) int { return bytes.Count(text, []byte(mark)) }
	// Details are counted before they are read, since each takes memory. Each has two tags, unless it is empty.
	if f.count(0, count("<")-count("</")+count("=")) != nil || count("TxDtls") > 2*maxEntries {
		return nil, errTooMany
	}
	decoder, format := xml.NewDecoder(bytes.NewReader(text)), ""
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // it is UTF-8 by now
	for {
		token, err := decoder.Token()
		switch {
		case format == "" && err != nil:
			return nil, errFormat
		case errors.Is(err, io.EOF):
			return found, nil
		case err != nil:
			return nil, errDamaged
		}
		start, _ := token.(xml.StartElement)
		if format = cmp.Or(formats[start.Name.Local], format); format == "" || start.Name.Local != "Ntry" {
			continue
		}
		e := &entry{}
		if decoder.DecodeElement(e, &start) != nil {
			return nil, errDamaged
		}
		if err := f.count(max(1, len(e.Details)), 0); err != nil {
			return nil, err
		}
		more, err := f.transfersOf(e, format)
		if err != nil {
			return nil, err
		}
		found = append(found, more...)
	}
}

// transfersOf returns the transfers of an entry: money that has arrived, or the reversal of such money.
func (f *File) transfersOf(e *entry, format string) (found []Transfer, err error) {
	direction := strings.TrimSpace(e.Direction)
	if strings.TrimSpace(e.State.Plain+e.State.Code) != "BOOK" || (direction == "CRDT") == e.IsReversal {
		return nil, nil
	}
	written := strings.TrimSpace(cmp.Or(e.Day, e.Moment, e.ValueDay, e.ValueTime))
	day, err := time.Parse(time.DateOnly, written[:min(len(written), len(time.DateOnly))])
	if err != nil {
		return nil, wrongDay(written)
	}
	if len(e.Details) <= 1 && e.Count <= 1 { // the entry has the amount in the account's currency
		e.Details = append(e.Details, details{})[:1]
		e.Details[0].Amount, e.Details[0].Direction = e.Amount, ""
		if d := &e.Details[0]; len(d.References)+len(d.Lines) == 0 {
			d.Remarks = append(d.Remarks, e.Text)
		}
	}
	lacksAmount := func(d details) bool { return cmp.Or(d.Amount, d.Moved).Text == "" }
	if len(e.Details) < min(e.Count, 2) || slices.ContainsFunc(e.Details, lacksAmount) {
		f.Sums++
		return nil, nil
	}
	for i := range e.Details {
		d := &e.Details[i]
		if own := strings.TrimSpace(d.Direction); own != "" && own != direction {
			continue
		}
		sum := cmp.Or(d.Amount, d.Moved)
		t := Transfer{Day: day, Currency: sum.Currency, Format: format, Name: strings.TrimSpace(cmp.Or(d.Name, e.Name))}
		if t.Amount, err = sum.minor(); err != nil {
			return nil, err
		}
		if e.IsReversal {
			t.Amount = -t.Amount
		}
		t.Payer, t.Text = joined(d.OnBehalf, d.OnBehalf7, d.Payer, d.PayerParty, d.IBAN), d.text()
		if len(t.Name) > maxName || len(t.Payer)+len(t.Text) > maxText {
			return nil, errDamaged
		}
		found = append(found, t)
	}
	return found, nil
}

func (d *details) text() string {
	if d.EndToEnd == "NOTPROVIDED" {
		d.EndToEnd = ""
	}
	return joined(slices.Concat(d.References, []string{strings.Join(d.Lines, " "), d.Text, d.EndToEnd}, d.Remarks)...)
}
