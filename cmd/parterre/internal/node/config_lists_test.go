package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi"
)

func TestLimitsOfClientsAreReadFromFlags(t *testing.T) {
	file := "rate-existing: 0.5/s, 10\n"
	c, err := resolved(t, file, nil, "--rate-new", "20/s,40", "--trusted-proxies", "10.0.0.0/8, ::1")
	if err != nil {
		t.Fatal(err)
	}
	var o httpapi.Options
	if err := c.setClientLimits(&o); err != nil {
		t.Fatal(err)
	}
	fresh, existing := httpapi.Rate{PerSecond: 20, Burst: 40}, httpapi.Rate{PerSecond: 0.5, Burst: 10}
	if o.Limits.NewRate != fresh || o.Limits.ExistingRate != existing {
		t.Errorf("got rates %+v and %+v", o.Limits.NewRate, o.Limits.ExistingRate)
	}
	if !slices.Equal(o.TrustedProxies, []string{"10.0.0.0/8", "::1"}) {
		t.Errorf("got proxies %q", o.TrustedProxies)
	}
}

func TestBadLimitsOfClientsAreNamed(t *testing.T) {
	for _, rate := range []string{
		"20", "20/h", "20,40", "20/m,40", "0/s,40", "-1/s,40", "NaN/s,40", "+Inf/s,40", "20/s,0", "20/s,x", "/s,1",
	} {
		c := DefaultConfig()
		c.Data = t.TempDir()
		c.Node, c.RateNew, c.RateExisting, c.TrustedProxies = "n1", rate, rate, "proxy.example"
		err := c.Validate()
		for _, flag := range []string{"--rate-new", "--rate-existing", "--trusted-proxies"} {
			if err == nil || !strings.Contains(err.Error(), flag) {
				t.Errorf("%q: %v does not name %s", rate, err, flag)
			}
		}
	}
}
