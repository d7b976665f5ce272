package i18n

import (
	"strings"
	"time"
)

// showTexts are for the facts of a show, and for donations.
var showTexts = table{
	"length_days":    {"%d days", "%d Tage", "%d jours"},
	"length_hours":   {"%d\u00a0h", "%d\u00a0Std.", "%d\u00a0h"},
	"length_minutes": {"%d\u00a0min", "%d\u00a0Min.", "%d\u00a0min"},
	"from_age":       {"Ages %d and over", "Ab %d Jahren", "Dès %d ans"},

	"donation_amount": {"Your donation in %s", "Ihre Spende in %s", "Votre don en %s"},
	"donation_add":    {"Donate", "Spenden", "Faire un don"},
	"donation_change": {"Change the amount", "Betrag ändern", "Modifier le montant"},
	"donation_remove": {"Remove the donation", "Spende entfernen", "Retirer le don"},
	"donation_thanks": {
		"Thank you for your donation of %s.", "Vielen Dank für Ihre Spende von %s.", "Merci pour votre don de %s.",
	},
	"note_donation_wrong": {
		"Please write your donation as a number, such as 25 or 12.50.",
		"Bitte geben Sie Ihre Spende als Zahl ein, zum Beispiel 25 oder 12.50.",
		"Veuillez indiquer votre don en chiffres, par exemple 25 ou 12,50.",
	},
	"note_donation_changed": {
		"Your donation has changed the total. Please check it before you pay.",
		"Ihre Spende hat den Gesamtbetrag geändert. Bitte prüfen Sie ihn vor dem Bezahlen.",
		"Votre don a modifié le total. Veuillez le vérifier avant de payer.",
	},
}

// Length writes how long an event lasts, as "3 h 10 min" or "4 days". An unknown length is empty.
func (w *Words) Length(d time.Duration) string {
	const day = 24 * time.Hour
	if d > day {
		return w.T("length_days", int((d+day-1)/day))
	}
	var parts []string
	if d >= time.Hour {
		parts = append(parts, w.T("length_hours", int(d/time.Hour)))
	}
	if minutes := int(d % time.Hour / time.Minute); minutes > 0 {
		parts = append(parts, w.T("length_minutes", minutes))
	}
	return strings.Join(parts, " ")
}

// FromAge writes from which age people may come in. The age 0 is empty.
func (w *Words) FromAge(years int) string {
	if years == 0 {
		return ""
	}
	return w.T("from_age", years)
}
