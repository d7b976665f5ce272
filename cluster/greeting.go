package cluster

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

// This file defines the greeting with which two nodes introduce themselves, while they form a cluster (form.go) and
// before each Raft connection (starts.go). It also has the framing of greetings, which requests to join share.

// hello is the greeting that nodes exchange before any Raft traffic: their identity and their directory's stage.
type hello struct {
	Format     int    `json:"format"`
	Node       string `json:"node"`
	Cluster    string `json:"cluster"`
	Partitions int    `json:"partitions"`
	Stage      stage  `json:"stage"`
	// Starts lists the latest times that a node was started on this directory, which shows if the directory is an old
	// copy (starts.go). It is nil before the first start, and from older versions.
	Starts *startHistory `json:"starts,omitempty"`
	// Forgotten is set in an answer if the greeting has shown such a copy. It is the start that the copy lacks.
	Forgotten *start `json:"forgotten,omitempty"`
	// Applied is set in an answer to a voter. It has, for each partition, the newest entry that this voter has reported
	// as applied, which shows if its log was rolled back (rollback.go). Versions up to 1.0.0 do not send it.
	Applied []uint64 `json:"applied,omitempty"`
}

const (
	helloFormat   = 1
	maxHelloBytes = 4 << 10
	helloTimeout  = time.Second // for one greeting and its answer
)

// greet sends a greeting and reads the answer.
func greet(ctx context.Context, conn net.Conn, own hello) (hello, error) {
	stop := bindConn(ctx, conn, helloTimeout)
	defer stop()

	if err := writeFrame(conn, own); err != nil {
		return hello{}, err
	}
	return readHello(conn)
}

// answerGreeting reads one hello and answers it.
func answerGreeting(ctx context.Context, conn net.Conn, answer func(hello) (hello, error)) error {
	stop := bindConn(ctx, conn, helloTimeout)
	defer stop()

	theirs, err := readHello(conn)
	if err != nil {
		return err
	}
	own, err := answer(theirs)
	if err != nil {
		return err
	}
	return writeFrame(conn, own)
}

// bindConn gives conn a deadline and closes it when ctx ends first.
func bindConn(ctx context.Context, conn net.Conn, d time.Duration) (stop func() bool) {
	_ = conn.SetDeadline(time.Now().Add(d))
	return guard.CloseAfter(ctx, conn)
}

// writeFrame sends v as length-prefixed JSON.
func writeFrame(w io.Writer, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}

	frame := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(b)), uint32(len(b)))
	_, err = w.Write(append(frame, b...))
	return err
}

func readHello(r io.Reader) (hello, error) {
	var h hello
	if err := readFrame(r, maxHelloBytes, &h); err != nil {
		return hello{}, err
	}
	if h.Format != helloFormat {
		return hello{}, fmt.Errorf("cluster: a greeting of format %d, this version reads %d", h.Format, helloFormat)
	}
	return h, nil
}

// readFrame reads what writeFrame sends.
func readFrame(r io.Reader, maxBytes uint32, v any) error {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return err
	}

	n := binary.BigEndian.Uint32(head[:])
	if n > maxBytes {
		return fmt.Errorf("cluster: a greeting of %d bytes, at most %d are read", n, maxBytes)
	}

	b := make([]byte, n)
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	if err := json.Unmarshal(b, v); err != nil {
		return fmt.Errorf("cluster: a greeting that cannot be read: %w", err)
	}
	return nil
}
