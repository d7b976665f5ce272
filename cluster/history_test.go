package cluster

import (
	"bytes"
	"encoding/hex"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cluster/peerport"
)

func TestAHistoryRemembersItsStartsAndNoOthers(t *testing.T) {
	var h startHistory
	var announced []start
	for range 3 * maxRuns {
		h = h.next()
		announced = append(announced, h.last())
	}
	if len(h.Runs) != maxRuns {
		t.Errorf("%d words are kept", len(h.Runs))
	}
	for _, s := range announced {
		if !h.has(s) {
			t.Errorf("start %d is forgotten", s.Number)
		}
	}
	before := h
	original, other := h.next(), h.next() // of a copy: the same number
	later := other.next()
	if before.has(original.last()) || other.has(original.last()) || later.has(original.last()) {
		t.Error("a copy passes for the original")
	}
}

func TestOnceGreetingsAreDemandedRaftListensToNoOthers(t *testing.T) {
	d := &authorizer{node: "n1"}
	d.memberList.Store(foundingMembers(founderConfig("").Members))
	if err := d.Admit(peerport.KindRaft, "n2", 0); err != nil {
		t.Fatalf("a member of an older version: %v", err)
	}
	d.greetingsDemanded.Store(true)
	if err := d.Admit(peerport.KindRaft, "n2", 0); !errors.Is(err, peerport.ErrStranger) {
		t.Errorf("without a greeting: %v", err)
	}
	if err := d.Admit(peerport.KindHello, "n2", 0); err != nil {
		t.Errorf("its greeting: %v", err)
	}
	d.greeted.Store("n2", true)
	if err := d.Admit(peerport.KindRaft, "n2", 0); err != nil {
		t.Errorf("after it: %v", err)
	}
}

// A node hears the others before it is formed, and may crash then.
func TestADirectoryKnowsTheOthersBeforeItsFirstStart(t *testing.T) {
	dir := t.TempDir()
	s, err := readStarts(dir)
	if err != nil {
		t.Fatal(err)
	}
	other := new(startHistory).next()
	forgotten, err := s.noteStart("n2", &other, false)
	if err != nil {
		t.Fatal(err)
	}
	if forgotten != nil {
		t.Fatal(forgotten)
	}
	if s, err = readStarts(dir); err != nil {
		t.Fatal(err)
	}
	if own := s.own(); own != nil {
		t.Errorf("it has started: %+v", own)
	}
	another := new(startHistory).next() // as of a directory that was lost
	forgotten, err = s.noteStart("n2", &another, false)
	if err != nil {
		t.Fatal(err)
	}
	if forgotten == nil || *forgotten != other.last() {
		t.Errorf("an older copy is not noticed: %v", forgotten)
	}
	forgotten, err = s.noteStart("n2", &another, true)
	if err != nil {
		t.Fatal(err)
	}
	if forgotten != nil {
		t.Errorf("a learner may have lost its folder: %v", forgotten)
	}
}

func TestStartsOfVersion1AreReadForEver(t *testing.T) {
	want := startsRecord{
		Format: 1, Created: "1790000000.000000001",
		Own:      startHistory{Count: 3, Runs: []string{"0123456789abcdef", "fedcba9876543210"}},
		Received: map[string]start{"n2": {Number: 2, Run: "00112233aabbccdd"}},
	}
	dir := t.TempDir()
	if err := replaceFile(dir, startsFile, &want); err != nil {
		t.Fatal(err)
	}
	written, err := os.ReadFile(filepath.Join(dir, startsFile))
	if err != nil {
		t.Fatal(err)
	}
	text := fixture(t, startsFile, written)
	if !bytes.Equal(written, text) {
		t.Errorf("it is written differently now: %s", written)
	}
	if err := os.WriteFile(filepath.Join(dir, startsFile), text, 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := readStarts(dir)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got.record); diff != "" {
		t.Error(diff)
	}
}

func TestAGreetingWithStartsIsReadForEver(t *testing.T) {
	want := hello{
		Format: 1, Node: "n1", Cluster: nodeFileID, Partitions: 3, Stage: stageFormed,
		Starts:    &startHistory{Count: 9, Runs: []string{"0123456789abcdef"}},
		Forgotten: &start{Number: 4, Run: "fedcba9876543210"},
	}
	var b bytes.Buffer
	if err := writeFrame(&b, want); err != nil {
		t.Fatal(err)
	}
	text := fixture(t, "greeting-starts.hex", []byte(hex.EncodeToString(b.Bytes())+"\n"))
	frame, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil {
		t.Fatal(err)
	}
	got, err := readHello(bytes.NewReader(frame))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A greeting must fit, however often a node was started.
func TestTheLongestGreetingFits(t *testing.T) {
	h := startHistory{Count: math.MaxUint64 - 2*maxRuns}
	for range 2 * maxRuns {
		h = h.next()
	}
	last := h.last()
	var b bytes.Buffer
	err := writeFrame(&b, hello{
		Format: 1, Node: strings.Repeat("n", MaxNodeNameBytes), Cluster: nodeFileID, Partitions: MaxPartitions,
		Stage: stageBootstrapped, Starts: &h, Forgotten: &last,
		Applied: slices.Repeat([]uint64{math.MaxUint64}, MaxPartitions),
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := readHello(&b); err != nil {
		t.Error(err)
	}
}
