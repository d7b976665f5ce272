package mailer

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// Mail describes a mail. [Post.Write] makes its HTML and its plain text from this one description. Its methods add
// blocks, from top to bottom, and leave out empty texts. All texts stay text in both forms.
type Mail struct {
	Words    *i18n.Words
	Subject  string
	Headline string // "" = the subject
	Preview  string // for the list of a mail program; "" = the first paragraph
	Picture  []byte // JPEG or PNG, above the headline; nil = there is none

	blocks []block
	files  []File
	stop   string
}

// File is attached to a mail.
type File struct {
	Name, Type string
	Content    []byte
}

// Card is a tinted box, as for a ticket or a gift card.
type Card struct {
	Above, Title, Below string
	Warning             string // as "Restricted view"
	Picture             []byte // PNG, square; nil = there is none
	Alt                 string // says what the picture is
}

// Row is a line of a sum.
type Row struct {
	Name, Amount string
	IsTotal      bool
}

// block is a part of a mail. Its Kind names a template in mail.html.
type block struct {
	Kind       string
	Title      string
	Lines      []string
	Label, URL string
	Card       Card
	CID        string // of the card's picture
	Rows       []Row
}

// NewMail begins a mail that greets its reader.
func NewMail(w *i18n.Words, subject string) *Mail {
	m := &Mail{Words: w, Subject: subject}
	m.add(block{Kind: "hello", Lines: lines(w.T("mail_hello"))})
	return m
}

func (m *Mail) add(b block) { m.blocks = append(m.blocks, b) }

