package httpserver

import (
	"net/http"
	"slices"
	"testing"
)

func TestTwoLengthsAreFoundHoweverTheInputIsSplit(t *testing.T) {
	for header, want := range map[string]bool{
		"Content-Length: 5\r\nTransfer-Encoding: chunked\r\n":            true,
		"TRANSFER-ENCODING:\n chunked\n \r\nA: b\ncontent-lengtH:5\n":    true,
		"Content-Length: 0\r\n\r\nGET /\r\nTransfer-Encoding: chunked\n": false,
		"Content-Length: 0\n\nGET /\nTransfer-Encoding: chunked\n":       false,
		"Content-Digest: a\r\nTransfer-Encoding: chunked\r\n":            false,
	} {
		input := []byte("POST / HTTP/1.1\r\n" + header + "\r\n")
		for size := range input {
			var l lengths
			for part := range slices.Chunk(input, size+1) {
				l.watch(part)
			}
			if l.both.Load() != want {
				t.Errorf("%q in parts of %d bytes: want %t", header, size+1, want)
			}
		}
	}
}

func TestChunksCountAsTwoLengthsWhereTheInputIsNotWatched(t *testing.T) {
	chunked := &http.Request{ProtoMajor: 1, ProtoMinor: 1, TransferEncoding: []string{"chunked"}}
	secure := &Slot{port: &port{encrypted: true}}
	if !mayHaveTwoLengths(chunked, nil) || !mayHaveTwoLengths(chunked, secure) || secure.port.watches.Load() {
		t.Error("the connection would stay open")
	}
}
