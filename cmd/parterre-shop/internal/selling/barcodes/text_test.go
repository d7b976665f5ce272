package barcodes

import (
	"errors"
	"strings"
	"testing"
)

func TestATextThatCannotBeABarcodeIsRefused(t *testing.T) {
	for text, want := range map[string]error{
		"5.00E+17": ErrSpoilt, "5,1E17": ErrSpoilt, "5E+17": ErrSpoilt, "5E170042": nil,
		" 1 2 ": ErrShort, "0012": nil, strings.Repeat("x", MaxLength+1): ErrLong,
	} {
		if err := Check(text); !errors.Is(err, want) {
			t.Errorf("%q: %v, want %v", text, err, want)
		}
	}
}

// Stored hashes depend on these keys.
func TestKeysNeverChange(t *testing.T) {
	for text, want := range map[string]string{
		"Abo/Ä-1\u00a07\x1d\u200b": "abo/Ä-17", "0012": "0012", "0000000012": "00000012", "0123456789012": "123456789012",
	} {
		if got := Key(text); got != want {
			t.Errorf("%q has the key %q, want %q", text, got, want)
		}
	}
}
