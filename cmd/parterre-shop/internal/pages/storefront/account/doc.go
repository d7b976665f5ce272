// Package account has the page "My tickets", which finds the orders of a browser or of a mail address, and the sign-in
// of members.
package account
