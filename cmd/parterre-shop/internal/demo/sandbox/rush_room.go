package sandbox

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/rush"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/httpserver"
)

const (
	maxWaiting = 100_000
	// maxStreams is how many visitors' streams three nodes take. Further visitors poll.
	maxStreams = 3 * 16_384
	// spareFiles are for everything but the streams.
	spareFiles = 1280
)

// Values of --streams.
const (
	toNodes = "nodes"
	toShop  = "shop"
)

// checkRoom checks the flags for the waiting room, and refuses more streams than this machine can keep open.
func (r *rushed) checkRoom() error {
	switch {
	case r.waiting < 0 || r.waiting > maxWaiting:
		return fmt.Errorf("--waiting must be 0 to %d", maxWaiting)
	case r.streams != toNodes && r.streams != toShop:
		return fmt.Errorf("--streams must be %s or %s", toNodes, toShop)
	case r.stay < 0 || r.stay > maxMinutes*time.Minute:
		return fmt.Errorf("--stay must be 0 to %d minutes", maxMinutes)
	}
	files, err := httpserver.OpenFiles()
	if err != nil {
		return err
	}
	limit := max(0, files.Left()-spareFiles)
	if r.streams == toShop {
		limit = min(limit/filesPerClient, localPorts()-spareFiles)
	}
	if min(r.waiting, maxStreams) > max(0, limit) {
		return fmt.Errorf("--waiting: this machine allows %d visitors with --streams %s: give fewer, or raise "+
			"ulimit -Hn and net.ipv4.ip_local_port_range", max(0, limit), r.streams)
	}
	return nil
}

// localPorts returns how many connections this machine can open to one address.
func localPorts() int {
	first, last := 32768, 60999                                      // Linux's defaults
	text, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range") // without it, the defaults stay
	_, _ = fmt.Sscan(string(text), &first, &last)
	return last - first + 1
}

// measureRoom fills a waiting room whose line moves slowly, and notes the programs' memory.
func (r *rushed) measureRoom(ctx context.Context) error {
	if r.waiting == 0 {
		return nil
	}
	settings := client.RoomSettings{Mode: "fifo", AdmitPerMinute: 60}
	if _, err := r.Core.As(r.Manager).PutRoom(ctx, r.events[0].Name, settings); err != nil {
		return err
	}
	room := &rush.Room{StreamsTo: r.streams, BytesBefore: map[string]int64{}, Bytes: map[string]int64{}}
	if err := r.meter.NoteMemory(room.BytesBefore); err != nil {
		return err
	}
	servers := r.Endpoints
	if r.streams == toShop {
		servers = []string{r.URL}
	}
	fmt.Fprintf(r.Std.Err, "%d visitors join the waiting room.\n", r.waiting)
	result, err := replay.Stand(ctx, r.options(), r.waiting, servers, func(line *replay.Line) error {
		for end := time.Now().Add(r.stay); ; {
			room.Visitors, room.Streams = line.Count()
			if err := r.meter.NoteMemory(room.Bytes); err != nil {
				return err
			}
			if !time.Now().Before(end) {
				return nil
			}
			if err := jobs.Sleep(ctx, time.Second); err != nil {
				return err
			}
		}
	})
	if err != nil {
		return err
	}
	r.report.Room, r.report.Errors = room, append(r.report.Errors, result.Errors()...)
	r.note(r.waiting-room.Visitors, "visitors got no place in the waiting room")
	return nil
}
