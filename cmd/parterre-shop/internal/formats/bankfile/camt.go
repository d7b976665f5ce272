package bankfile

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// camtStatement is what a report (camt.052), a statement (camt.053) or a notification (camt.054) of ISO 20022 says of
// one account, beside its entries.
type camtStatement struct {
	line    int
	format  string
	account struct {
		IBAN     string `xml:"Id>IBAN"`
		Other    string `xml:"Id>Othr>Id"`
		Other1   string `xml:"Id>PrtryAcct>Id"` // in version 1
		Currency string `xml:"Ccy"`
	}
	balances  []camtBalance
	isPage    bool   // its balances may be those of all pages
	sum       int64  // of the booked entries
	hasDebits bool   // among those
	currency  string // of the entries
	firstRow  int
}

type camtBalance struct {
	Kind      string `xml:"Tp>CdOrPrtry>Cd"`
	Amount    amount `xml:"Amt"`
	Direction string `xml:"CdtDbtInd"`
	Day       string `xml:"Dt>Dt"`
	Time      string `xml:"Dt>DtTm"`
}

// day returns the day of a balance, or the zero time.
func (b *camtBalance) day() time.Time {
	return balanceDay(time.DateOnly, strings.TrimSpace(cmp.Or(b.Day, b.Time)))
}

// accountName returns the statement's account as a [Row] has it.
func (c *camtStatement) accountName() string {
	return accountOf(cmp.Or(c.account.IBAN, c.account.Other, c.account.Other1))
}

var formats = map[string]string{
	"BkToCstmrAcctRpt": "camt.052", "BkToCstmrStmt": "camt.053", "BkToCstmrDbtCdtNtfctn": "camt.054",
}

func (f *File) readCamt(text []byte, s *Statement) error {
	count := func(mark string) int { return bytes.Count(text, []byte(mark)) }
	// Details are counted before they are read, since each takes memory. Each has two tags, unless it is empty.
	if f.count(0, count("<")-count("</")+count("=")) != nil || count("TxDtls") > 2*maxEntries ||
		count("Ntry/>") > maxEntries || count("Bal>")+count("Bal/>") > 2*maxEntries {
		return errTooMany
	}
	decoder := xml.NewDecoder(bytes.NewReader(text))
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // it is UTF-8 by now
	c, isPage := &camtStatement{}, false
	for {
		token, err := decoder.Token()
		switch {
		case c.format == "" && err != nil:
			return errFormat
		case errors.Is(err, io.EOF):
			c.check(s)
			return nil
		case err != nil:
			return errDamaged
		}
		start, _ := token.(xml.StartElement)
		line, _ := decoder.InputPos()
		format := formats[strings.TrimSuffix(start.Name.Local, "V01")]
		switch name := start.Name.Local; {
		case format != "", c.format != "" && (name == "Stmt" || name == "Rpt" || name == "Ntfctn"):
			c.check(s)
			isPage = isPage && format == ""
			*c = camtStatement{line: line, format: cmp.Or(format, c.format), isPage: isPage, firstRow: len(s.Rows)}
		case c.format == "":
		case strings.HasSuffix(name, "Pgntn"):
			var page struct{ PgNb, LastPgInd string }
			err = decoder.DecodeElement(&page, &start)
			c.isPage = c.isPage || numberOf(strings.TrimSpace(page.PgNb)) > 1 || !isTrue(page.LastPgInd)
			isPage = isPage || c.isPage && name == "MsgPgntn"
		case name == "Acct":
			err = decoder.DecodeElement(&c.account, &start)
		case name == "Bal":
			c.balances = append(c.balances, camtBalance{})
			err = decoder.DecodeElement(&c.balances[len(c.balances)-1], &start)
			s.ignore(line, isBalance)
		case name == "Ntry":
			e := &entry{}
			if decoder.DecodeElement(e, &start) != nil {
				return errDamaged
			}
			if err := f.count(max(1, len(e.Details)), 0); err != nil {
				return err
			}
			if len(e.Name) > maxName {
				return errDamaged
			}
			if err := c.addEntry(e, line, s); err != nil {
				return &LineError{Line: line, Err: err}
			}
		}
		if err != nil {
			return errDamaged
		}
	}
}

func isTrue(text string) bool {
	text = strings.ToLower(strings.TrimSpace(text))
	return text == "true" || text == "1" || text == "yes"
}

// check compares a statement's entries with its balances. If it has credits only and the last balance is lower than
// they explain, a filter has left out the debits: that makes no credit less certain.
func (c *camtStatement) check(s *Statement) {
	var openings, closings []int64
	var opened, closed time.Time
	for _, b := range c.balances {
		amount, err := b.Amount.minor()
		if err != nil {
			continue
		}
		if strings.TrimSpace(b.Direction) == "DBIT" {
			amount = -amount
		}
		switch kind := strings.TrimSpace(b.Kind); {
		case terms.Either(c.currency, b.Amount.Currency) == terms.Unclear:
		case kind == "OPBD" || kind == "PRCD":
			openings = append(openings, amount)
			opened = b.day()
		case kind == "CLBD":
			closings = append(closings, amount)
			closed = b.day()
		}
	}
	if c.isPage || c.currency == terms.Unclear || closings == nil {
		return
	}

	explained := closings[len(closings)-1] - c.sum
	isFiltered := func(opening int64) bool { return opening > explained && !c.hasDebits }
	if slices.Contains(openings, explained) {
		s.setEnds(c.firstRow, explained, explained+c.sum)
	} else if openings != nil && !slices.ContainsFunc(openings, isFiltered) {
		s.doubtFrom(c.firstRow, c.line)
		return
	}

	if c.format != "camt.054" {
		s.coverBalances(c.accountName(), opened, closed, c.firstRow, c.format == "camt.052")
	}
}
