package e2e

import (
	"bytes"
	"io"
	"mime/multipart"
	"net/http"
	"strings"
)

// MovePage is the address of Settings, Move in.
const MovePage = "/staff/move"

// PostFile uploads a file of customers, tickets or cards to the page Move in.
func (b *PlainBrowser) PostFile(kind, content string) (*http.Response, error) {
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	_ = parts.WriteField("kind", kind) // a buffer takes everything
	file, _ := parts.CreateFormFile("file", kind+".csv")
	_, _ = io.WriteString(file, content)
	_ = parts.Close()
	return b.HTTP.Post(b.Shop+MovePage, parts.FormDataContentType(), &body)
}

// PreviewsFile uploads a file, fills some fields of the page with its columns, and waits for the preview.
func (b *PlainBrowser) PreviewsFile(kind, content string, fields ...string) {
	b.T.Helper()
	b.Take(b.PostFile(kind, content))
	b.Fills(fields...)
	b.WorksUntil("Show the preview", "Preview of the import")
}

// MovesIn works like PreviewsFile, and imports the file with its consents.
func (b *PlainBrowser) MovesIn(kind, content string, fields ...string) {
	b.T.Helper()
	b.PreviewsFile(kind, content, fields...)
	if strings.Contains(b.Page, `name="proof"`) {
		b.Fill("We can prove these consents to newsletters", "yes")
	}
	b.ImportsFile()
}

// ImportsFile imports the file whose preview is open.
func (b *PlainBrowser) ImportsFile() {
	b.T.Helper()
	b.WorksUntil("Import the file", "The import is finished")
}

// TakesImportBack takes back the newest import that has added something.
func (b *PlainBrowser) TakesImportBack() {
	b.T.Helper()
	b.Open(MovePage)
	b.Press("Take this import back")
	b.WorksUntil("Take it back", "The import is taken back")
}

// WorksUntil presses a button, asks for each further portion as the page's script does, and then reads a text.
func (b *PlainBrowser) WorksUntil(button, text string) {
	b.T.Helper()
	b.Reads(button)
	b.Press(button)
	for strings.Contains(b.Page, "data-again") {
		b.Press("Go on")
	}
	b.Reads(text)
}
