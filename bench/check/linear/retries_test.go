package linear

import (
	"testing"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

func TestOnlyAnUnusedKeyMayBeRefusedAsNotOnSale(t *testing.T) {
	for name, c := range map[string]struct {
		refusedAt int64
		isBroken  bool
	}{"before the success": {0, false}, "during it": {15, false}, "after it": {30, true}} {
		e := &event{result: rules.New(), ops: []*history.Op{
			{Kind: history.KindHold, Key: 1, Called: 10, Returned: 20, Outcome: history.Done},
			{
				Kind: history.KindHold, Key: 1, Called: c.refusedAt, Returned: c.refusedAt + 1, Outcome: history.Refused,
				Code: history.CodeNotOnSale,
			},
		}}
		e.mergeRetries()
		if (e.result.Err() != nil) != c.isBroken {
			t.Errorf("a refusal %s: %v", name, e.result.Err())
		}
	}
}

func TestPaymentsObeyTheirRule(t *testing.T) {
	const sale, confirm = history.KindSale, history.KindConfirm
	refused := func(kind history.Kind, key uint64, code history.Code) history.Op {
		return history.Op{Kind: kind, Key: key, Reference: 7, Outcome: history.Refused, Code: code}
	}
	done := func(kind history.Kind, key uint64, flags history.Flag) history.Op {
		return history.Op{Kind: kind, Key: key, Reference: 7, Outcome: history.Done, Flags: flags}
	}
	closed, late := refused(sale, 1, history.CodeNotOnSale), refused(confirm, 1, history.CodeHoldExpired)
	mend := done(confirm, 1, history.FlagRetake)
	for name, c := range map[string]struct {
		ops      []history.Op
		isBroken bool
	}{
		"a sale stays refused":           {[]history.Op{closed, closed}, false},
		"a refused sale buys":            {[]history.Op{closed, done(sale, 1, 0)}, true},
		"the first body gets the order":  {[]history.Op{late, mend, done(confirm, 1, history.FlagRepeated)}, false},
		"the first body stays refused":   {[]history.Op{late, mend, late}, true},
		"also after another key's order": {[]history.Op{late, done(confirm, 2, history.FlagRetake), late}, true},
		"the first body buys":            {[]history.Op{late, done(confirm, 1, 0)}, true},
	} {
		e := &event{result: rules.New()}
		for i, o := range c.ops {
			o.Called, o.Returned = int64(2*i), int64(2*i+1)
			e.ops = append(e.ops, &o)
		}
		e.checkPayments()
		e.mergeRetries()
		if (e.result.Err() != nil) != c.isBroken {
			t.Errorf("%s: %v", name, e.result.Err())
		}
	}
}
