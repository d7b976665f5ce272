package main

import (
	"encoding/json"
	"log"
	"maps"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// schema holds the parts of an OpenAPI schema that matter for reading a body.
type schema struct {
	Ref                  string `json:"$ref"`
	Type                 any    // a name, or a list of names
	RefusesNull          bool   `json:"x-refuses-null"`
	Format               string
	Properties           map[string]*schema
	Required, Enum       []string
	Items                *schema
	OneOf                []*schema
	Minimum, Maximum     int64
	MinLength, MaxLength int64
	MinItems, MaxItems   int64
}

// reader writes the readers of bodies. Names and limits are the contract's; a value's name determines its Go field.
type reader struct {
	*writer
	schemas map[string]json.RawMessage
}

// bodies generates the readers of operations' bodies, and the readers of the settings of events and waiting rooms.
func bodies(contract string) (operations, settings []byte) {
	var document struct {
		Components struct{ Schemas map[string]json.RawMessage }
	}
	text, err := os.ReadFile(contract)
	if err == nil {
		err = json.Unmarshal(text, &document)
	}
	if err != nil {
		log.Fatal(err)
	}
	r := &reader{begin(`package httpapi

import "github.com/parterre/parterre/actors/seatmap"
`), document.Components.Schemas}
	r.table("routeBodies", "on their own routes", func(o *ops.Operation) string { return o.Body })
	r.table("manyBodies", "in batches and on streams", func(o *ops.Operation) string { return o.Many })
	part := r.schema("GroupPart")
	r.form("GroupPart", part)
	delete(part.Properties, "pass") // of the command, not of the request
	r.field("GroupPart", part, reflect.TypeFor[seatmap.Request]())
	joint := r.schema("GroupConfirmRequest")
	r.form("GroupConfirm", joint)
	delete(joint.Properties, "holds") // they are the command's parts
	r.field("GroupConfirm", joint, reflect.TypeFor[seatmap.Request]())
	operations = r.end()

	r.writer = begin(`package httpapi

import (
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)
`)
	patch := r.schema("EventPatch")
	r.form("EventPatch", patch)
	delete(patch.Properties, "if_version") // not a setting
	r.field("EventPatch", patch, reflect.TypeFor[seatmap.ConfigPatch]())
	r.object("EventSettings", r.schema("EventSettings"), reflect.TypeFor[ops.Create]())
	r.field("RoomSettings", r.schema("RoomSettings"), reflect.TypeFor[waitroom.Config]())
	return operations, r.end()
}

func (r *reader) table(name, where string, body func(*ops.Operation) string) {
	r.p("// %s read the bodies of operations %s.\nvar %[1]s = [seatmap.Ops]func(*decoder, *seatmap.Request){", name, where)
	for number := range ops.Operations {
		switch body := body(&ops.Operations[number]); body {
		case "":
		case "EventPatch": // by hand: it explains why some settings cannot be changed
			r.p("%d: (*decoder).readEventPatch,", number)
		case "AllotmentRequest": // by hand: places are named, or selected by their properties
			r.p("%d: (*decoder).readAllotment,", number)
		case "CategoryRequest":
			r.p("%d: (*decoder).readCategory,", number)
		default:
			r.p("%d: (*decoder).%s,", number, r.object(body, r.schema(body), reflect.TypeFor[seatmap.Request]()))
		}
	}
	r.p("}\n")
}

func (r *reader) schema(name string) *schema {
	s := &schema{}
	if err := json.Unmarshal(r.schemas[name], s); err != nil {
		log.Fatalf("schema %s: %v", name, err)
	}
	for _, p := range s.Properties {
		p.Enum = slices.DeleteFunc(p.Enum, func(word string) bool { return word == "" }) // null
	}
	return s
}

// object writes the code that reads a whole object into a t.
func (r *reader) object(name string, s *schema, t reflect.Type) string {
	before, absent := "", "!there"
	if t == reflect.TypeFor[seatmap.BestAvailable]() {
		s.Required = []string{"quantity"} // or its replacement
		before, absent = "d.bestIsBlank = d.HasOnlyBlanks()\n", "!there || d.bestIsBlank"
	}
	if len(s.Required) > 0 {
		before += "there := "
	}
	return r.call("read"+name, func(read string) {
		r.form(name, s)
		r.p("func (d *decoder) %s(v *%v) {\n%sd.fields(&formOf%s, func(name string) bool {", read, t, before, name)
		r.fields(s, t)
		r.p("})")
		for _, name := range s.Required {
			x, t, _ := find(t, name)
			r.p("d.Required(%q, %s || %s)", name, absent, isSet(x, t))
		}
		r.p("}\n")
	})
}

// field writes the code that reads one field of an object. That code returns false for an unknown name.
func (r *reader) field(name string, s *schema, t reflect.Type) {
	r.call(strings.ToLower(name[:1])+name[1:]+"Field", func(field string) {
		r.p("func (d *decoder) %s(name string, v *%v) bool {", field, t)
		r.fields(s, t)
		r.p("}\n")
	})
}

func (r *reader) fields(s *schema, t reflect.Type) {
	sharing := map[string][]string{} // the properties that each Go field receives
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		x, _, _ := find(t, name)
		sharing[x] = append(sharing[x], name)
	}
	r.p("switch name {")
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		x, of, f := find(t, name)
		r.p("case %q:", name)
		if all := sharing[x]; len(all) == 1 {
			r.value(x, of, f, s.Properties[name], name)
		} else { // the last one must not win
			r.p("other := %s", x)
			r.value(x, of, f, s.Properties[name], name)
			r.p("%s = agreed(d, other, %[1]s, %q, %q)", x, all[len(all)-1], strings.Join(all[:len(all)-1], " and "))
		}
		if t == reflect.TypeFor[seatmap.ConfigPatch]() {
			r.p("v.Set |= 1 << %d", settingBit(strings.TrimPrefix(x, "v.Config.")))
		}
	}
	r.p("default:\nreturn false\n}\nreturn true")
}

