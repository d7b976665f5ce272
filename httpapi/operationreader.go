package httpapi

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi/body"
)

// This file reads the operations of POST /v1/batch and of streams, and turns them into commands. An operation looks
// like {"op": "hold", "event": "gala", "key": "…", "body": {…}}. The fields around the body are its "envelope", and may
// come in any order. The commands are collected in one batch for each partition.

// batch holds operations that are submitted together to one partition, or a stream's invalid operations. It is reused.
type batch struct {
	many     cluster.Many
	tags     []tag     // one for each command
	refusals []refusal // these have no command
	arena    textArena // of the commands' lists
	chunk    *chunk    // of a stream: the bytes that the commands' texts alias
	// answerBytes is the size of its large answers: see answerShare.
	answerBytes int64
}

// tag holds the data besides a command that its answer needs.
type tag struct {
	id   string     // of a stream: as it was sent
	seed seatmap.ID // the idempotency key, if the node has generated it; otherwise zero

	badPass *problem // of an expired waiting-room pass; reported only if the log asks for a pass
}

// refusal is an operation that was refused before it was a command.
type refusal struct {
	id      string // "" = not known
	problem *problem
	op      seatmap.Op // 0 = not known
	event   string     // "" = not known
}

// add makes room for another command, and empties it.
func (b *batch) add() *command.Command {
	n := len(b.many.Commands)
	b.many.Commands = slices.Grow(b.many.Commands, 1)[:n+1]
	clear(b.many.Commands[n:]) // in place: an assignment would copy
	return &b.many.Commands[n]
}

// reset empties the batch for another use.
func (b *batch) reset() {
	b.many.Commands = b.many.Commands[:0]
	clear(b.refusals)
	b.tags = b.tags[:0]
	b.refusals = b.refusals[:0]
	b.arena.reset()
	b.chunk = nil
}

// operation is the state of the operation that is being read.
type operation struct {
	op     seatmap.Op // 0 = not known yet
	id     string     // of a stream: as it was sent, so that it can be sent back as it was
	event  string
	key    string
	pass   string
	body   int    // offset of a body that came before the fields needed to read it; 0 = none
	read   bool   // the body has been read into a command
	batch  *batch // has that command; nil = there is none yet
	number int    // of its command in the batch

	badPass *problem // as in tag
}

// operationReader reads operations in place, one after the other, and groups them by the partitions of their events. It
// serves batches and streams.
type operationReader struct {
	a     *api
	d     decoder
	who   identity
	route string
	ids   bool          // every operation has an id, as in a stream
	spare func() *batch // returns an empty batch
	// filling are the batches that are being filled, by partition; nil = none.
	filling []*batch

	current operation // the operation that is being read
	missing string    // set if the body names an id that cannot exist: the code of its "not found" problem
	nanos   int64     // the time in the next new hold's id, Unix ns; it rises by one for each id
	// base is the batch's key, for operations without their own; number is the operation's index.
	base   string
	number int
	errors []fieldError // reused memory for one operation's errors
}

// next reads one operation into its partition's batch, or returns its problem. After malformed input no further
// operation can be read, so the caller must check the decoder for that.
func (g *operationReader) next() *problem {
	// An operation's errors are its own. The errors of the batch around it are set aside meanwhile.
	d := &g.d
	outerErrors := d.Errors
	outerScope := d.Enter()
	d.Errors = g.errors[:0]
	g.current = operation{}
	g.missing = ""

	d.Peek() // past white space
	start := d.Mark()
	g.envelope()

	p := g.refusal()
	if p == nil {
		p = g.allowed()
	}
	if p != nil {
		g.drop()

		// At MaxErrors the decoder has stopped within the operation. A second pass finds its id and its end.
		if d.Malformed() == "" && len(d.Errors) >= body.MaxErrors {
			d.Rewind(start)
			d.Errors = d.Errors[:0]
			d.Entries(g.onlyID)
		}
	} else {
		g.complete()
	}

	g.errors = d.Errors
	d.Errors = outerErrors
	d.Scope = outerScope
	return p
}

