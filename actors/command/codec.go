package command

import (
	"errors"
	"math"
	"math/bits"
	"slices"

	"github.com/parterre/parterre/actors/command/pack"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// Decoder reads commands and results from a buffer. The strings and byte slices it yields alias the buffer, which must
// never change. After an error it returns only that error, until Reset.
type Decoder struct{ r pack.Reader }

// NewDecoder returns a Decoder at the start of b.
func NewDecoder(b []byte) *Decoder {
	d := &Decoder{}
	d.Reset(b)
	return d
}

// Reset puts d at the start of b.
func (d *Decoder) Reset(b []byte) { d.r.Reset(b) }

// Remaining returns the number of unread bytes.
func (d *Decoder) Remaining() int { return d.r.Remaining() }

// Command reads the next command into c. It overwrites c and reuses the slices of its Request. After an error, c is
// undefined.
func (d *Decoder) Command(c *Command) error {
	readCommandOf(&d.r, c, Kinds)
	return d.r.Err()
}

// readCommand reads a part of a group's command.
func readCommand(r *pack.Reader, c *Command) { readCommandOf(r, c, int(KindEvent)+1) }

// readCommandOf reads a command whose kind is below kinds. The reader keeps its first error, so no step checks one.
func readCommandOf(r *pack.Reader, c *Command, kinds int) {
	c.Reset()

	start := r.Offset()
	length := r.Array(math.MaxInt)
	readVersion(r)
	c.Kind = Kind(readNumbered(r, 1, kinds))
	c.Event = r.String(MaxEventKeyBytes)

	// The array's length must match the values that the kind and the present bits announce.
	want := envelopeLength + 1
	switch c.Kind {
	case KindEvent, KindGroup:
		c.Request.Op = seatmap.Op(readNumbered(r, 1, seatmap.Ops))
		p := readPresent(r, commandBits)
		if c.Kind == KindEvent && p&partsBit != 0 {
			r.Fail(start, ErrShape)
		}
		readCommand0(r, c, p)
		want = requestLength + p.values(commandFlags)
	case KindPutChart, KindInstallChart, KindDeleteChart:
		refuseNil(r)
		c.Chart = &Chart{}
		readChart(r, c.Chart)
	case KindCreateEvent:
		refuseNil(r)
		c.Create = &Create{}
		readCreate(r, c.Create)
	case KindRoom:
		refuseNil(r)
		c.Room = &waitroom.Request{}
		readRoomRequest(r, c.Room)
	default:
		want = envelopeLength
	}

	if length != want {
		r.Fail(start, ErrShape)
	}
}

// Result reads the next result into res. It overwrites res and reuses the slices of its Answer. After an error, res is
// undefined.
func (d *Decoder) Result(res *Result) error {
	readResult(&d.r, res)
	return d.r.Err()
}

func readResult(r *pack.Reader, res *Result) {
	res.Reset()

	start := r.Offset()
	length := r.Array(math.MaxInt)
	readVersion(r)
	res.Index = r.Uint(math.MaxUint64)
	res.NowMillis = r.Int(math.MinInt64, math.MaxInt64)
	res.Answer.Code = seatmap.Code(readNumbered(r, 0, seatmap.Codes))

	p := readPresent(r, resultBits)
	if length != resultLength+p.values(resultFlags) {
		r.Fail(start, ErrShape)
	}
	readResult0(r, res, p)
	//lint:ignore SA1019 older programs read it
	res.Answer.Lapsed = res.Answer.Expired
}

func readPart(r *pack.Reader, p *Part) {
	readLength(r, 2)
	p.Event = r.String(MaxEventKeyBytes)
	readResult(r, &p.Result)
}

// partsBit is only in the masks of groups' commands.
var partsBit = presentInCommand(&Command{Parts: make([]Command, 1)})

func readVersion(r *pack.Reader) {
	at := r.Offset()
	if r.Uint(math.MaxUint64) != Version {
		r.Fail(at, ErrVersion)
	}
}

// readNumbered reads an enumerated value in [lowest, end). Any other number is an error.
func readNumbered(r *pack.Reader, lowest, end int) uint64 {
	at := r.Offset()
	v := r.Uint(math.MaxUint64)
	if v < uint64(lowest) || v >= uint64(end) {
		r.Fail(at, ErrUnknown)
		return 0
	}
	return v
}

// readPresent reads which values follow; bits that this version does not know are an error.
func readPresent(r *pack.Reader, known present) present {
	return present(readNumbered(r, 0, int(known)+1))
}

// readLength reads the header of an array that has exactly n values.
func readLength(r *pack.Reader, n int) { readLengthBetween(r, n, n) }

// readLengthBetween reads the header of an array to which later versions added values.
func readLengthBetween(r *pack.Reader, minLength, maxLength int) int {
	at := r.Offset()
	n := r.Array(math.MaxInt)
	if n < minLength || n > maxLength {
		r.Fail(at, ErrShape)
	}
	return n
}

func readTexts(r *pack.Reader, dst []string, limit int) []string {
	dst = resize(dst, r.Array(limit))
	for i := range dst {
		dst[i] = r.String(seatmap.MaxLabelBytes)
	}
	return dst
}

// resize returns a list of n elements. The caller must overwrite them all.
func resize[T any](list []T, n int) []T { return slices.Grow(list[:0], n)[:n] }

// AppendCommand appends c's encoding to b. Only the fields that c's kind uses are written. A command that Validate
// refuses is written too, but no decoder will accept it: validate before proposing.
func AppendCommand(b []byte, c *Command) []byte {
	switch c.Kind {
	case KindEvent, KindGroup:
		p := presentInCommand(c)
		b = appendEnvelope(b, c, requestLength+p.values(commandFlags))
		b = pack.AppendUint(b, uint64(c.Request.Op))
		b = pack.AppendUint(b, uint64(p))
		return appendCommand0(b, c, p)
	case KindPutChart, KindInstallChart, KindDeleteChart:
		return appendPart(b, c, c.Chart, appendChart)
	case KindCreateEvent:
		return appendPart(b, c, c.Create, appendCreate)
	case KindRoom:
		return appendPart(b, c, c.Room, appendRoomRequest)
	}
	return appendEnvelope(b, c, envelopeLength)
}

func appendEnvelope(b []byte, c *Command, length int) []byte {
	b = pack.AppendArray(b, length)
	b = pack.AppendUint(b, Version)
	b = pack.AppendUint(b, uint64(c.Kind))
	return pack.AppendString(b, c.Event)
}

// appendPart appends a command that has one value behind its envelope.
func appendPart[T any](b []byte, c *Command, part *T, write func([]byte, *T) []byte) []byte {
	b = appendEnvelope(b, c, envelopeLength+1)
	if part == nil {
		return pack.AppendNil(b)
	}
	return write(b, part)
}

// AppendResult appends r's encoding to b.
func AppendResult(b []byte, r *Result) []byte {
	p := presentInResult(r)
	b = pack.AppendArray(b, resultLength+p.values(resultFlags))
	b = pack.AppendUint(b, Version)
	b = pack.AppendUint(b, r.Index)
	b = pack.AppendInt(b, r.NowMillis)
	b = pack.AppendUint(b, uint64(r.Answer.Code))
	b = pack.AppendUint(b, uint64(p))
	return appendResult0(b, r, p)
}

func appendCommandList(b []byte, commands []Command) []byte {
	b = pack.AppendArray(b, len(commands))
	for i := range commands {
		b = AppendCommand(b, &commands[i])
	}
	return b
}

func appendPartList(b []byte, parts []Part) []byte {
	b = pack.AppendArray(b, len(parts))
	for i := range parts {
		b = pack.AppendString(pack.AppendArray(b, 2), parts[i].Event)
		b = AppendResult(b, &parts[i].Result)
	}
	return b
}

func appendTexts(b []byte, texts []string) []byte {
	b = pack.AppendArray(b, len(texts))
	for _, text := range texts {
		b = pack.AppendString(b, text)
	}
	return b
}

func asNumber(on bool) uint64 {
	if on {
		return 1
	}
	return 0
}

// Version is the version of the format that this package writes, and the newest that it reads.
const Version = 1

// Lengths of the arrays up to the optional values.
const (
	envelopeLength = 3 // version, kind, event
	requestLength  = envelopeLength + 2
	resultLength   = 5
)

// Errors in an encoded command or result, besides the errors of package pack.
var (
	ErrVersion = errors.New("command: unknown version of the format")
	ErrUnknown = errors.New("command: unknown kind, operation, code or field")
	ErrShape   = errors.New("command: wrong number of fields")
)

// present says which optional values follow. The bits are stored in logs: never renumber, only append.
type present uint32

// values returns the number of values that follow p. The bits in flags stand for themselves, and have no value.
func (p present) values(flags present) int { return bits.OnesCount32(uint32(p &^ flags)) }
