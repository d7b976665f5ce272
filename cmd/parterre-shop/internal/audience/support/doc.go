// Package support writes notes for staff into the tickets of Zendesk or Freshdesk. It follows their public
// documentation, and was not tried against either.
//
// It owns the table noted_tickets, so that a webhook that is sent again adds no second note.
package support
