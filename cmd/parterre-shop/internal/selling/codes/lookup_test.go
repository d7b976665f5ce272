package codes

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestCodesAreFoundAsPeopleTypeThem(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	list := List{s}
	for _, name := range strings.Fields(`ÉTÉ27 HOHO2027 Frühling GRUEN-5 Straße CŒUR Noël ВЕСНА Łódź RABATT10E Lilli1
		CAFÉ CAFE BLOCK-I BLOCK-L`) {
		if err := list.Make(&Code{Kind: Plain, Name: name, Batch: name}); err != nil {
			t.Fatal(err)
		}
	}
	if err := list.MakeMany(t.Context(), &Code{Kind: Plain, Name: "PRESS", Batch: "press"}, 1); err != nil {
		t.Fatal(err)
	}
	generated := generate(s.Keys, "batch press 0", codeGroups)
	check := func(t *testing.T) {
		for typed, want := range map[string]string{
			"ete27": "ÉTÉ27", "E\u0301TE\u0300 27": "ÉTÉ27", "H0H02O27": "HOHO2027", "hohozoz7": "HOHO2027",
			"FRUEHLING": "Frühling", "fruh1ing": "Frühling", "grün5": "GRUEN-5", "STRASSE": "Straße", "coeur": "CŒUR",
			"NOEL": "Noël", "vesna": "ВЕСНА", "lodz": "Łódź", "IIIIII": "Lilli1", strings.ToLower(generated): generated,

			"café": "CAFÉ", "cafe": "CAFE", "cafè": "", "block i": "BLOCK-I", "block l": "BLOCK-L", "block 1": "",
			"ete28": "", "ete2": "", "RABATT10": "", "PRESS": "", "PRE55": "", "": "", "?": "",
		} {
			c, err := LookUp(t.Context(), s, typed)
			if err != nil || (c == nil) != (want == "") || c != nil && c.Text != want {
				t.Errorf("%q finds %+v, want %q: %v", typed, c, want, err)
			}
		}
	}
	t.Run("made now", check)
	if err := s.ExecTx(`update codes set alike = '?'`); err != nil {
		t.Fatal(err)
	}
	t.Run("as the upgrade marks those of 0.3.0", check)
}
