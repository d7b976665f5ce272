// Package settings has the staff's pages for the shop's own settings of a show, a group or all events: page and texts,
// questions, paper and VAT. Package shows stores them.
package settings
