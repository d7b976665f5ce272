// Package securitylog keeps the security log: the changes that can redirect money or access, and the actions of
// staff that no order's history keeps. It owns the tables audit_entries and audit_mails.
//
// Package staffaccounts begins a [Change] with its author and with the admins of that moment. The service that makes the
// change adds [Change.Write] to its own transaction, which stores the entry and queues a mail to each admin.
//
// Invariants:
//   - The recipients are chosen before the change, so an admin who loses that role gets the mail, too.
//   - A change of the mail server is also reported through the former server.
//   - Entries have no secrets, and no page edits or deletes an entry. Package personaldata deletes old entries.
package securitylog
