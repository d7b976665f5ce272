package ordersearch

import (
	"slices"
	"testing"
)

func TestTheNumberOnAReceiptIsFoundWithDigitsForItsLetters(t *testing.T) {
	const number = "OILB2QFP3DQ5SEEJ6GRZQWSLEV"
	if got := purchaseNumbers("0118 2qfp3 dq5se ej6gr zqwslev"); !slices.Contains(got, number) {
		t.Error(got)
	}
}
