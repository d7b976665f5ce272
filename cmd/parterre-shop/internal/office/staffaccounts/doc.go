// Package staffaccounts has the staff who sign in by link, code or passkey. It owns the tables staff_people, staff_links and
// staff_passkeys.
//
// A person is a key of the cluster. The shop keeps name, address and the key's secret, all sealed, and no roles.
// Signing in puts that key into a session. Keys are made, changed and revoked with an admin's own key, so the cluster
// decides, and the shop's key needs no further role.
//
// Invariants:
//   - The row is written before its key is made, so a crash leaves no key without a person.
//   - The key is revoked before its row is marked as removed, and a removed person's secret is erased. So a restore of
//     either the database or the cluster lets no removed person back in.
//   - A link, a code or a passkey's challenge is spent in the transaction that begins the session.
//   - A new key ends all links, passkeys and sessions of its person.
//   - A person who has not joined yet gets in, by any link or code, only while the invitation's sender is an admin.
//   - Each change of people or passkeys is recorded in package securitylog.
//
// The limits are the constants in people.go.
package staffaccounts
