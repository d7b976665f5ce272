package frame

import (
	"context"
	"errors"
	"net/http/httptest"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAFailureIsNoRefusalOfTheKey(t *testing.T) {
	node := httptest.NewServer(nil)
	defer node.Close()
	core := must(client.New(client.Options{Endpoints: []string{node.URL}}))
	ended, end := context.WithCancel(t.Context())
	end()
	route := Get(AnyRole, OfChoice, "/staff/paper", nil)
	v := &Visit{W: httptest.NewRecorder(), R: httptest.NewRequest("GET", "/staff/paper", nil), route: &route}
	key := &client.Key{}
	key.Events = []string{"a"}
	v.Catalog = scope.Cut(ended, &catalog.Catalog{Core: core}, key, core)
	v.Server = &Server{Bodies: form.NewBudget(form.Small.Bytes, 1).NewShare()}
	if err := v.open(); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestTheFormsOfOneSettingShareALock(t *testing.T) {
	for one, other := range map[string]string{
		"/cancel": "/state", "/allotments/{allotment}/open": "/allotments", "/share": "/room", "/times": "/page",
	} {
		if sameSetting.Replace(one) != sameSetting.Replace(other) {
			t.Errorf("%s and %s do not take turns", one, other)
		}
	}
}
