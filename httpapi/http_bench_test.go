package httpapi

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/http1"
	"github.com/parterre/parterre/internal/httpserver"
)

// BenchmarkServers measures a hold over TCP with either server, in CPU time of client and server together, with one or
// many requests in flight per connection.
func BenchmarkServers(b *testing.B) {
	for _, together := range []int{1, 256} {
		for _, server := range []string{"net/http", "http1"} {
			b.Run(fmt.Sprintf("%s/together=%d", server, together), func(b *testing.B) {
				benchmarkServer(b, server == "http1", 64/min(together, 16), together)
			})
		}
	}
}

func benchmarkServer(b *testing.B, plain bool, connections, together int) {
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	handler := New(Options{Node: quick{}, Logger: slog.New(slog.DiscardHandler)})
	server := NewServer(handler)
	o := httpserver.Options{Connections: 4 * connections}
	if plain {
		o.Front = func(port net.Listener) httpserver.Front {
			return http1.Listen(port, server, http1.Together{Serve: ServeTogether, Group: handler.Group})
		}
	}
	defer httpserver.Start(port, server, o).Close()
	request := strings.Repeat(requestText("POST", "/v1/events/opening/holds", `{"seats":["A-1-11","A-1-12"]}`,
		"Idempotency-Key: 0123456789abcdef"), together)
	before := processorTime(b)
	b.ReportAllocs()
	b.ResetTimer()
	var all sync.WaitGroup
	for range connections {
		all.Go(func() { sendRequests(b, port.Addr().String(), request, together, b.N/connections/together+1) })
	}
	all.Wait()
	b.ReportMetric(float64((processorTime(b)-before).Microseconds())/float64(b.N), "cpu-µs/op")
}

func sendRequests(b *testing.B, address, request string, together, times int) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		b.Error(err)
		return
	}
	defer func() { _ = conn.Close() }()
	answers := bufio.NewReaderSize(conn, 64<<10)
	for range times {
		if _, err := io.WriteString(conn, request); err != nil {
			b.Error(err)
			return
		}
		for range together {
			skipAnswer(b, answers)
		}
	}
}

// skipAnswer reads an answer at little cost.
func skipAnswer(b *testing.B, r *bufio.Reader) {
	length := 0
	for {
		line, err := r.ReadSlice('\n')
		if err != nil {
			b.Error(err)
			return
		}
		if len(line) == 2 {
			break
		}
		if digits, found := bytes.CutPrefix(bytes.TrimSpace(line), []byte("Content-Length: ")); found {
			length, _ = strconv.Atoi(string(digits))
		}
	}
	if _, err := r.Discard(length); err != nil {
		b.Error(err)
	}
}

// processorTime returns the CPU time of this process.
func processorTime(tb testing.TB) time.Duration {
	tb.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		tb.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
