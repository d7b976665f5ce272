//go:build !race

package access

import (
	"testing"

	"github.com/parterre/parterre/actors/ops"
)

// Every request passes these checks. (Under the race detector a sync.Pool drops items at random.)
func TestChecksAllocateNothing(t *testing.T) {
	table, key, token := busy(t)
	buffer := new(Buffer)
	allocations := testing.AllocsPerRun(100, func() {
		g, err := table.Check(key, noon.UnixMilli())
		if err != nil || !g.Has(ops.Seller) || !g.AllowsEvent("tour-2027:basel") {
			t.Fatal(err)
		}
		if _, err := table.CheckBuyer(token, "tour-2027:basel", noon.UnixMilli(), buffer); err != nil {
			t.Fatal(err)
		}
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}

// busy returns a table with the maximum number of keys, one of the keys, and a token that was made with it.
func busy(t testing.TB) (table *Table, key, token string) {
	t.Helper()
	s, b, _ := shop(t)
	s.Keys[0].Events = []string{"opening", "tour-2027:*"}
	key = s.Keys[0].MakeSecret()
	for len(s.Keys) < MaxKeys {
		k, _ := newKey("other")
		s.Keys = append(s.Keys, *k)
	}
	table = compiled(t, s)
	table.Lineage = []uint32{0x2222_2222, 0x1111_1111}
	b.Issuer = table.grants[s.Keys[0].ID]
	token, err := table.SignBuyer(b, noon.UnixMilli())
	if err != nil {
		t.Fatal(err)
	}
	return table, key, token
}

func BenchmarkCheck(b *testing.B) {
	table, key, _ := busy(b)
	b.ReportAllocs()
	for b.Loop() {
		if g, err := table.Check(key, noon.UnixMilli()); err != nil || !g.Has(ops.Seller) || !g.AllowsEvent("tour-2027:basel") {
			b.Fatal(err)
		}
	}
}

func BenchmarkCheckBuyer(b *testing.B) {
	table, _, token := busy(b)
	buffer := new(Buffer)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := table.CheckBuyer(token, "tour-2027:basel", noon.UnixMilli(), buffer); err != nil {
			b.Fatal(err)
		}
	}
}