// form writes the variable that says what null and empty values mean in the fields of an object.
func (r *reader) form(name string, s *schema) {
	lists := map[string][]string{"names": slices.Sorted(maps.Keys(s.Properties))}
	for _, property := range lists["names"] {
		p := s.Properties[property]
		if p.Ref != "" {
			p = r.schema(path.Base(p.Ref))
		}
		types, _ := p.Type.([]any)
		switch {
		case p.RefusesNull:
			lists["doubtful"] = append(lists["doubtful"], property)
		case slices.Contains(types, "null"):
			lists["nullable"] = append(lists["nullable"], property)
		case slices.Contains(s.Required, property):
		case isAlternative(property), p.Enum != nil && name != "EventPatch": // beside "", a patch's zeros are in doubt
			lists["blank"] = append(lists["blank"], property)
		}
	}
	r.p("var formOf%s = form{", name)
	for _, list := range []string{"names", "nullable", "doubtful", "blank"} {
		if len(lists[list]) > 0 {
			r.p("%s: %q,", list, strings.Join(lists[list], " "))
		}
	}
	r.p("}\n")
}

// isAlternative reports whether an optional field is one of several ways to name the places or the hold. It may be
// empty beside the way that is used.
func isAlternative(property string) bool {
	return slices.Contains([]string{"best_available", "hold", "holds", "order", "tickets"}, property)
}

// value writes the statement that reads x.
func (r *reader) value(x string, t reflect.Type, f field, s *schema, name string) {
	switch {
	case f.read != "":
		r.p("%s = d.%s()", x, f.read)
	case len(s.OneOf) > 0:
		r.p("d.read%sOrSeats(&%s)", t.Name(), x)
		r.object(t.Name(), r.schema(t.Name()), t)
	case t.Kind() == reflect.Slice && strings.HasSuffix(s.Items.Ref, "Ticket"): // by hand: they are read to two places
		of := strings.TrimPrefix(s.Items.Ref[strings.LastIndexByte(s.Items.Ref, '/')+1:], "Leaving") // see leaves
		r.p("%s = d.%ss(%d)", x, strings.ToLower(of[:1])+of[1:], s.MaxItems)
	case t.Kind() == reflect.Slice && s.Items.Ref == "" && s.Items.Properties == nil:
		if s.MinItems > 0 {
			r.p("%s = d.filter(%q, %d)", x, name, s.MaxItems)
		} else {
			r.p("%s = d.labels(%d)", x, s.MaxItems)
		}
	case t.Kind() == reflect.Slice:
		item, of := s.Items, nameOf(t.Elem())
		if item.Ref != "" {
			of = item.Ref[strings.LastIndexByte(item.Ref, '/')+1:]
			item = r.schema(of)
		}
		r.p("%s = decodeList(d, %d, (*decoder).%s)", x, s.MaxItems, r.object(of, item, t.Elem()))
	case s.Ref != "":
		of := s.Ref[strings.LastIndexByte(s.Ref, '/')+1:]
		r.p("d.%s(&%s)", r.object(of, r.schema(of), t), x)
	case t.Kind() == reflect.Bool && s.Enum == nil:
		r.p("%s = d.Boolean()", x)
	case t.Kind() == reflect.Bool:
		r.p("%s = d.Choice(%q, %q) == 1", x, s.Enum[0], s.Enum[1])
	case s.Enum != nil:
		words := r.call(strings.ToLower(t.Name()[:1])+t.Name()[1:]+"Words", func(words string) {
			r.p("// %s are the words of a %v in the contract, in the order of its numbers from %d on.", words, t, f.least)
			r.p("var %s = []string{%s}\n", words, `"`+strings.Join(s.Enum, `", "`)+`"`)
		})
		r.p("%s = %v(%d + d.Choice(%s...))", x, t, f.least, words)
	case s.Format == "date-time":
		r.p("%s = d.Moment()", x)
	case t.Kind() == reflect.String:
		r.p("%s = d.Words(%d, %t)", x, s.MaxLength, s.MinLength > 0)
	case s.Maximum == seatmap.MaxPriceMinorUnits:
		r.p("%s = d.Money(%d, %d)", x, s.Minimum, s.Maximum)
	default:
		r.p("%s = %v(d.Number(%d, %d))", x, t, s.Minimum, s.Maximum)
	}
}

