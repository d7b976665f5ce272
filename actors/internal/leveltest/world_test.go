package leveltest

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// world is what the stories of a log share: the clock, and what they have learnt from results. It may be stale.
type world struct {
	dice
	t         *testing.T
	partition *actors.Partition // the leader, whose views name the slots of rooms
	level     uint8
	nowMillis int64

	numbers uint64 // the last number of a key or an id
	charts  []*command.Chart
	events  [5]*event // the first groupSize belong to the group; nil = not made yet
	retired []string  // the keys of events that can be deleted later
	sent    []command.Command

	wantsLongHistory bool
}

const (
	group     = "tour"
	groupSize = 3
	// maxRemembered bounds each list of things that stories come back to.
	maxRemembered = 12
)

// addNewestFields gives a command the fields of feature levels that 1.0.0 lacks. It is nil in the source of that
// release.
var addNewestFields func(w *world, c *command.Command)

func newWorld(t *testing.T, seed uint64, p *actors.Partition) *world {
	return &world{
		dice: newDice(seed), t: t, partition: p, nowMillis: startMillis, wantsLongHistory: seed%4 == 2,
		charts: []*command.Chart{
			makeChart(t, "hall", "ABCDEF", "Floor"), makeChart(t, "arena", "GFEDCBA", "Pit"),
			makeChart(t, "studio", "ABDE", "Floor"),
		},
	}
}

// from returns a value from a feature level on, in that many of a hundred calls. Else it returns the zero value.
func from[T any](w *world, level uint8, percent int, value T) (zero T) {
	if w.level < level {
		return zero
	}
	return sometimes(w.dice, percent, value)
}

// happens reports true from a feature level on, in that many of a hundred calls.
func (w *world) happens(level uint8, percent int) bool { return from(w, level, percent, true) }

func (w *world) newKey() (key seatmap.Key) {
	w.numbers++
	binary.BigEndian.PutUint64(key[:], w.numbers)
	binary.BigEndian.PutUint64(key[8:], w.source.Uint64())
	return key
}

// newID returns an id that begins with the time, as the ids of nodes do.
func (w *world) newID() (id seatmap.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(w.nowMillis)<<16|0x7000)
	binary.BigEndian.PutUint64(id[8:], w.source.Uint64()>>2|1<<63)
	return id
}

// soon returns a time within the next milliseconds.
func (w *world) soon(withinMillis int) int64 { return w.nowMillis + int64(w.below(withinMillis)) }

// remember appends to a list, and drops its oldest value if it is full.
func remember[T any](list []T, limit int, value T) []T {
	if len(list) >= limit {
		list = slices.Delete(list, 0, 1)
	}
	return append(list, value)
}

// story sends commands, and waits for their results.
type story struct {
	*world
	await func() (goesOn bool) // returns once results is set, or the log has ended

	kind     string // the intention of commands, for the tally
	commands []command.Command
	results  []command.Result
}

// send gives a command its caller and fingerprint, and decides it.
func (s *story) send(kind string, c command.Command) *command.Result {
	return s.sendAll(kind, s.prepare(c))
}

// prepare fills in what a node adds to a request.
func (s *story) prepare(c command.Command) command.Command {
	if c.Kind != command.KindEvent && c.Kind != command.KindGroup {
		return c
	}

	q := &c.Request
	if q.Key == (seatmap.Key{}) && !q.Op.ReadOnly() && q.Op != seatmap.OpExpire {
		q.Key, q.CallerKey = s.newKey(), s.chance(60)
	}
	if s.happens(feature.NamedCallers, 30) {
		q.By, q.RequestID = "shop", sometimes(s.dice, 50, fmt.Sprint("request-", s.numbers))
	}
	if addNewestFields != nil {
		addNewestFields(s.world, &c)
	}
	q.Fingerprint = command.Fingerprint(&c)
	return c
}

// sendAll decides prepared commands in one entry, and returns the last result. Commands that no node would propose are
// refused without an entry.
func (s *story) sendAll(kind string, commands ...command.Command) *command.Result {
	refusal := &command.Result{Answer: seatmap.Answer{Code: seatmap.CodeInvalid}}
	for i := range commands {
		if commands[i].Level() > s.level || commands[i].Validate() != nil {
			return refusal
		}
	}

	s.kind, s.commands = kind, commands
	if !s.await() {
		return refusal
	}
	if s.chance(10) {
		s.sent = remember(s.sent, 200, commands[0])
	}
	return &s.results[len(s.results)-1]
}

func succeeded(r *command.Result) bool { return r.Answer.Code == seatmap.CodeOK }

func toEvent(key string, q seatmap.Request) command.Command {
	return command.Command{Kind: command.KindEvent, Event: key, Request: q}
}

const seatsInRow = 12

var categories = []string{"1", "2", "3"}

// makeChart returns a chart with a row for each letter, a whole table T1, a table T2 by seats, a Café and another area.
func makeChart(t *testing.T, name, rows, area string) *command.Chart {
	spec := &seatmap.PlanSpec{
		Categories: []seatmap.CategorySpec{{Key: "1", Name: "Front"}, {Key: "2"}, {Key: "3"}},
		Sections:   []seatmap.SectionSpec{{Key: "S"}},
		Tables: []seatmap.TableSpec{
			{Key: "T1", Category: 1, Whole: true, Seats: make([]seatmap.SeatSpec, 4)},
			{Key: "T2", Category: 1, Seats: []seatmap.SeatSpec{{Label: "T2-1", Category: 1}, {Label: "T2-2", Category: 1}}},
		},
		Areas: []seatmap.AreaSpec{
			{Key: area, Category: 2, Section: -1, Capacity: 60}, {Key: "Café", Category: 1, Section: -1, Capacity: 8},
		},
	}
	for i, letter := range rows {
		row := seatmap.RowSpec{Key: string(letter)}
		for n := range seatsInRow {
			seat := seatmap.SeatSpec{Label: seatLabel(letter, n), Category: min(i/3, 1), Rank: uint32(i*4 + max(n-6, 5-n))}
			seat.AisleAfter = n == 7
			if letter == 'E' && n < 2 {
				seat.Flags = []seatmap.SeatFlags{seatmap.SeatAccessible, seatmap.SeatCompanion}[n]
			}
			row.Seats = append(row.Seats, seat)
		}
		spec.Rows = append(spec.Rows, row)
	}

	plan, err := seatmap.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	document := fmt.Appendf(nil, `{"name":%q}`, name)
	return &command.Chart{
		Name: name, Document: storedGzip(document), Content: sha256.Sum256(document),
		Plan: plan.Hash(), PlanCode: storedGzip(plan.AppendBinary(nil)), Needs: plan.Level(),
	}
}

func seatLabel(row rune, n int) string { return fmt.Sprintf("%c-%d", row, n+1) }

// storedGzip returns up to 64 KiB as gzip without compression. The output of Go's compressor may change between
// versions.
func storedGzip(data []byte) []byte {
	b := []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff, 1} // the header, and that of the only block
	b = binary.LittleEndian.AppendUint16(b, uint16(len(data)))
	b = binary.LittleEndian.AppendUint16(b, ^uint16(len(data)))
	b = append(b, data...)
	b = binary.LittleEndian.AppendUint32(b, crc32.ChecksumIEEE(data))
	return binary.LittleEndian.AppendUint32(b, uint32(len(data)))
}
