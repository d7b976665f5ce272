package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/vmihailenco/msgpack/v5"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/httpapi/client"
)

// pairs is an object whose fields have an order: names and values in turn.
type pairs []any

func (p pairs) MarshalJSON() ([]byte, error) {
	text := []byte{'{'}
	for i, part := range p {
		value, err := json.Marshal(part)
		if err != nil {
			return nil, err
		}
		text = append(append(text, value...), ":,"[i%2])
	}
	return append(bytes.TrimSuffix(text, []byte{','}), '}'), nil
}

func (p pairs) EncodeMsgpack(e *msgpack.Encoder) error {
	if err := e.EncodeMapLen(len(p) / 2); err != nil {
		return err
	}
	return e.EncodeMulti(p...)
}

// shuffled returns a copy of a value in which the fields of every object are in a random order.
func shuffled(random *rand.Rand, value any) any {
	switch value := value.(type) {
	case pairs:
		p := pairs{}
		for _, i := range random.Perm(len(value) / 2) {
			p = append(p, value[2*i], shuffled(random, value[2*i+1]))
		}
		return p
	case []any:
		list := []any{}
		for _, element := range value {
			list = append(list, shuffled(random, element))
		}
		return list
	}
	return value
}

var sampleIDs = []string{"01JD3T5Z8Q6W4X2Y0V9K7M5N3P", "01JD3T7A1B2C3D4E5F6G7H8J9K"}

// sampleTexts has texts for the fields that refuse an arbitrary word.
var sampleTexts = map[string][]string{
	"hold": sampleIDs, "order": sampleIDs, "holds": sampleIDs, "ticket": {sampleIDs[0] + "-1"},
	"tickets": {sampleIDs[0] + "-1", sampleIDs[1] + "-1"}, "currency": {"CHF"}, "time_zone": {"Europe/Zurich"},
	"shop_url": {"https://shop.example"},
}

// sampleOf returns a value with any of a schema's fields, also with fields that exclude each other.
func sampleOf(random *rand.Rand, name string, s *openapi3.Schema) any {
	switch {
	case len(s.Enum) > 0:
		return s.Enum[random.IntN(len(s.Enum))]
	case s.Type == nil && len(s.OneOf) > 0:
		return sampleOf(random, name, s.OneOf[random.IntN(len(s.OneOf))].Value)
	case s.Type.Includes("object"):
		p := pairs{}
		for _, field := range slices.Sorted(maps.Keys(s.Properties)) {
			if slices.Contains(s.Required, field) || random.IntN(5) < 2 {
				p = append(p, field, sampleOf(random, field, s.Properties[field].Value))
			}
		}
		for i := random.IntN(3); i > 0 && s.AdditionalProperties.Schema != nil; i-- {
			p = append(p, "xyz"[i:], sampleOf(random, name, s.AdditionalProperties.Schema.Value))
		}
		return p
	case s.Type.Includes("array"):
		return []any{sampleOf(random, name, s.Items.Value), sampleOf(random, name, s.Items.Value)}[random.IntN(2):]
	case s.Type.Includes("integer"), s.Type.Includes("number"):
		return int64(*cmp.Or(s.Min, new(0.0))) + random.Int64N(3)
	case s.Type.Includes("boolean"):
		return random.IntN(2) == 0
	case s.Format == "date-time":
		return "2030-01-0" + "123"[random.IntN(3):][:1] + "T20:00:00Z"
	case sampleTexts[name] != nil:
		return sampleTexts[name][random.IntN(len(sampleTexts[name]))]
	}
	return "abc"[random.IntN(3):]
}

