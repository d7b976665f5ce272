package cluster

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/parterre/parterre/cluster/access"
)

// This file defines what nodes send each other beside Raft's traffic and forwarded commands: their regular status
// reports (gossip.go), and an operator's requests to a leader.

// message is a request over link.Exchange, with exactly one field set. reply is the answer. Both are JSON. That is fast
// enough for a few messages per second and peer, and it lets an older version skip the fields that it does not know.
type message struct {
	Report       *report          `json:"report,omitempty"`
	Transfer     *transferRequest `json:"transfer,omitempty"`
	MemberChange *memberRequest   `json:"order,omitempty"`
	Time         *timeRequest     `json:"time,omitempty"`
	Access       *access.Change   `json:"access,omitempty"`
	// Samples asks for the peer's live figures: see Sampler.
	Samples json.RawMessage `json:"samples,omitempty"`
}

type reply struct {
	Report *report `json:"report,omitempty"`
	Error  string  `json:"error,omitempty"`
	// Removed means that the asking node was permanently removed.
	Removed bool `json:"removed,omitempty"`
	// Refusal is the reason why a membership request was refused.
	Refusal *MemberError `json:"refusal,omitempty"`
	// Invalid is the reason why a key change was refused.
	Invalid *access.Error `json:"invalid,omitempty"`
	// Samples is the Sampler's answer.
	Samples json.RawMessage `json:"samples,omitempty"`
}

// transferRequest asks the leader of a partition to hand it to a node.
type transferRequest struct {
	Partition uint32 `json:"partition"`
	To        string `json:"to"`
}

// report is the status that a node sends twice a second.
type report struct {
	Node        string `json:"node"`
	HTTP        string `json:"http"`
	Version     string `json:"version"`
	ClockMillis int64  `json:"clock_ms"`
	Ready       bool   `json:"ready"`
	Draining    bool   `json:"draining"`
	// PublicHTTP is the address that the other nodes name to clients while this node leads.
	PublicHTTP string `json:"public_http,omitempty"`
	// TimeMillis is the cluster's time; 0 = the node does not know it yet, or is of an older version.
	TimeMillis int64 `json:"time_ms,omitempty"`
	// ClockOff means that the node must not lead: its clock is wrong, and its version stamps entries with that clock.
	ClockOff   bool              `json:"clock_off"`
	Partitions []partitionReport `json:"partitions"`
	// Members means that this node's version supports membership changes.
	Members bool `json:"members,omitempty"`
	// Leaving is the member that is being removed, or "".
	Leaving string `json:"leaving,omitempty"`
	// Level is the highest feature level that this node's version knows. StoredLevel is the agreed level in its
	// directory. A node that sends neither knows only the first level.
	Level       uint8 `json:"level,omitempty"`
	StoredLevel uint8 `json:"stored_level,omitempty"`
	// Founded means that the cluster was formed during this run of the node, and not before its last start.
	Founded bool `json:"founded,omitempty"`
	// Access is the version of the API keys (raftlog.AccessRegister) with which this node checks requests.
	Access uint64 `json:"access,omitempty"`
	// Auth is the access mode that this node enforces.
	Auth access.Mode `json:"auth,omitempty"`
	Disk diskReport  `json:"disk,omitzero"`
	// Warnings are the node's health checks that fail. Notes are findings that are shown, but are no failure.
	Warnings []Warning `json:"warnings,omitempty"`
	Notes    []Warning `json:"notes,omitempty"`
	// RoundTripsMillis has the round trips to the peers that this node reaches; nil = its version does not say.
	RoundTripsMillis map[string]int64 `json:"round_trips_ms,omitzero"`
	// Archives means that the node has an archive. Versions up to 1.0.0 do not say so.
	Archives bool `json:"archives,omitempty"`
	// Shipped is the newest entry of partition 0 that is known to be at the address Archive. A partition's Archived also
	// counts former addresses.
	Shipped uint64 `json:"shipped,omitempty"`
	// The remaining fields come from Facts.
	Strict            bool      `json:"strict,omitempty"`
	Archive           string    `json:"archive,omitempty"`
	CertificateRenews bool      `json:"certificate_renews,omitempty"`
	CertificateEnds   time.Time `json:"certificate_ends,omitzero"`
}

// partitionReport is a node's replica of one partition.
type partitionReport struct {
	Applied   uint64 `json:"applied"`
	Committed uint64 `json:"committed"`
	HashIndex uint64 `json:"hash_index"`
	Hash      uint64 `json:"hash"`
	Leader    string `json:"leader"` // the leader as this node sees it
	Term      uint64 `json:"term"`
	Leads     bool   `json:"leads"` // this node leads and takes proposals
	Halted    string `json:"halted,omitempty"`
	// Settled is the version of the member list that the partition's Raft configuration matches; 0 if this node does
	// not lead.
	Settled uint64 `json:"settled,omitempty"`
	// Pinned is the node to which an operator moved the leadership, for PinnedMillis more.
	Pinned       string `json:"pinned,omitempty"`
	PinnedMillis int64  `json:"pinned_ms,omitempty"`
	// Archived is the newest entry that the archive is known to have.
	Archived uint64 `json:"archived,omitempty"`
}

const (
	// maxMessageBytes bounds a message. A report needs about 300 bytes per partition, and more for a halted one.
	maxMessageBytes = 64 << 10
	// maxHaltedBytes is the length to which a report cuts the reason why a partition has halted.
	maxHaltedBytes = 256
)

// encodeMessage returns a message or a reply as JSON. If it is too long, the bytes are returned beside the error. A
// reply is then sent all the same, so that the asking node can tell why it fails.
func encodeMessage(v any) ([]byte, error) {
	b, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	if len(b) > maxMessageBytes {
		return b, fmt.Errorf("cluster: a message of %d bytes, at most %d are sent", len(b), maxMessageBytes)
	}
	return b, nil
}

func decodeMessage(b []byte, v any) error {
	if len(b) > maxMessageBytes {
		return fmt.Errorf("cluster: a message of %d bytes, at most %d are read", len(b), maxMessageBytes)
	}
	return json.Unmarshal(b, v)
}

// valid reports whether r comes from node and has that many partitions. An invalid report must not be stored.
func (r *report) valid(node string, partitions int) bool {
	return r != nil && r.Node == node && len(r.Partitions) == partitions
}
