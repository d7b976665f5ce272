// Package mailaddr reads mail addresses as people type, paste and have them. Every form and setting of the shop takes
// its addresses through it.
//
// An address is stored as [Read] returns it: without a name, quotation marks or invisible characters, and with its
// domain in the letters that were typed. [ForSending] writes the domain in ASCII, which every mail server takes.
// [Spellings] finds what was stored in either form.
package mailaddr
