package sale_test

import (
	"reflect"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
)

// The test finds the interfaces by reflection, so it fails for a new one that MustBeComplete does not check.
func TestASaleWithoutAServiceIsRefused(t *testing.T) {
	saleType, services := reflect.TypeFor[sale.Sale](), 0
	for field := range saleType.Fields() {
		if field.Type.Kind() == reflect.Func {
			t.Errorf("%s is a callback, which may be nil: make it a method of a service", field.Name)
		}
		if field.Type.Kind() != reflect.Interface || field.Type.PkgPath() != saleType.PkgPath() {
			continue
		}
		services++

		s := salestub.Complete(&sale.Sale{})
		reflect.ValueOf(s).Elem().FieldByIndex(field.Index).SetZero()
		if got, want := panicOf(s.MustBeComplete), "sale: the Sale has no "+field.Name; got != want {
			t.Errorf("got the panic %v, want %q", got, want)
		}
	}

	if services == 0 {
		t.Error("no service was found, so this test checks nothing")
	}
}

func panicOf(do func()) (value any) {
	defer func() { value = recover() }()
	do()
	return nil
}