// bodyReaders returns a function for each schema of a body, which reads such a body and returns its meaning.
func bodyReaders() map[string]func(*decoder) any {
	group := func(op seatmap.Op) *command.Command {
		return &command.Command{Event: "tour", Request: seatmap.Request{Op: op}}
	}
	readers := map[string]func(*decoder) any{
		"GroupHoldRequest": func(d *decoder) any {
			c, passes := group(seatmap.OpHold), map[string]string{}
			d.readGroupHold(c, passes)
			return []any{c, passes}
		},
		"GroupConfirmRequest": func(d *decoder) any {
			c := group(seatmap.OpConfirm)
			return []any{c, d.operation(&c.Request, func(d *decoder, _ *seatmap.Request) { d.readGroupConfirm(c) })}
		},
		"MoveRequest":   func(d *decoder) any { q := &seatmap.MoveRequest{}; d.readMove(q); return q },
		"EventSettings": func(d *decoder) any { e := newEvent(); d.readEventSettings(e); return e },
		"RoomSettings":  func(d *decoder) any { c := &waitroom.Config{}; return []any{c, decodeRoomSettings(d, c)} },
	}
	for op, o := range ops.Operations {
		for schema, read := range map[string]func(*decoder, *seatmap.Request){
			o.Body: routeBodies[op], o.Many: manyBodies[op],
		} {
			readers[schema] = func(d *decoder) any {
				r := &seatmap.Request{Op: seatmap.Op(op)}
				r.ID, _ = seatmap.ParseID(sampleIDs[0]) // as from the path
				if o.Names == ops.Allotment {
					r.WithBoxOffice().Allotment = &seatmap.AllotmentPatch{}
				}
				if o.Names == ops.Category {
					r.WithBoxOffice().Category = &seatmap.CategoryPatch{}
				}
				return []any{r, d.operation(r, read)}
			}
		}
	}
	delete(readers, "")
	return readers
}

func TestTheOrderOfFieldsNeverChangesTheMeaning(t *testing.T) {
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	for schema, read := range bodyReaders() {
		random, accepted := rand.New(rand.NewPCG(1, 2)), 0
		meaningOf := func(value any, inMsgpack bool) any {
			encode := json.Marshal
			if inMsgpack {
				encode = msgpack.Marshal
			}
			text, err := encode(value)
			if err != nil {
				t.Fatal(err)
			}
			d := &decoder{}
			d.Reset(string(text), inMsgpack)
			meaning := read(d)
			if p := d.problem(); p != nil {
				return p.code
			}
			accepted++
			return meaning
		}
	samples:
		for range 150 {
			first := sampleOf(random, "", doc.Components.Schemas[schema].Value)
			want := meaningOf(first, false)
			for i := range 4 {
				if other := shuffled(random, first); !reflect.DeepEqual(meaningOf(other, i%2 == 0), want) {
					t.Errorf("%s: %v means something else than %v", schema, other, first)
					break samples
				}
			}
		}
		if accepted == 0 {
			t.Errorf("%s: no sample was accepted", schema)
		}
	}
}

func TestFieldsThatContradictEachOtherAreRefused(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("e", func(s *client.Settings) { s.TicketTypes = []client.TicketType{{Key: "adult"}} })
	got := h.batch(
		op("hold", "e", `{"best_available": {"quantity": 3, "types": {"adult": 2}}}`),
		op("hold", "e", `{"best_available": {"types": {"adult": 2}, "quantity": 3}}`),
		op("split", "e", `{"order": "x", "hold": "`+sampleIDs[0]+`", "seats": ["A-1-1"]}`),
		op("hold", "e", `{"best_available": {"types": {"adult": 2}, "quantity": 2}}`))
	for i, field := range []string{"best_available.types", "best_available.types", "order"} {
		if p := got[i].problem(t, codeInvalid); len(p.Errors) != 1 || p.Errors[0].Field != field {
			t.Errorf("%d: %+v", i, p.Errors)
		}
	}
	if places := got[3].hold(t).Places; len(places) != 2 {
		t.Errorf("fields that agree: %+v", places)
	}
}

func TestARefusalOnAStreamHasAnIDThatFollowsManyErrors(t *testing.T) {
	h := newHarness(t, 1)
	got := h.lines(streamOp("last", "hold", "e", `{"seats": [`+strings.Repeat("0,", 20)+`0]}`), "")
	got[0].problem(t, codeInvalid)
	if got[0].ID != "last" {
		t.Errorf("the answer has the id %v", got[0].ID)
	}
}
