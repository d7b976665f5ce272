package mailaddr

import (
	"errors"
	netmail "net/mail"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"
)

// These errors say why a text is no address. Each completes the sentence "Nothing can be sent to X: …".
var (
	ErrForm    = errors.New("it is not one address such as anna@buyer.example")
	ErrDomain  = errors.New("the part after the @ is not a whole domain such as buyer.example")
	ErrDots    = errors.New("the part before the @ has two dots in a row, or one at its beginning or end")
	ErrTooLong = errors.New("it is longer than the 254 characters that mail servers take")
)

const (
	maxAddress = 254  // RFC 5321, 4.5.3.1.3
	maxText    = 1000 // of an address with its name
)

var (
	// named matches `Anna Muster <anna@…>`, and Outlook's `Anna Muster [mailto:anna@…]`.
	named = regexp.MustCompile(`^([^<>]*)<([^<>]*)>$|^([^\[\]]*)\[(mailto:[^\[\]]*)\]$`)
	// commented matches `anna@… (Anna Muster)`.
	commented = regexp.MustCompile(`^(\S+) +\([^()@]*\)$`)
	// localPart has the characters that need no quotation marks (RFC 5322, 3.2.3), dots, and letters of all scripts.
	localPart = regexp.MustCompile("^[-.!#$%&'*+/=?^_`{|}~\\pL\\pM\\pN]+$")
	// asciiDomain has at least two labels, and ends in a name. A label neither begins nor ends with a hyphen.
	asciiDomain = regexp.MustCompile(`^([a-z0-9]([-a-z0-9]*[a-z0-9])?\.)+[a-z][-a-z0-9]*[a-z0-9]$`)

	domains = idna.New(idna.MapForLookup(), idna.BidiRule(), idna.VerifyDNSLength(true), idna.CheckHyphens(false))
)

// Read returns the one address that a text has. It does not guess: "anna muster@buyer.example" is refused, since
// muster@buyer.example is somebody else.
func Read(text string) (string, error) {
	if len(text) > maxText {
		return "", ErrTooLong
	}

	_, bare := split(clean(text))
	local, domain, found := strings.Cut(bare, "@")
	if len(local) > 2 && local[0] == '"' && local[len(local)-1] == '"' {
		local = local[1 : len(local)-1]
	}
	if !found || !localPart.MatchString(local) || strings.ContainsAny(domain, "@ ") {
		return "", ErrForm
	}

	ascii, err := domains.ToASCII(domain)
	if err != nil || !asciiDomain.MatchString(ascii) {
		return "", ErrDomain
	}
	if strings.Contains("."+local+".", "..") && !allowsOddDots(ascii) {
		return "", ErrDots
	}
	if len(local)+len("@")+len(ascii) > maxAddress {
		return "", ErrTooLong
	}

	if isASCII(domain) {
		return local + "@" + ascii, nil
	}
	domain, err = domains.ToUnicode(ascii)
	if err != nil {
		return "", err
	}
	return local + "@" + domain, nil
}

// allowsOddDots reports whether a domain may have addresses such as a..b@ and ab.@, which Japan's mobile networks gave
// out. Everywhere else they are slips.
func allowsOddDots(domain string) bool { return strings.HasSuffix(domain, ".jp") || domain == "au.com" }

// clean removes invisible characters, and replaces special spaces and full-width letters with plain characters.
func clean(text string) string {
	return strings.TrimSpace(norm.NFC.String(strings.Map(func(r rune) rune {
		switch {
		case unicode.In(r, unicode.Cf, unicode.Variation_Selector):
			return -1
		case unicode.IsSpace(r):
			return ' '
		case r >= '！' && r <= '～':
			return r - '！' + '!'
		case r == '。':
			return '.'
		case r == '’': // phones make it of the apostrophe in o'brien
			return '\''
		case r == '‐' || r == '‑': // the hyphens of word processors
			return '-'
		}
		return r
	}, text)))
}

// split takes the name, the marks and the punctuation off an address.
func split(text string) (name, bare string) {
	bare = strings.Trim(text, ",; ")
	bare = strings.TrimRight(bare, ".")
	if m := named.FindStringSubmatch(bare); m != nil {
		name, bare = strings.TrimSpace(m[1]+m[3]), strings.TrimSpace(m[2]+m[4])
	} else if m := commented.FindStringSubmatch(bare); m != nil {
		bare = m[1]
	}
	for _, marks := range [][2]string{{`"`, `"`}, {"'", "'"}, {"‘", "'"}, {"“", "”"}, {"„", "“"}, {"«", "»"}, {"(", ")"}} {
		if inner, begins := strings.CutPrefix(bare, marks[0]); begins && strings.HasSuffix(inner, marks[1]) {
			bare = strings.TrimSpace(strings.TrimSuffix(inner, marks[1]))
		}
	}
	if link, err := url.Parse(bare); err == nil && link.Scheme == "mailto" {
		if to, err := url.PathUnescape(link.Opaque); err == nil {
			bare = to
		}
	}
	if strings.Contains(name, "@") && !strings.Contains(strings.ToLower(name), strings.ToLower(bare)) {
		return "", text // the text has two addresses
	}
	return name, bare
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// ForSending returns an address with its domain in ASCII. A stored address that Read refuses stays as it is, and the
// mail server decides.
func ForSending(address string) string {
	read, err := Read(address)
	if err != nil {
		return address
	}
	return withDomain(read, domains.ToASCII)
}

// withDomain returns an address of Read with its domain written in another way.
func withDomain(address string, write func(string) (string, error)) string {
	local, domain, _ := strings.Cut(address, "@")
	if written, err := write(domain); err == nil {
		domain = written
	}
	return local + "@" + domain
}

// NeedsUTF8 reports whether only a mail server with the extension SMTPUTF8 (RFC 6531) can send to an address.
func NeedsUTF8(address string) bool { return !isASCII(ForSending(address)) }

// Spellings returns the forms in which the address of a text may be stored: with its domain in either alphabet, and as
// the text itself, which earlier versions stored unread. No two differ in capitals alone.
func Spellings(text string) []string {
	all := []string{text}
	if read, err := Read(text); err == nil {
		all = []string{read, withDomain(read, domains.ToASCII), withDomain(read, domains.ToUnicode), text}
	}
	var distinct []string
	for _, spelling := range all {
		spelling = strings.ToLower(strings.TrimSpace(spelling))
		if !slices.Contains(distinct, spelling) {
			distinct = append(distinct, spelling)
		}
	}
	return distinct
}

// ReadSender returns the sender that a setting names, ready for sending. A sender may be at a machine without a
// domain, as tickets@localhost is.
func ReadSender(text string) (*netmail.Address, error) {
	text = clean(text)
	if sender, err := netmail.ParseAddress(text); err == nil {
		sender.Address = ForSending(sender.Address)
		return sender, nil
	}
	address, err := Read(text)
	if err != nil {
		return nil, err
	}
	name, _ := split(text)
	return &netmail.Address{Name: strings.Trim(name, `"`), Address: ForSending(address)}, nil
}
