package ticket

import (
	"bytes"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
)

func TestKeptTextsDoNotDependOnWhoHasBought(t *testing.T) {
	m := newMaker(t)
	printed := func(o *Order) []byte {
		file, err := m.PDF(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	printed(paidOrder(m, "Онегин", "Anna Jürgens"))
	kept := m.Fonts.Kept()
	if !slices.Contains(kept, "Онегин") {
		t.Errorf("the title is not among the kept texts %q", kept)
	}
	second := paidOrder(m, "Онегин", "Борис Петров")
	file := printed(second)
	if now := m.Fonts.Kept(); !slices.Equal(now, kept) {
		t.Errorf("a second buyer has changed the kept texts from %q to %q", kept, now)
	}
	m.Fonts = &pdf.Fonts{}
	if !bytes.Equal(file, printed(second)) || !slices.Equal(m.Fonts.Kept(), kept) {
		t.Error("the first buyer has left a trace in the second buyer's file, or in the kept texts")
	}
}
