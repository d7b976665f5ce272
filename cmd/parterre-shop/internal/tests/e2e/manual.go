package e2e

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// Counting counts the fields that a reader fills, and puts the test's services in place of the manual's examples.
type Counting struct {
	*PlainBrowser
	MailHost string
	Fields   int
}

// OrganisersPage is the tutorial for the box office.
var OrganisersPage = InRepository("docs/tutorials/box-office.md")

// navigator uses a page as a reader does: it finds links, buttons and fields by their texts.
type navigator interface {
	Open(path string)
	Fill(field, value string)
	Press(name string)
}

var (
	numbered = regexp.MustCompile(`(?m)^\d+\. .*(?:\n {3}.*)*`)
	doing    = regexp.MustCompile("(?i)open `([^`]+)`|(?:`([^`]+)`|your (key)) in(?:to)? \\*\\*([^*]+)\\*\\*" +
		`|press \*\*([^*]+)\*\*|tick \*\*([^*]+)\*\*`)
)

// ManualSection returns the text below a heading of a page in docs/how-to.
func ManualSection(t *testing.T, page, heading string) string {
	text, err := os.ReadFile(InRepository("docs/how-to/" + page + ".md"))
	Succeeds(t, err)
	_, section, has := strings.Cut(string(text), "\n## "+heading+"\n")
	if !has {
		t.Fatalf("%s has no section %q", page, heading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// Follow does what the numbered steps of a page say, and counts clicks and fields.
func Follow(b navigator, page, key string) (count int) {
	for _, step := range numbered.FindAllString(page, -1) {
		step = strings.Join(strings.Fields(step), " ")
		for _, m := range doing.FindAllStringSubmatch(step, -1) {
			path, value, isKey, field, button, box := m[1], m[2], m[3], m[4], m[5], m[6]
			switch {
			case path != "":
				b.Open(path)
				continue
			case isKey != "":
				b.Fill(field, key)
			case field != "":
				b.Fill(field, value)
			case box != "":
				b.Fill(box, "")
			default:
				b.Press(button)
			}
			count++
		}
	}
	return count
}

// Fill fills a field, and counts it.
func (c *Counting) Fill(name, value string) {
	c.Fields++
	own := strings.NewReplacer("mail.example:587", c.MailHost, "_…", "_trial", "…", MailPassword)
	c.PlainBrowser.Fill(name, own.Replace(value))
}
