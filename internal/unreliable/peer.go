package unreliable

import (
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
)

// Join is the exchange of a peer port that needs no membership: an unknown node asks to join, and is refused.
var Join = Exchange{Name: "join", Body: `{"format": 1, "node": "unreliable"}`}

// joinHeader opens a connection for a join: magic, version, kind, cluster and partition (see cluster/peerport).
const joinHeader = "\xc9PAR\x01\x04\x00\x00\x00\x00\x00\x00\x00\x00"

// peerRequest encodes a join.
func peerRequest(_ Port, x Exchange) request {
	frame := append(binary.BigEndian.AppendUint32(nil, uint32(len(x.Body))), x.Body...)
	half := len(frame) / 2
	return request{header: []byte(joinHeader), firstHalf: frame[:half], secondHalf: frame[half:], read: readPeer}
}

func readPeer(from io.Reader, whole bool) (a Answer, err error) {
	var start [5]byte // the welcome, and the length of the answer
	if _, err = io.ReadFull(from, start[:]); err != nil {
		return a, err
	}
	if start[0] != 0 {
		return a, fmt.Errorf("the peer port refused the connection with %d", start[0])
	}
	a.Status = http.StatusOK
	if whole {
		a.BodyBytes, err = io.CopyN(io.Discard, from, int64(binary.BigEndian.Uint32(start[1:])))
	}
	return a, err
}
