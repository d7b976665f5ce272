// Package qrcode encodes texts as QR codes (ISO/IEC 18004), and draws them as PNG and SVG.
//
// Data flow: go-qr encodes a text with the first mask. The search for the best mask is most of that library's work, so
// mask.go does it instead, a whole row at a time. Codes with more than [widest] modules on a side are left to go-qr.
//
// Invariants: a code has exactly the modules that go-qr would choose. A code lets its holder in, so the package keeps
// no text, no hash of a text, and no code.
package qrcode
