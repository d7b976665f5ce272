package shopsettings

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/textproto"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
)

func TestAFailedMailSaysWhatToDo(t *testing.T) {
	for want, err := range map[string]error{
		"Check its spelling":     &net.OpError{Op: "dial", Err: &net.DNSError{Name: "mail.test", Err: "no such host"}},
		"cannot be trusted":      &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}},
		"Try again later":        &textproto.Error{Code: 421, Msg: "busy"},
		"(Details: 535 wrong …)": &textproto.Error{Code: 535, Msg: "wrong s3cret"},
	} {
		got, _ := explainMail(&mailer.Failure{Kind: mailer.Unavailable, Err: err}, "s3cret")
		if !strings.Contains(got.Error(), want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}
