package actors

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// soil sets every field of v to a value that is not zero.
func soil(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			soil(v.Field(i))
		}
	case reflect.Array:
		soil(v.Index(0))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case reflect.String:
		v.SetString("another buyer's")
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.Set(reflect.ValueOf(7).Convert(v.Type()))
	}
}

// The log reuses results. On each way through Apply, a result that is full must end like a result that is new.
func TestAReusedResultKeepsNothingOfItsLastUse(t *testing.T) {
	clean, reused := newReplica(t), newReplica(t)
	var chart *command.Chart
	for _, r := range []*replica{clean, reused} {
		r.Raise(feature.Newest)
		chart = r.open(12, "tour:a", "tour:b", "queued")
	}
	for i, c := range []command.Command{
		hold("tour:a", 1, "A-1"), confirm("tour:a", 2, 1), hold("tour:a", 3, "A-1"), expire("tour:a"),
		holdTogether(4, map[string]seatmap.Selection{"a": named("A-2"), "b": named("A-2")}),
		{Kind: command.KindRoom, Event: "queued", Room: new(fifoRoom(2))},
		hold("queued", 5, "A-1"), expire("queued"),
		hold("nowhere", 6, "A-1"), create("new", chart, 7),
		{Kind: command.KindRead},
	} {
		results := make([]command.Result, 1)
		soil(reflect.ValueOf(&results[0]).Elem())
		if err := reused.try([]command.Command{c}, results); err != nil {
			t.Fatal(err)
		}
		got, want := results[0], clean.apply(c)[0]
		if !reflect.DeepEqual(got.Room, want.Room) {
			t.Errorf("command %d: the room's answer is %+v, want %+v", i, got.Room, want.Room)
		}
		got.Room, want.Room = nil, nil
		if got, want := fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want); got != want { // nil and empty print alike
			t.Errorf("command %d:\n got %s\nwant %s", i, got, want)
		}
	}
}
