package site

import "github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"

// The limits of fields that several areas have. A field that its body does not name is a short line.
const (
	TokenChars = 2048 // of a waiting room's pass, or of its visitor's token
	Printable  = "!-~"
	// ListBytes have room for a field for each place of the largest order, with labels in any script.
	ListBytes = 1 << 20
)

// Linked is for a page to which other sites link, and for its forms: they keep the page's query.
var Linked = form.Body{Bytes: form.Small.Bytes, IsLinked: true}.
	With(form.Line(form.LineChars), "q", "month", "page", "from", "instead", "left")

// MailForm leaves it to package mailaddr to say what is wrong with an address.
var MailForm = Linked.With(form.Text(1000), "mail")

// TicketList is for an address that names tickets, or leads back to such an address.
var TicketList = form.Body{Bytes: ListBytes, IsLinked: true, HasLongURL: true}.
	With(form.Line(form.LongURLBytes), "{link}", "to").With(form.Line(64), "ticket").With(form.Text(1000), "mail")

// MaxNodeBytes bounds a body that is passed on. Nodes refuse far shorter ones themselves.
const MaxNodeBytes = 1 << 20
