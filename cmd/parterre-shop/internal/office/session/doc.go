// Package session knows who of the staff is signed in. It owns the tables staff_sessions and stewards.
//
// A browser has a secret, and the tables have its hash. A session keeps the sealed API key or the provider's token. A
// steward's phone borrows a manager's, for the gate of one event. Rights are never stored: [Sessions.User] asks the
// cluster each time, so a person who leaves the organiser loses access at once. Package staffaccounts begins sessions with
// the keys that it keeps. Invitations, handed-over sessions, stewards' codes and previews end with the rights of their
// maker: see [Sessions.Lender].
//
// Sessions and phones end after [Lifetime], and codes after ten minutes. Each new row deletes the expired ones.
package session
