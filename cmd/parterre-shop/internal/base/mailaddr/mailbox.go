package mailaddr

import "strings"

// Mailbox returns one text for all addresses that reach the same mailbox: the address in small letters, without a
// +suffix, and with its domain in ASCII. Gmail also ignores dots, and has a second domain. The result is for counting
// only; send mail to the address itself.
func Mailbox(address string) string {
	local, domain, found := strings.Cut(strings.ToLower(strings.TrimSpace(ForSending(address))), "@")
	if !found {
		return local
	}
	if plus := strings.IndexByte(local, '+'); plus > 0 {
		local = local[:plus]
	}
	if domain == "gmail.com" || domain == "googlemail.com" {
		local, domain = strings.ReplaceAll(local, ".", ""), "gmail.com"
	}
	return local + "@" + domain
}
