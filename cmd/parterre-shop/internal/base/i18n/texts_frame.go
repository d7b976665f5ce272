package i18n

import (
	"regexp"
	"strings"
)

// frameTexts are for what all pages have around them, and for the names of places.
var frameTexts = table{
	"contact":    {"", "", ""},
	"access":     {"", "", ""},
	"directions": {"", "", ""},

	"skip":             {"Skip to content", "Zum Inhalt springen", "Aller au contenu"},
	"menu":             {"Menu", "Menü", "Menu"},
	"contact_title":    {"Box office", "Kasse", "Billetterie"},
	"advice_title":     {"Good to know", "Gut zu wissen", "Bon à savoir"},
	"legal_title":      {"Legal", "Rechtliches", "Informations légales"},
	"access_title":     {"Accessibility", "Barrierefreiheit", "Accessibilité"},
	"directions_title": {"Getting here", "Anreise", "Venir chez nous"},

	"place_section":    {"Section", "Bereich", "Zone"},
	"place_row":        {"Row", "Reihe", "Rang"},
	"place_table":      {"Table", "Tisch", "Table"},
	"place_wheelchair": {"Wheelchair space", "Rollstuhlplatz", "Place pour fauteuil roulant"},
	"place_restricted": {"Restricted view", "Eingeschränkte Sicht", "Visibilité réduite"},
	"place_companion": {
		"Companion seat, next to a wheelchair space",
		"Begleitplatz neben einem Rollstuhlplatz",
		"Place d’accompagnement, à côté d’un fauteuil roulant",
	},
}

// Line is a line of the box office's contact.
type Line struct {
	Text string
	Link string // for a phone number or a mail address; "" = it is neither
}

var (
	phoneLine = regexp.MustCompile(`^\+?[\d(][\d ()./-]{6,}$`)
	mailLine  = regexp.MustCompile(`^[^\s@?&]+@[^\s@?&]+$`)
	notDialed = regexp.MustCompile(`\(0\)|[^+\d]`)
)

// Contact returns the lines that say how the box office is reached.
func (w *Words) Contact() (lines []Line) {
	for text := range strings.Lines(w.texts["contact"]) {
		text = strings.TrimSpace(text)
		switch {
		case phoneLine.MatchString(text):
			lines = append(lines, Line{text, "tel:" + notDialed.ReplaceAllString(text, "")})
		case mailLine.MatchString(text):
			lines = append(lines, Line{text, "mailto:" + text})
		case text != "":
			lines = append(lines, Line{Text: text})
		}
	}
	return lines
}
