// Package shopsettings keeps what staff set for the whole shop: organisation, legal texts, branding, payments,
// email, attachments and returns. It also computes the checklist before the first sale.
//
// A setting is a row of the table settings, with a version. Secrets are sealed, and pages cannot read them. The
// seller's address and tax numbers belong to package sale, which copies them into each invoice.
//
// A flag, variable or file wins over a row: see [Sources]. Each process asks for the [Version] once a second, and
// builds its parts anew when it has changed.
package shopsettings