// envelope reads the fields around the operation's body. It reads the body once op and event are known.
func (g *operationReader) envelope() {
	d := &g.d
	if t := d.Peek(); t != body.TokenObject && t != body.TokenBad {
		d.RejectAt("operation", "must be an object")
		d.Skip()
		return
	}

	if !d.Object(g.field) || d.Stopped() {
		return
	}

	if g.ids {
		d.Required("id", g.current.id != "")
	}
	d.Required("op", g.current.op != 0)
	d.Required("event", g.current.event != "")
	d.Required("body", g.current.read || g.current.body != 0)

	// A body that came before op or event was skipped, and is read now.
	if g.current.body == 0 || g.current.op == 0 || g.current.event == "" {
		return
	}
	end := d.Mark()
	d.Rewind(g.current.body)
	g.body()
	if !d.Stopped() {
		d.Rewind(end)
	}
}

// refusal returns the problem of an operation whose form is invalid.
func (g *operationReader) refusal() *problem {
	switch {
	case g.d.Malformed() != "":
		return malformed(g.d.Malformed())
	case len(g.d.Errors) > 0:
		return &problem{code: codeInvalid, errors: append([]fieldError(nil), g.d.Errors...)}
	case g.missing != "":
		return &problem{code: g.missing}
	}
	return nil
}

// allowed returns the problem of an operation that the sender of the batch or stream may not send. It also refuses an
// operation that some member cannot read yet, which would otherwise fail the operations beside it.
func (g *operationReader) allowed() *problem {
	o := &g.current
	c := &o.batch.many.Commands[o.number]

	// Of the route's traits, only forPartners is kept: a batch or stream never accepts buyer tokens, even if the
	// operation's own route does. Traits are flags of a route, such as the kinds of callers that it accepts.
	declared := &ops.Operations[o.op]
	needed := need{route: g.route, role: declared.Role, traits: traitsOf(declared) & forPartners, event: o.event}
	if p := g.a.authorize(&g.who, needed); p != nil {
		return p
	}

	keyed := o.key != "" || g.base != ""
	pass := func(string) (string, bool) { return o.pass, o.pass != "" } // the waiting-room pass, for any event
	var p *problem
	p, o.badPass = g.a.check(&g.who, g.route, c, keyed, pass)
	if p != nil {
		return p
	}

	const noRequestID = "" // a stream's request id would not identify the operation
	g.a.nameCaller(&g.who, noRequestID, c)
	if err := g.a.node.Permits(c); err != nil {
		return problemOfError(err, timeoutNoLeader)
	}
	return nil
}

// field reads one field of an operation, and reports whether name is known.
func (g *operationReader) field(name string) bool {
	d := &g.d
	switch name {
	case "id":
		if !g.ids {
			return false
		}
		g.id()
	case "op":
		g.word()
	case "event":
		if d.Want(body.TokenText, "must be a string") {
			text := d.Text()
			if reason := eventKeyReason(text); reason != "" && d.Malformed() == "" {
				d.Reject(reason)
				return true
			}
			g.current.event = text
		}
	case "key":
		if !d.Null() && d.Want(body.TokenText, "must be a string") {
			g.current.key = d.Text()
			if keyReason(g.current.key) != "" && d.Malformed() == "" {
				d.Reject(keyReason(g.current.key))
			}
		}
	case "pass":
		if !d.Null() {
			g.current.pass = d.Line(maxTokenText, emptyOK)
		}
	case "body":
		if g.current.op != 0 && g.current.event != "" {
			g.body()
			return true
		}

		// The op says how to read the body, and the event says into which batch. So envelope comes back to it.
		d.Peek() // past white space
		g.current.body = d.Mark()
		d.Skip()
	default:
		return d.Unknown("op event key pass body") // returns false; the refusal uses these names to suggest a field
	}
	return true
}

