// Package personaldata lists every column with data about people: whose they are, and how long they last. [Erase] and
// [Expire] follow from that list. A test fails for a column that is neither on it nor known to be harmless. Package
// cookies is the same list for browsers.
//
// It owns the table erasures, and a folder beside the key file, from which [Repeat] erases people again after a restore.
//
// It is the only package that writes to the tables of others. It removes data, and never changes an amount.
package personaldata
