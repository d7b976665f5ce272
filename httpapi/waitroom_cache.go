package httpapi

import (
	"encoding/hex"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/actors"
)

// Every answer to a waiting room's visitor includes the room's public figures. This file caches their encoding, and has
// the route that returns only them.

// maxCachedRooms is how many rooms' encodings this node keeps.
const maxCachedRooms = 1_024

// cacheRoomFigures is the header Cache-Control of a room's figures. It lets proxies cache them for a second.
var cacheRoomFigures = []string{"public, max-age=1"}

// roomCache keeps the encoding of each room's public figures, which is part of every answer to a visitor: one encoding
// serves all who ask while the view is the newest. No other lock is taken while mu is held.
type roomCache struct {
	mu      sync.RWMutex
	entries map[roomRound]*roomCacheEntry
}

// roomCacheEntry is one room's encodings by format, and its prices.
type roomCacheEntry struct {
	encodings [2]atomic.Pointer[encodedRoom] // JSON, then msgpack
	prices    cachedRoomPrices
}

// encodedRoom is the immutable encoding of one view.
type encodedRoom struct {
	view   *actors.RoomView
	prices roomPrices
	text   []byte
	tag    string // its ETag
}

// encodedRoom returns the encoding of a room's figures, from the cache if view and prices are unchanged.
func (a *api) encodedRoom(event string, view *actors.RoomView, msgpack bool) *encodedRoom {
	format := 0
	if msgpack {
		format = 1
	}

	entry := a.roomCache.entry(roundOf(event, view))
	prices := a.pricesOf(event, view)
	cached := entry.encodings[format].Load()
	if cached != nil && cached.view == view && cached.prices == prices {
		return cached
	}

	w := &writer{Msgpack: msgpack} // not pooled: the cache keeps the bytes
	encodeRoom(w, event, view, prices)

	encoded := &encodedRoom{view: view, prices: prices, text: w.Bytes, tag: roomETag(w.Bytes, msgpack)}
	entry.encodings[format].Store(encoded)
	return encoded
}

// roomETag returns the hash of a room's encoding and a suffix for its format, in quotes.
func roomETag(text []byte, msgpack bool) string {
	hash := strconv.AppendUint(nil, xxhash.Sum64(text), 36)
	tag := hex.AppendEncode([]byte{'"'}, hash)
	tag = append(tag, formatSuffix(msgpack, false /* zipped */)...)
	return string(append(tag, '"'))
}

// entry returns a room's place in the cache, and creates it if necessary.
func (t *roomCache) entry(room roomRound) *roomCacheEntry {
	t.mu.RLock()
	entry := t.entries[room]
	t.mu.RUnlock()
	if entry != nil {
		return entry
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	entry = t.entries[room]
	if entry != nil { // another request has created it between the two locks
		return entry
	}

	if t.entries == nil || len(t.entries) >= maxCachedRooms {
		t.entries = map[roomRound]*roomCacheEntry{} // a full cache is emptied, and later requests fill it again
	}
	entry = &roomCacheEntry{}
	t.entries[room] = entry
	return entry
}

// getRoom handles GET /v1/events/{event}/room.
func (a *api) getRoom(r *request) {
	r.noQuery()
	at := r.roomName()
	view := a.roomOf(r, at)
	if view == nil {
		return
	}

	msgpack, _ := answersMsgpack(r.Request) // admission has checked that a format is acceptable
	text := a.encodedRoom(at.event, view, msgpack)
	if !r.notModified(text.tag, cacheRoomFigures) {
		send(r.Context, http.StatusOK, mediaOf(msgpack), text.text)
	}
}
