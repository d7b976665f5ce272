//go:build proxies

package nodeproxy

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/testing/poll"
)

const root = "../../../../../"

// startNamed starts a server whose answers name it, and repeat the headers that it got. Its streams stay open.
func startNamed(t *testing.T, name string) (address string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Served-By", name)
		for _, header := range []string{"Cookie", "X-Real-IP", "X-Forwarded-For"} {
			w.Header()["Got-"+header] = r.Header.Values(header)
		}
		fmt.Fprintln(w, "data: first")
		if isStream(r) && r.Method == http.MethodGet {
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		}
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// startHAProxy runs HAProxy with the deployed file in front of a shop and three nodes.
func startHAProxy(t *testing.T) (url string) {
	config, err := os.ReadFile(root + "deploy/haproxy/shop.cfg")
	if err != nil {
		t.Fatal(err)
	}
	address, err := process.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	text := strings.NewReplacer("bind :80", "bind "+address, "10.0.0.10:8090", startNamed(t, "shop"),
		"10.0.0.1:8080", startNamed(t, "n1"), "10.0.0.2:8080", startNamed(t, "n2"), "10.0.0.3:8080", startNamed(t, "n3"),
		"inter 500ms", "inter 1m", // a busy machine must not fail the checks
	).Replace(string(config))
	file := filepath.Join(t.TempDir(), "shop.cfg")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	proxy, err := process.Launch(process.Command{
		Name: "haproxy", Path: "haproxy", Args: []string{"-db", "-n", "100", "-f", file},
		Log: func(_, line string) { t.Log(line) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(proxy.Kill)
	poll.Until(t, func() error {
		c, err := net.Dial("tcp", address)
		if err == nil {
			_ = c.Close()
		}
		return err
	})
	return "http://" + address
}

// pathsOfNodes returns the paths of the nodes' API.
func pathsOfNodes(t *testing.T) []string {
	var api struct{ Paths map[string]json.RawMessage }
	text, err := os.ReadFile(root + "httpapi/openapi.json")
	if err == nil {
		err = json.Unmarshal(text, &api)
	}
	if err != nil {
		t.Fatal(err)
	}
	return slices.Sorted(maps.Keys(api.Paths))
}

func TestTheProxyFileSendsVisitorsPastTheShop(t *testing.T) {
	url, browser := startHAProxy(t), &http.Client{Timeout: time.Minute}
	open := func(t *testing.T, method, path string, headers http.Header) *http.Response {
		t.Helper()
		r, _ := http.NewRequest(method, url+path, nil)
		maps.Copy(r.Header, headers)
		answer, err := browser.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		return answer
	}
	ask := func(t *testing.T, method, path string, headers http.Header) http.Header {
		t.Helper()
		answer := open(t, method, path, headers)
		_ = answer.Body.Close()
		return answer.Header
	}

	t.Run("no other route of the nodes can be reached", func(t *testing.T) {
		var direct []string
		parameter := regexp.MustCompile(`\{\w+\}`)
		for _, path := range pathsOfNodes(t) {
			for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"} {
				if ask(t, method, parameter.ReplaceAllString(path, "tour%3Azurich"), nil).Get("Served-By") != "shop" {
					direct = append(direct, method+" "+strings.TrimPrefix(path, "/v1/events/{event}"))
				}
			}
		}
		want := []string{
			"GET /live", "GET /room", "POST /room/visitors", "GET /room/visitors/me", "POST /room/visitors/me/enter",
			"GET /room/visitors/me/events", "POST /room/visitors/me/leave",
		}
		if !slices.Equal(direct, want) {
			t.Errorf("these routes do not go to the shop: %q", direct)
		}
		for _, path := range []string{
			"/v1/events/gala%2Fholds/live", "/v1/events/gala/room/visitors/../keys", "/season/a/b/v1/events/gala/live",
		} {
			if by := ask(t, "GET", path, nil).Get("Served-By"); by != "shop" {
				t.Errorf("%s goes to %q", path, by)
			}
		}
	})

	t.Run("streams go to all nodes, and are not buffered", func(t *testing.T) {
		nodes := map[string]bool{}
		for range 12 {
			answer := open(t, "GET", "/v1/events/gala/room/visitors/me/events", nil)
			defer answer.Body.Close()
			if _, err := bufio.NewReader(answer.Body).ReadString('\n'); err != nil {
				t.Fatal(err)
			}
			nodes[answer.Header.Get("Served-By")] = true
		}
		if got := slices.Sorted(maps.Keys(nodes)); !slices.Equal(got, []string{"n1", "n2", "n3"}) {
			t.Errorf("the streams are at %q", got)
		}
	})

	t.Run("the live map of another site goes through the shop", func(t *testing.T) {
		site := http.Header{"Origin": {"https://www.theatre.example"}}
		if by := ask(t, "GET", "/v1/events/gala/live", site).Get("Served-By"); by != "shop" {
			t.Errorf("it goes to %q", by)
		}
	})

	t.Run("nodes get no cookies, and buyers cannot choose their address", func(t *testing.T) {
		sent := http.Header{"Cookie": {"cart=1"}, "X-Real-Ip": {"192.0.2.1"}, "X-Forwarded-For": {"192.0.2.1"}}
		for path, cookie := range map[string]string{"/": "cart=1", "/v1/events/gala/room": ""} {
			got := ask(t, "GET", path, sent)
			addresses := slices.Concat(got.Values("Got-X-Real-IP"), got.Values("Got-X-Forwarded-For"))
			if got.Get("Got-Cookie") != cookie || !slices.Equal(addresses, []string{"127.0.0.1", "127.0.0.1"}) {
				t.Errorf("%s: %v", path, got)
			}
		}
	})
}
