package command_test

import (
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/waitroom"
)

func TestARoomsLimitForAddressesNeedsLevel6(t *testing.T) {
	for _, q := range []waitroom.Request{
		{Op: waitroom.OpPut, Config: &waitroom.Config{MaxPerAddress: 1, Allotments: []string{"open"}}},
		{Op: waitroom.OpPut, Config: &waitroom.Config{}, Set: waitroom.SetMaxPerAddress},
		{Op: waitroom.OpJoin, Count: 1, Visitors: []waitroom.Visitor{{}}, Origins: []waitroom.Origin{{}}},
	} {
		if level := (&command.Command{Kind: command.KindRoom, Room: &q}).Level(); level != 6 {
			t.Errorf("level %d for %+v", level, q)
		}
	}
}
