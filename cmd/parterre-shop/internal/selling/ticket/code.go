// Package ticket makes what shows a ticket: the signed code, the sheet to print, the entry for a calendar. All of it
// is made when it is asked for, and never stored.
package ticket

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"strings"
)

// Code returns the text of a ticket's QR code, as in "01MADPD9J5E4M971KBRSFWS2HG-1093/K3WQ7A/…": the core's name of the
// ticket, a mark of its event, and a signature. All characters are of QR's dense alphabet, which makes 41 by 41
// modules.
//
// The signature says that this shop has made it, so that a gate without a connection refuses inventions. Whether it is
// still valid is for the core to say: a ticket that was passed on or exchanged has another name.
func Code(key ed25519.PrivateKey, event, name string) string {
	return name + "/" + Mark(event) + "/" + encode45(ed25519.Sign(key, signed(event, name)))
}

func signed(event, name string) []byte { return []byte("parterre ticket\n" + event + "\n" + name) }

const markLength = 6

// Mark returns a short mark of an event, by which a scanner recognises tickets for other events.
func Mark(event string) string {
	sum := sha256.Sum256([]byte(event))
	return base32.StdEncoding.EncodeToString(sum[:])[:markLength]
}

// What may be wrong with a code.
var (
	ErrForged     = errors.New("ticket: the code has no valid signature")
	ErrOtherEvent = errors.New("ticket: the ticket is for another event")
)

// Read returns the name of the ticket in a code.
func Read(key ed25519.PublicKey, event, code string) (name string, err error) {
	name, rest, _ := strings.Cut(code, "/")
	of, signature, _ := strings.Cut(rest, "/")
	if of != Mark(event) && len(of) == markLength {
		return "", ErrOtherEvent
	}
	b := decode45(signature)
	if encode45(b) != signature || len(b) != ed25519.SignatureSize || !ed25519.Verify(key, signed(event, name), b) {
		return "", ErrForged
	}
	return name, nil
}

// Base 45 (RFC 9285) is made for QR codes: two bytes are three characters.
const base45 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:"

func encode45(b []byte) string {
	text := make([]byte, 0, len(b)/2*3)
	for i := 0; i+1 < len(b); i += 2 { // a signature has no odd byte
		n := int(b[i])<<8 | int(b[i+1])
		text = append(text, base45[n%45], base45[n/45%45], base45[n/45/45])
	}
	return string(text)
}

// decode45 reads what encode45 writes, and something else from any other text.
func decode45(text string) (b []byte) {
	for ; len(text) >= 3; text = text[3:] {
		n := 0
		for i := range 3 {
			n = 45*n + strings.IndexByte(base45, text[2-i])
		}
		b = append(b, byte(n>>8), byte(n))
	}
	return b
}
