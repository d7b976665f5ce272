package site

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
)

// Browsers keep to the length that the page names. Others may send a book, which would stand on each receipt.
func TestNamesHaveAMaximumLength(t *testing.T) {
	for length, want := range map[int]string{0: "name", MaxName: "", MaxName + 1: "name"} {
		r := &http.Request{Form: url.Values{"name": {strings.Repeat("ü", length)}, "mail": {"ann@buyer.test"}}}
		if _, wrong := ReadPerson(r, &mailer.Post{}); wrong != want {
			t.Errorf("%d characters: %q is wrong", length, wrong)
		}
	}
}