// lines returns the lines of texts, without the empty texts.
func lines(texts ...string) (all []string) {
	for _, text := range texts {
		if text != "" {
			all = append(all, strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")...)
		}
	}
	return all
}

// Say adds paragraphs.
func (m *Mail) Say(paragraphs ...string) {
	for _, text := range paragraphs {
		if text != "" {
			m.add(block{Kind: "say", Lines: lines(text)})
		}
	}
}

// Facts adds a bold title with lines below it.
func (m *Mail) Facts(title string, facts ...string) {
	m.add(block{Kind: "facts", Title: title, Lines: lines(facts...)})
}

// Button adds the mail's main link: a sentence that leads to it, and a button with a label.
func (m *Mail) Button(lead, label, url string) {
	m.add(block{Kind: "button", Lines: lines(lead), Label: label, URL: url})
}

// Note adds a paragraph in small letters. It ends with a link unless url is "".
func (m *Mail) Note(text, label, url string) {
	if text != "" || url != "" {
		m.add(block{Kind: "note", Lines: lines(text), Label: label, URL: url})
	}
}

// Card adds a card.
func (m *Mail) Card(c Card) {
	m.add(block{Kind: "card", Card: c, CID: fmt.Sprintf("card-%d.png", len(m.blocks))})
}

// Sum adds a table of amounts.
func (m *Mail) Sum(rows ...Row) {
	if len(rows) > 0 {
		m.add(block{Kind: "sum", Rows: rows})
	}
}

// Attach adds files.
func (m *Mail) Attach(files ...File) { m.files = append(m.files, files...) }

// OfferStop adds a link that ends such mails, and the headers for which mail programs show a button (RFC 8058).
func (m *Mail) OfferStop(url string) {
	m.stop = url
	m.Note(m.Words.T("news_stop"), m.Words.T("mail_stop"), url)
}

// text returns a block as plain text.
func (b *block) text() string {
	all := slices.Concat(lines(b.Title), b.Lines)
	switch {
	case b.Kind == "facts": // its link leads to a map, and the address says the same
	case b.URL != "" && len(b.Lines) == 0:
		all = append(all, b.Label, b.URL)
	case b.URL != "":
		all = append(all, b.URL)
	case b.Kind == "card":
		all = lines(strings.Join(lines(b.Card.Above, b.Card.Title), " · "), b.Card.Below, b.Card.Warning)
	}
	for _, r := range b.Rows { // no columns: most programs show plain text in letters of different widths
		all = append(all, r.Name+"  "+r.Amount)
	}
	return strings.Join(all, "\n")
}

//go:embed mail.html
var frameText string

// Outlook for Windows knows no max-width, and reads these comments.
const (
	outlookBegin = `<!--[if mso]><table role="presentation" width="600" align="center"><tr><td><![endif]-->`
	outlookEnd   = `<!--[if mso]></td></tr></table><![endif]-->`
)

// fonts replaces FONTS in mail.html, once. Many mail programs need the list in every cell.
const fonts = "font-family:Segoe UI,Roboto,Helvetica,Arial,sans-serif"

var frame = template.Must(template.New("").Funcs(template.FuncMap{
	"outlookBegin": func() template.HTML { return outlookBegin },
	"outlookEnd":   func() template.HTML { return outlookEnd },
}).Parse(strings.ReplaceAll(frameText, "FONTS", fonts)))

// page is what mail.html shows.
type page struct {
	*Mail
	Shop, Colour, ColourOnDark string
	PictureCID                 string
	Blocks                     []block
	Contact, Seller            []string
	Legal                      []block
}

// onDark returns an accent for letters on a dark ground.
func onDark(colour string) string {
	var r, g, b int
	_, _ = fmt.Sscanf(colour, "#%02x%02x%02x", &r, &g, &b) // it was checked
	return fmt.Sprintf("#%02x%02x%02x", r+(255-r)*3/5, g+(255-g)*3/5, b+(255-b)*3/5)
}

func (p *Post) page(m *Mail) *page {
	w, colour := m.Words, p.Tickets.Accent()
	g := &page{
		Mail: m, Shop: p.Tickets.Shop, Colour: colour, ColourOnDark: onDark(colour), Blocks: m.blocks,
		Seller: lines(w.Seller()), Contact: lines(w.T("contact")),
		PictureCID: "show." + strings.TrimPrefix(http.DetectContentType(m.Picture), "image/"),
	}
	for _, name := range w.Own() {
		g.Legal = append(g.Legal, block{Label: w.T(name + "_title"), URL: p.Tickets.URL + "/" + name})
	}
	return g
}

// Lead returns the text that mail programs show beside the subject.
func (g *page) Lead() string {
	if i := slices.IndexFunc(g.Blocks, func(b block) bool { return b.Kind == "say" }); g.Preview == "" && i >= 0 {
		return g.Blocks[i].Lines[0]
	}
	return g.Preview
}

// text returns the mail as plain text.
func (g *page) text() string {
	paragraphs := lines(g.Headline)
	for i := range g.Blocks {
		paragraphs = append(paragraphs, g.Blocks[i].text())
	}
	foot := slices.Concat(g.Contact, g.Seller)
	for _, link := range g.Legal {
		foot = append(foot, link.Label+": "+link.URL)
	}
	if len(foot) > 0 { // programs show what follows the dashes as a signature
		paragraphs = append(paragraphs, "-- \n"+strings.Join(foot, "\n"))
	}
	return strings.Join(paragraphs, "\n\n") + "\n"
}

// Write returns a mail to an address, ready to be sent. Below its blocks it says who sends it, and on which terms.
// Its pictures are parts of it, so that it needs no connection and tells nobody when it is read.
func (p *Post) Write(address string, m *Mail) (*mail.Msg, error) {
	msg, err := p.Begin(address)
	if err != nil {
		return nil, err
	}
	g := p.page(m)
	html := buffers.Get().(*bytes.Buffer)
	defer release(html)
	if err := frame.Execute(html, g); err != nil {
		return nil, err
	}
	msg.Subject(m.Subject)
	msg.SetGenHeader(mail.HeaderContentLang, m.Words.Lang)
	if m.stop != "" {
		msg.SetGenHeader(mail.HeaderListUnsubscribe, "<"+m.stop+">")
		msg.SetGenHeader(mail.HeaderListUnsubscribePost, "List-Unsubscribe=One-Click")
	}
	msg.SetBodyString(mail.TypeTextPlain, g.text())
	msg.AddAlternativeString(mail.TypeTextHTML, html.String())
	embed(msg, g.PictureCID, m.Picture)
	for i := range m.blocks {
		embed(msg, m.blocks[i].CID, m.blocks[i].Card.Picture)
	}
	for _, f := range m.files {
		msg.AttachReadSeeker(f.Name, bytes.NewReader(f.Content), mail.WithFileContentType(mail.ContentType(f.Type)))
	}
	return msg, nil
}

// embed adds a picture, to which the HTML refers as cid:name@parterre (RFC 2392).
func embed(msg *mail.Msg, name string, picture []byte) {
	if len(picture) > 0 {
		msg.EmbedReadSeeker(name, bytes.NewReader(picture), mail.WithFileContentID("<"+name+"@parterre>"),
			mail.WithFileContentType(mail.ContentType(http.DetectContentType(picture))))
	}
}
