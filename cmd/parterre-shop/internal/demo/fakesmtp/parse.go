package fakesmtp

import (
	"encoding/base64"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"strings"
	"time"
)

// parse reads the text of a mail. It does not use the library that writes the shop's mails.
func parse(r io.Reader, textOnly bool) (*Mail, error) {
	read, err := mail.ReadMessage(r)
	if err != nil {
		return nil, err
	}
	h := read.Header
	m := &Mail{
		ID: strings.Trim(h.Get("Message-ID"), "<>"), Stop: strings.Trim(h.Get("List-Unsubscribe"), "<>"), At: time.Now(),
	}
	to, err := mail.ParseAddress(h.Get("To"))
	if err != nil {
		return nil, err
	}
	m.To = to.Address
	if m.Subject, err = new(mime.WordDecoder).DecodeHeader(h.Get("Subject")); err != nil {
		return nil, err
	}
	return m, m.readPart(textproto.MIMEHeader(h), read.Body, textOnly)
}

// readPart reads a part of a mail, and the parts within it (RFC 2045, RFC 2046).
func (m *Mail) readPart(h textproto.MIMEHeader, body io.Reader, textOnly bool) error {
	kind, parameters, err := mime.ParseMediaType(h.Get("Content-Type"))
	if err != nil {
		return err
	}
	if strings.HasPrefix(kind, "multipart/") {
		return m.readParts(multipart.NewReader(body, parameters["boundary"]), textOnly)
	}
	if textOnly && kind != "text/plain" {
		_, err := io.Copy(io.Discard, body)
		return err
	}

	switch h.Get("Content-Transfer-Encoding") {
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	}
	content, err := io.ReadAll(body)
	if err != nil {
		return err
	}

	shown, file, _ := mime.ParseMediaType(h.Get("Content-Disposition")) // texts have none
	switch id := strings.Trim(h.Get("Content-ID"), "<>"); {
	case shown == "attachment":
		m.Files = append(m.Files, File{file["filename"], kind, content})
	case id != "":
		m.Pictures = append(m.Pictures, File{id, kind, content})
	case kind == "text/html":
		m.HTML += string(content)
	default:
		m.Text += strings.ReplaceAll(string(content), "\r\n", "\n")
	}
	return nil
}

func (m *Mail) readParts(parts *multipart.Reader, textOnly bool) error {
	for {
		part, err := parts.NextRawPart()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = m.readPart(part.Header, part, textOnly)
		}
		if err != nil {
			return err
		}
	}
}

// Page returns the mail's HTML with its pictures in it, for a browser.
func (m *Mail) Page() string {
	page := m.HTML
	for _, p := range m.Pictures {
		page = strings.ReplaceAll(page, `"cid:`+p.Name+`"`,
			`"data:`+p.Type+";base64,"+base64.StdEncoding.EncodeToString(p.Content)+`"`)
	}
	return page
}