// find returns the field of t that receives a property, with its type and description. The decoder itself handles the
// holds and orders that a body names.
func find(t reflect.Type, property string) (x string, of reflect.Type, f field) {
	switch {
	case t.Kind() != reflect.Struct:
		return "*v", t, f
	case property == "hold" || property == "order" || property == "ticket":
		return "d.subjectID", reflect.TypeFor[string](), f
	case property == "types" && t == reflect.TypeFor[seatmap.BestAvailable]():
		return "v.Quantity", reflect.TypeFor[int32](), field{read: "partyTypes"}
	case property == "tickets":
		return "d.tickets", reflect.TypeFor[[]string](), f
	}
	f, ok := search(t, property)
	if rare := reflect.TypeFor[seatmap.BoxOfficeRequest](); !ok && t == reflect.TypeFor[seatmap.Request]() {
		if f, ok = search(rare, property); ok {
			return "v.WithBoxOffice()." + f.path, typeOf(rare, f.path), f
		}
	}
	if !ok {
		log.Fatalf("%v has nothing for %q", t, property)
	}
	return "v." + f.path, typeOf(t, f.path), f
}

func search(t reflect.Type, property string) (field, bool) {
	fields := slices.Clone(structs[t])
	if t == reflect.TypeFor[seatmap.Request]() {
		for _, f := range request.values {
			f.path = strings.TrimPrefix(f.path, "Request.")
			fields = append(fields, f)
		}
	}
	for i := range t.NumField() {
		fields = append(fields, field{path: t.Field(i).Name})
	}
	for _, f := range fields {
		name := strings.TrimSuffix(f.path[strings.LastIndexByte(f.path, '.')+1:], "Millis")
		if f.name == property || strings.EqualFold(name, strings.ReplaceAll(property, "_", "")) {
			return f, true
		}
	}
	for _, outer := range structs[t] {
		if outer.name != "-" {
			continue
		}
		if f, ok := search(typeOf(t, outer.path), property); ok {
			f.path = outer.path + "." + f.path
			return f, true
		}
	}
	return field{}, false
}

// settingBit returns the bit of a setting in a seatmap.ConfigField. The bit of the currency was added after that
// of the doors.
func settingBit(name string) int {
	t := reflect.TypeFor[seatmap.Config]()
	setting, _ := t.FieldByName(name)
	currency, _ := t.FieldByName("Currency")
	doors, _ := t.FieldByName("DoorsOpenMillis")
	if name == "Currency" {
		return doors.Index[0]
	}
	if setting.Index[0] > currency.Index[0] && setting.Index[0] <= doors.Index[0] {
		return setting.Index[0] - 1
	}
	return setting.Index[0]
}

// words generates the Go client's declarations of operations.
func words() []byte {
	w := begin("package client\n")
	var reads []string
	w.p("// The words of operations, and the types of their bodies.\nconst (")
	for number := range ops.Operations {
		word, name := seatmap.Op(number).String(), "Op"
		for _, part := range strings.Split(word, "_") {
			name += strings.ToUpper(part[:1]) + part[1:]
		}
		if many := ops.Operations[number].Many; many != "" {
			w.p("%s = %q // %s", name, word, many)
			if seatmap.Op(number).ReadOnly() {
				reads = append(reads, "op == "+name)
			}
		}
	}
	w.p(")\n\n// readOnly reports whether an operation changes nothing, and so needs no key.")
	w.p("func readOnly(op string) bool { return %s }", strings.Join(reads, " || "))
	return w.end()
}
