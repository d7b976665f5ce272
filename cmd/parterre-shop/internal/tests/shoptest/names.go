package shoptest

import (
	"net"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

// StartNameServer starts a DNS server on loopback, and returns its address. A key of records is a type and a name, as
// "TXT theatre.test" or "MX theatre.test". The value "SERVFAIL" makes it fail for that key.
func StartNameServer(t *testing.T, records map[string][]string) string {
	t.Helper()
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	go func() {
		for packet := make([]byte, 1500); ; {
			n, from, err := conn.ReadFrom(packet)
			var m dnsmessage.Message
			if err != nil || m.Unpack(packet[:n]) != nil {
				return
			}
			if answer, err := resolve(&m, records).Pack(); err == nil {
				_, _ = conn.WriteTo(answer, from) // the client asks again
			}
		}
	}()
	return conn.LocalAddr().String()
}

func resolve(query *dnsmessage.Message, records map[string][]string) *dnsmessage.Message {
	q := query.Questions[0]
	m := &dnsmessage.Message{Questions: query.Questions}
	m.ID, m.Response, m.Authoritative = query.ID, true, true
	values := records[strings.TrimPrefix(q.Type.String(), "Type")+" "+strings.TrimSuffix(q.Name.String(), ".")]
	switch {
	case len(values) == 0:
		m.RCode = dnsmessage.RCodeNameError
	case values[0] == "SERVFAIL":
		m.RCode, values = dnsmessage.RCodeServerFailure, nil
	}
	for _, value := range values {
		r := dnsmessage.Resource{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}}
		switch q.Type {
		case dnsmessage.TypeA:
			r.Body = &dnsmessage.AResource{A: [4]byte(net.ParseIP(value).To4())}
		case dnsmessage.TypeMX:
			r.Body = &dnsmessage.MXResource{MX: dnsmessage.MustNewName(value)}
		default:
			text := &dnsmessage.TXTResource{}
			for part := range slices.Chunk([]byte(value), 255) { // RFC 1035, 3.3: a key of DKIM comes in parts
				text.TXT = append(text.TXT, string(part))
			}
			r.Body = text
		}
		m.Answers = append(m.Answers, r)
	}
	return m
}
