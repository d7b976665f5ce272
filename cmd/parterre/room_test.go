package main

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/waitroom/draw"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// drawnRoom writes a file with a room's state after the draw.
func drawnRoom(t *testing.T, change func(*client.Room)) string {
	t.Helper()
	seed := [draw.SeedBytes]byte{1, 2, 3}
	hash := draw.SeedHash(&seed)
	r := client.Room{
		Event: "opening", Mode: "random", Seed: hex.EncodeToString(seed[:]), SeedHash: hex.EncodeToString(hash[:]),
		Lanes: []client.LaneFigure{{Lane: "public", Given: 120, Drawn: 100}, {Lane: "members", Given: 9, Drawn: 9}},
	}
	if change != nil {
		change(&r)
	}
	data, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(t.TempDir(), "room.json")
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// Numbers, times and texts are sent with their types, and only the named settings are sent.
func TestRoomSetSendsWhatIsNamed(t *testing.T) {
	var method, body string
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		method, body = r.Method+" "+r.URL.Path, string(b)
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"event":"opening","phase":"selling"}`)
	}))
	defer node.Close()
	set := func(words ...string) (int, string) {
		var o, e bytes.Buffer
		args := append([]string{"room", "set", "--endpoints", node.URL, "opening"}, words...)
		return run(context.Background(), args, cli.Streams{Out: &o, Err: &e}), o.String() + e.String()
	}
	code, out := set("max_inside=800", "opens_at=2027-03-02T10:00:00Z", "shop_url=null")
	want := `{"max_inside":800,"opens_at":"2027-03-02T10:00:00Z","shop_url":null}`
	if code != cli.ExitOK || method != "PATCH /v1/events/opening/room" || strings.TrimSpace(body) != want {
		t.Errorf("%d %s: %s %s", code, out, method, body)
	}
	if code, out := set("max_inside"); code != cli.ExitUsage {
		t.Errorf("%d %s", code, out)
	}
}

func verifyRoom(args ...string) (code int, out, errs string) {
	var o, e bytes.Buffer
	code = run(context.Background(), append([]string{"room", "verify"}, args...), cli.Streams{Out: &o, Err: &e})
	return code, o.String(), e.String()
}

func TestRoomVerifyComputesPlacesFromThePublishedData(t *testing.T) {
	file := drawnRoom(t, nil)
	code, out, errs := verifyRoom("--file", file, "--number", "7")
	if code != cli.ExitOK || !strings.Contains(out, "Number 7 has place ") || !strings.Contains(out, "100 numbers of lane public") {
		t.Fatal(code, out, errs)
	}
	code, out, _ = verifyRoom("--file", file, "--number", "110")
	if code != cli.ExitOK || !strings.Contains(out, "Number 110 has place 110 ") {
		t.Fatal(code, out)
	}
	code, out, _ = verifyRoom("--file", file, "--lane", "members", "--all")
	if lines := strings.Split(strings.TrimSpace(out), "\n"); code != cli.ExitOK || len(lines) != 10 || lines[0] != "number,place" {
		t.Fatal(code, out)
	}
}

func TestRoomVerifyTellsABrokenPromise(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*client.Room)
		args   []string
		want   string
	}{
		"another seed":        {func(r *client.Room) { r.Seed = strings.Repeat("00", 32) }, nil, "NOT the one"},
		"another promise":     {nil, []string{"--hash", strings.Repeat("0", 64)}, "NOT the one"},
		"no draw yet":         {func(r *client.Room) { r.Seed = "" }, nil, "no draw"},
		"no seed":             {func(r *client.Room) { r.Seed = "abc" }, nil, "hexadecimal"},
		"no such lane":        {nil, []string{"--lane", "press"}, "no lane"},
		"a longer seed":       {func(r *client.Room) { r.Seed += "00" }, nil, "hexadecimal"},
		"both file and event": {nil, []string{"opening"}, "name an event"},
	} {
		code, _, errs := verifyRoom(append([]string{"--file", drawnRoom(t, c.change)}, c.args...)...)
		if code == cli.ExitOK || !strings.Contains(errs, c.want) {
			t.Errorf("%s: %d %s", name, code, errs)
		}
	}
}

func TestRoomVerifyRejectsANumberThatWasNotIssued(t *testing.T) {
	if code, out, errs := verifyRoom("--file", drawnRoom(t, nil), "--number", "120"); code != cli.ExitFailure || !strings.Contains(errs, "lane public has 120") {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}
