// Package gate has the pages that let people in: the scanner, lists of tickets, and stewards' phones. Keys for gates
// may read tickets and nothing else, so the shop reads the rest for them. A steward's phone scans in the manager's
// name, and never learns the manager's key.
package gate
