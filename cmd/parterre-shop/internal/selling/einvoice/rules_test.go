package einvoice_test

import (
	"encoding/xml"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"testing"
)

// cents is an amount of a file, in hundredths. One with more decimals cannot be read (BR-DEC).
type cents int64

var twoDecimals = regexp.MustCompile(`^-?\d+(\.\d\d?)?$`)

func (c *cents) UnmarshalText(text []byte) error {
	if !twoDecimals.Match(text) {
		return strconv.ErrSyntax
	}
	number, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return err
	}
	*c = cents(math.Round(number * 100))
	return nil
}

type tax struct {
	CalculatedAmount, BasisAmount cents
	CategoryCode, ExemptionReason string
	RateApplicablePercent         *cents
}

type party struct {
	ID, Name string
	Country  string `xml:"PostalTradeAddress>CountryID"`
	Numbers  []struct {
		Scheme string `xml:"schemeID,attr"`
		Text   string `xml:",chardata"`
	} `xml:"SpecifiedTaxRegistration>ID"`
}

func (p *party) number(scheme string) string {
	for _, n := range p.Numbers {
		if n.Scheme == scheme {
			return n.Text
		}
	}
	return ""
}

// received is an e-invoice as its recipient reads it.
type received struct {
	Number string `xml:"ExchangedDocument>ID"`
	Kind   string `xml:"ExchangedDocument>TypeCode"`
	Lines  []struct {
		Name     string  `xml:"SpecifiedTradeProduct>Name"`
		Price    float64 `xml:"SpecifiedLineTradeAgreement>NetPriceProductTradePrice>ChargeAmount"`
		Quantity float64 `xml:"SpecifiedLineTradeDelivery>BilledQuantity"`
		Tax      tax     `xml:"SpecifiedLineTradeSettlement>ApplicableTradeTax"`
		Net      cents   `xml:"SpecifiedLineTradeSettlement>SpecifiedTradeSettlementLineMonetarySummation>LineTotalAmount"`
	} `xml:"SupplyChainTradeTransaction>IncludedSupplyChainTradeLineItem"`
	Seller     party `xml:"SupplyChainTradeTransaction>ApplicableHeaderTradeAgreement>SellerTradeParty"`
	Buyer      party `xml:"SupplyChainTradeTransaction>ApplicableHeaderTradeAgreement>BuyerTradeParty"`
	Settlement struct {
		Taxes []tax  `xml:"ApplicableTradeTax"`
		Terms string `xml:"SpecifiedTradePaymentTerms>Description"`
		Sums  struct {
			LineTotalAmount, TaxBasisTotalAmount, TaxTotalAmount, RoundingAmount cents
			GrandTotalAmount, TotalPrepaidAmount, DuePayableAmount               cents
		} `xml:"SpecifiedTradeSettlementHeaderMonetarySummation"`
	} `xml:"SupplyChainTradeTransaction>ApplicableHeaderTradeSettlement"`
}

func receive(t *testing.T, file []byte) *received {
	t.Helper()
	var r received
	if err := xml.Unmarshal(file, &r); err != nil {
		t.Fatalf("%v: %s", err, file)
	}
	return &r
}

// broken returns which of the standard's rules about parties, sums and VAT a file breaks. They are restated here;
// make test-en16931 runs the standard's own.
func (r *received) broken() []string {
	rules := map[string]bool{}
	want := func(rule string, holds bool) {
		if !holds {
			rules[rule] = true
		}
	}
	type group struct {
		category string
		rate     cents
	}
	groupOf := func(t *tax) group {
		g := group{category: t.CategoryCode}
		if t.RateApplicablePercent != nil {
			g.rate = *t.RateApplicablePercent
		}
		want("BR-CL-18", slices.Contains([]string{"S", "E", "O"}, g.category))
		want("BR-"+g.category+"-05",
			(g.rate > 0) == (g.category == "S") && (t.RateApplicablePercent == nil) == (g.category == "O"))
		return g
	}
	var net, vat cents
	nets := map[group]cents{}
	for _, l := range r.Lines {
		want("BR-25", l.Name != "")
		want("BR-27", l.Price >= 0)
		want("price times quantity", cents(math.Round(l.Price*l.Quantity*100)) == l.Net)
		net += l.Net
		nets[groupOf(&l.Tax)] += l.Net
	}
	for _, t := range r.Settlement.Taxes {
		g := groupOf(&t)
		rule := "BR-" + g.category
		ofLines, hasLines := nets[g]
		delete(nets, g)
		vat += t.CalculatedAmount
		want(rule+"-08", hasLines && ofLines == t.BasisAmount)
		want(rule+"-10", (t.ExemptionReason == "") == (g.category == "S"))
		off := math.Abs(float64(t.CalculatedAmount) - math.Round(float64(t.BasisAmount*g.rate)/100_00))
		want(rule+"-09", off == 0 || g.category == "S" && off < 100)
		want("BR-CO-17", g.rate >= 50 || t.CalculatedAmount == 0)
		if g.category == "O" {
			want("BR-O-02", r.Seller.number("VA")+r.Buyer.number("VA") == "")
			want("BR-O-11", len(r.Settlement.Taxes) == 1)
		} else {
			want(rule+"-02", r.Seller.number("VA")+r.Seller.number("FC") != "")
		}
	}
	for g := range nets {
		want("BR-"+g.category+"-01", false)
	}
	s := &r.Settlement.Sums
	want("BR-02", r.Number != "")
	want("BR-06 to 11", r.Seller.Name != "" && r.Seller.Country != "" && r.Buyer.Name != "" && r.Buyer.Country != "")
	want("BR-16", len(r.Lines) > 0)
	want("BR-CO-10", s.LineTotalAmount == net)
	want("BR-CO-13", s.TaxBasisTotalAmount == s.LineTotalAmount)
	want("BR-CO-14", s.TaxTotalAmount == vat)
	want("BR-CO-15", s.GrandTotalAmount == s.TaxBasisTotalAmount+s.TaxTotalAmount)
	want("BR-CO-16", s.DuePayableAmount == s.GrandTotalAmount-s.TotalPrepaidAmount+s.RoundingAmount)
	want("BR-CO-25", s.DuePayableAmount <= 0 || r.Settlement.Terms != "")
	want("BR-CO-26", r.Seller.ID+r.Seller.number("VA") != "")
	return slices.Sorted(maps.Keys(rules))
}

func TestPlantedFaultsBreakTheirRules(t *testing.T) {
	for rule, file := range planted() {
		if broken := receive(t, []byte(file)).broken(); !slices.Contains(broken, rule) {
			t.Errorf("the fault against %s breaks %v", rule, broken)
		}
	}
}
