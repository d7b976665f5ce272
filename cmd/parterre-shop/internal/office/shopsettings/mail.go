package shopsettings

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/textproto"
	"net/url"
	"regexp"
	"strings"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
)

// MailServer returns the saved server as [mailer.Dial] takes it, with its password; "" = there is none.
func MailServer(s *Saved) string {
	return (&Mail{Host: s.Values[MailHost], User: s.Values[MailUser], Password: s.secrets[mailPassword]}).url()
}

// Mail is what staff have typed on the page Email.
type Mail struct {
	Host, User string
	Password   string // "" = the saved one
	Sender     string
	To         string // gets the test mail
}

// The fields of that page that are not saved as they are typed.
const (
	PasswordField = mailPassword
	ToField       = "to"
)

func (m *Mail) url() string {
	if m.Host == "" {
		return ""
	}
	u := url.URL{Scheme: "smtp", Host: m.Host}
	if m.User != "" {
		u.User = url.UserPassword(m.User, m.Password)
	}
	return u.String()
}

var hostAndPort = regexp.MustCompile(`^([\w.-]{1,253}|\[[0-9a-f:]+\])(?::(\d{1,5}))?$`)

// server returns the typed server. The saved password goes only to the host and port that it was typed for.
func (h *House) server(m *Mail, s *Saved) (*mailer.Server, error) {
	parts := hostAndPort.FindStringSubmatch(strings.ToLower(m.Host))
	if parts == nil {
		return nil, i18n.NewText("Enter the server’s name and port, such as mail.example:587.").At(MailHost)
	}
	m.Host = parts[1] + ":" + cmp.Or(parts[2], "587")
	switch {
	case m.User == "" && m.Password != "":
		return nil, i18n.NewText("A password needs a user name.").At(MailUser)
	case m.User == "" || m.Password != "":
	case m.Host == s.Values[MailHost] && m.User == s.Values[MailUser]:
		m.Password = s.secrets[mailPassword]
	default:
		return nil, i18n.NewText("Enter the password for this server and user.").At(PasswordField)
	}
	server, err := h.Dial(m.url())
	if err != nil {
		return nil, i18n.NewText("Enter the server’s name and port, such as mail.example:587.").At(MailHost)
	}
	return server, nil
}

// SaveMail sends a test mail with the typed settings, and saves them if the server takes it.
func (h *House) SaveMail(ctx context.Context, c *securitylog.Change, s *Saved, m Mail, subject, text string) (err error) {
	test := &mailer.Post{From: m.Sender, Server: h.Post.Server}
	if h.Given.Of(MailHost) == "" {
		if test.Server, err = h.server(&m, s); err != nil {
			return err
		}
	}
	if h.Given.Of(Sender) != "" {
		test.From = h.Post.From
	}
	if _, err := mailaddr.ReadSender(test.From); err != nil {
		return i18n.NewText("This is no sender: %s.", err).At(Sender)
	}
	to, err := mailaddr.Read(m.To)
	if err != nil {
		return i18n.NewText("Nothing can be sent to “%s”: %s.", m.To, err).At(ToField)
	}
	if err := test.SendPlain(ctx, to, subject, text); err != nil {
		why, field := explainMail(err, m.Password)
		return i18n.NewText("The test failed, and nothing was saved: %s", why).At(field)
	}
	values := Values{MailHost: m.Host, MailUser: m.User, mailPassword: m.Password, Sender: m.Sender}
	return c.ReplaceMailServer(ctx, func() error { return h.save(ctx, values, c.Write(h.describeMail(s, &m)...)) })
}

// describeMail returns the lines that record new settings. They lack the user name, which some providers use as a key.
func (h *House) describeMail(s *Saved, m *Mail) (lines []*i18n.Text) {
	if h.Given.Of(MailHost) == "" {
		lines = securitylog.Differences(securitylog.Field{Name: "Mail server", Before: s.Values[MailHost], After: m.Host})
		if m.User != s.Values[MailUser] || m.Password != s.secrets[mailPassword] {
			lines = append(lines, i18n.NewText("The login for the mail server was changed."))
		}
	}
	if h.Given.Of(Sender) == "" {
		lines = append(lines, securitylog.Differences(securitylog.Field{Name: "Sender", Before: s.Values[Sender], After: m.Sender})...)
	}
	return lines
}

// explainMail returns what to do about a failure, with the server's own words, and the field that most likely caused it.
func explainMail(err error, password string) (_ *i18n.Text, field string) {
	failure, _ := errors.AsType[*mailer.Failure](err)
	reply, isReply := errors.AsType[*textproto.Error](err)
	_, isUnknown := errors.AsType[*net.DNSError](err)
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	var advice i18n.Label
	field = MailHost
	switch {
	case isUnknown:
		advice = "No server with this name was found. Check its spelling."
	case isUntrusted:
		advice = "The server’s certificate cannot be trusted. Use exactly the name that your email provider gives."
	case errors.Is(err, mail.ErrNoSupportedAuthDiscovered):
		advice = "This server offers no login that keeps the password secret. Try the port 587 or 465."
	case strings.Contains(err.Error(), "does not support SMTP AUTH"): // the library has no value for it
		advice, field = "This server takes no login on this port. Leave user name and password empty.", MailUser
	case failure != nil && failure.Kind == mailer.Refused:
		advice, field = "The server refuses this recipient. Try another address.", ToField
	case isReply && reply.Code/10 == 53: // RFC 4954, 6
		advice, field = "The server refuses the login. Check user name and password.", PasswordField
	case isReply && reply.Code/10 == 55:
		advice, field = "Ask your email provider whether this user may send from this address.", Sender
	case isReply:
		advice = "The server takes no email now. Try again later, or ask your email provider."
	default:
		advice = "No mail server answers there. Check its name and port."
	}
	return i18n.NewText("%s (Details: %s)", advice, without(password, err.Error())), field
}

// Record is a kind of DNS record of the sender's domain.
type Record struct {
	Kind    string
	Missing error // nil = it is there
}

// Records looks the sender's DNS records up, as the command check does.
func (h *House) Records(ctx context.Context, sender string) (all []Record, _ error) {
	from, err := mailaddr.ReadSender(sender)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	d := &mailer.Domain{Name: from.Address[strings.LastIndexByte(from.Address, '@')+1:], Resolver: h.Resolver}
	_, spf := d.SPF(ctx)
	_, dkim := d.DKIM(ctx, "")
	if errors.Is(dkim, mailer.ErrNoSelector) {
		dkim = i18n.NewText("No key is under the usual names. Ask your email provider for its record.")
	}
	_, dmarc := d.DMARC(ctx)
	_, mx := d.MX(ctx)
	return []Record{{"SPF", spf}, {"DKIM", dkim}, {"DMARC", dmarc}, {"MX", mx}}, nil
}