// onlyID reads the id of an operation that is refused, and skips its other fields.
func (g *operationReader) onlyID(name string) {
	if name == "id" && g.ids && g.current.id == "" {
		g.id()
	} else {
		g.d.Skip()
	}
	g.d.Errors = g.d.Errors[:0] // the refusal has its own copy of the errors, and new ones would stop the decoder again
}

// id reads a string or number and keeps it as it was sent.
func (g *operationReader) id() {
	d := &g.d
	kind := d.Peek()
	from := d.Mark()
	switch kind {
	case body.TokenText:
		d.Text()
	case body.TokenNumber:
		d.Integer()
	default:
		d.Want(body.TokenText, "must be a string or a number")
		return
	}
	if d.Malformed() != "" {
		return
	}

	if id := d.Since(from); len(id) <= maxStreamID {
		g.current.id = id
	} else {
		d.Reject("must have at most 64 bytes")
	}
}

// word reads the field op.
func (g *operationReader) word() {
	d := &g.d
	if !d.Want(body.TokenText, "must be a string") {
		return
	}

	word := d.Text()
	for o := range manyBodies {
		if manyBodies[o] != nil && seatmap.Op(o).String() == word {
			g.current.op = seatmap.Op(o)
			return
		}
	}

	if d.Malformed() == "" {
		d.Reject("must be one of " + strings.Join(manyWords(), ", "))
	}
}

// manyWords returns the names of all operations that a batch or stream accepts. Those have a reader in manyBodies.
func manyWords() (words []string) {
	for o := range manyBodies {
		if manyBodies[o] != nil {
			words = append(words, seatmap.Op(o).String())
		}
	}
	return words
}

// body reads the body into a command of the batch that the event belongs to. Its fields are named as on the operation's
// own route.
func (g *operationReader) body() {
	d := &g.d
	o := &g.current
	if o.read { // a duplicate field, which is already refused
		return
	}
	o.read = true

	o.batch = g.batch(o.event)
	d.arena = &o.batch.arena
	c := o.batch.add()
	o.number = len(o.batch.many.Commands) - 1
	c.Kind = command.KindEvent
	c.Event = o.event
	c.Request.Op = o.op

	outer := d.Enter()
	g.missing = d.operation(&c.Request, manyBodies[o.op])
	d.Scope = outer
}

// batch returns the open batch of the event's partition.
func (g *operationReader) batch(event string) *batch {
	p := int(g.a.node.PartitionOf(event))
	for p >= len(g.filling) {
		g.filling = append(g.filling, nil)
	}

	if g.filling[p] == nil {
		g.filling[p] = g.spare()
	}
	return g.filling[p]
}

// drop removes a refused operation from its batch.
func (g *operationReader) drop() {
	if b := g.current.batch; b != nil {
		b.many.Commands = b.many.Commands[:g.current.number]
	}
}

// complete adds the command's key, its fingerprint, and the id of a new hold.
func (g *operationReader) complete() {
	o := &g.current
	c := &o.batch.many.Commands[o.number]
	r := &c.Request
	t := tag{id: o.id, badPass: o.badPass}

	// The part that a split takes out of a hold or order needs an id of its own.
	if ops.Operations[r.Op].Splits {
		r.WithBoxOffice().Into = holdIDAt(g.nanos)
		g.nanos++
	}

	if !r.Op.ReadOnly() {
		switch {
		case o.key != "":
			r.Key = g.who.digest(o.key)
			r.CallerKey = true
		case g.base != "":
			r.Key = g.who.digestOfIndex(g.base, g.number)
			r.CallerKey = true
		default:
			t.seed = keySeed()
			r.Key = g.who.digestOfSeed(t.seed)
		}
		r.Fingerprint = command.Fingerprint(c)
	}

	if ops.Operations[r.Op].MakesID() {
		r.ID = holdIDAt(g.nanos)
		g.nanos++
	}

	o.batch.tags = append(o.batch.tags, t)
}
