package stripe

import (
	"slices"
	"strings"
)

// locales are the languages of Stripe's page. Stripe refuses a session in any other.
var locales = strings.Fields(`bg cs da de el en en-GB es es-419 et fi fil fr fr-CA hr hu id it ja ko lt lv ms mt nb nl
	pl pt pt-BR ro ru sk sl sv th tr vi zh zh-HK zh-TW`)

// localeOf returns a buyer's language if Stripe has it, and otherwise leaves the choice to the browser.
func localeOf(language string) string {
	if slices.Contains(locales, language) {
		return language
	}
	return "auto"
}
