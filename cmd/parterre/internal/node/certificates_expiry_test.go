package node

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/testcert"
)

func TestShortLivedCertificatesWarnOnlyWhenTheirRenewalIsLate(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		authorityDays, life, renewal, after time.Duration
		want                                string
	}{
		"new":                         {365, day, 0, 0, ""},
		"nine tenths have passed":     {365, 10 * day, 0, 9 * day, ""},
		"the renewal is late":         {365, day, 0, 23 * time.Hour, "n1.crt ends"},
		"it has ended":                {365, day, 0, 2 * day, "n1.crt ended"},
		"a short-lived authority":     {1, time.Hour, 0, 0, ""},
		"its authority ends":          {20, 10 * day, 0, 7 * day, "the authority"},
		"13 days, never renewed":      {365, 13 * day, 0, 0, "n1.crt ends"},
		"14 days, and renewed":        {365, 13 * day, 14 * day, 10 * day, ""},
		"13 days after a long life":   {365, 90 * day, 13 * day, 0, "n1.crt ends"},
		"a long life after a short":   {365, day, 90 * day, 77 * day, "n1.crt ends"},
		"a long life, and time to go": {365, 90 * day, 0, 75 * day, ""},
	} {
		dir, ca := t.TempDir(), testcert.NewAuthorityFor(t, c.authorityDays*day)
		ca.Issue(t, dir, "n1", c.life)
		_, r := reads(t, io.Discard, "peer", dir+"/n1.crt", dir+"/n1.key", file(t, ca.PEM()))
		if c.renewal > 0 {
			ca.Issue(t, dir, "n1", c.renewal)
			r.reloadCertificates()
		}
		got := strings.Join(expiryWarnings(r.certificates, time.Now().Add(c.after)), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyTheEndOfTheSigningAuthorityCounts(t *testing.T) {
	dir := t.TempDir()
	ending := testcert.NewAuthorityFor(t, 13*24*time.Hour)
	lasting := testcert.NewAuthorityFor(t, 365*24*time.Hour)
	for signer, want := range map[*testcert.Authority]bool{ending: true, lasting: false} {
		signer.Issue(t, dir, "n1", 100*24*time.Hour)
		_, r := reads(t, io.Discard, "peer", dir+"/n1.crt", dir+"/n1.key", file(t, ending.PEM()+lasting.PEM()))
		if warnings := fmt.Sprint(r.facts.Load().Warnings); strings.Contains(warnings, "the authority") != want {
			t.Errorf("want a warning: %v, got %s", want, warnings)
		}
	}
}
