package setup

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/httpapi/client"
)

// runWithAPIFlags returns a setup at 10.0.0.9 that has read flags for the API.
func runWithAPIFlags(t *testing.T, flags string) (*setupRun, error) {
	s := &setupRun{address: netip.MustParseAddr("10.0.0.9"), settings: server.Settings{}}
	f := pflag.NewFlagSet("setup", pflag.ContinueOnError)
	s.apiFlags.define(f)
	if err := f.Parse(strings.Fields(flags)); err != nil {
		t.Fatal(err)
	}
	return s, s.apiFlags.read(f)
}

func TestWrongAPIFlagsAreRefusedWithTheirRemedy(t *testing.T) {
	for flags, want := range map[string]string{
		"--http-address n1.example":       "add --http-names n1.example",
		"--http-address 10.0.0.1:8080":    "without a port",
		"--http-address 127.0.0.1":        "that other hosts can reach",
		"--http-address=":                 "no IP address",
		"--http-names https://n1.example": "without https://",
		"--http-names a,0.0.0.0":          "name each address",
	} {
		if _, err := runWithAPIFlags(t, flags); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", flags, err, want)
		}
	}
}

func TestAMovedNodeKeepsOnlyAnAPIAddressThatItsHostHas(t *testing.T) {
	for _, c := range []struct{ former, flags, want string }{
		{"10.0.0.1:8443", "", "10.0.0.9:8443"},
		{"0.0.0.0:8080", "", "0.0.0.0:8080"},
		{":8080", "", ":8080"},
		{"127.0.0.1:8080", "", "127.0.0.1:8080"},
		{"192.0.2.1:8080", "", "10.0.0.9:8080"},
		{"n1.example:8080", "", "10.0.0.9:8080"},
		{"0.0.0.0:8443", "--http-address fd00::9", "[fd00::9]:8443"},
	} {
		s, err := runWithAPIFlags(t, c.flags)
		if err != nil {
			t.Fatal(err)
		}
		former := server.Settings{"authority": server.Authority, "peer": "10.0.0.1:7080", "http": c.former}
		if got := s.settingsAtAddress("n1", former)["http"]; got != c.want {
			t.Errorf("%s %s: the API is at %s, want %s", c.former, c.flags, got, c.want)
		}
	}
}

func TestAShopGetsAddressesThatItCanDial(t *testing.T) {
	s := &setupRun{settings: server.Settings{"http": "0.0.0.0:8443"}}
	got := s.endpointsOf(membership{voters: []client.Member{
		{Peer: "10.0.0.1:7080", HTTP: "[::]:8080"},
		{Peer: "10.0.0.2:7080", HTTP: "10.1.0.2:8080"},
		{Peer: "[fd00::3]:7080"},
	}})
	want := []string{"https://10.0.0.1:8080", "https://10.1.0.2:8080", "https://[fd00::3]:8443"}
	if !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
