package link

import (
	"math/rand/v2"
	"time"
)

// Limits of frames.
const (
	// MaxFrameCommands bounds the commands of a frame, and so of a batch: a batch is never divided.
	MaxFrameCommands = 1_024
	// MaxPackedBytes is the size at which a frame takes no further batch. A larger batch gets its own frame.
	MaxPackedBytes = 256 << 10
	// MaxFrameBytes bounds a frame's body: one lone chart command of 34 MiB and the frame's head.
	MaxFrameBytes = 34<<20 + 4<<10
	// maxAnswerBytes is the size at which an answer takes no further result.
	maxAnswerBytes = 8 << 20
	// MaxExchangeBytes bounds a payload of Exchange and its answer.
	MaxExchangeBytes = 256 << 10
)

// Limits of work in flight.
const (
	defaultCommands = 16_384 // commands in flight for one Client, or one served connection
	maxExchanges    = 64     // unanswered exchanges of one client
	// maxUnread bounds the answers of one connection, refusals and exchanges, that wait for a peer that does not read.
	maxUnread = 16_384
	// flushBytes is the size at which a writer stops packing and writes. A single frame may be longer.
	flushBytes = 512 << 10
	// keepBytes is the largest write buffer that is kept. A buffer that a chart has enlarged is released.
	keepBytes = 1 << 20
	// chunkBytes is the size of the buffers that frames are read into, and minReadBytes the least room for a read.
	chunkBytes   = 64 << 10
	minReadBytes = 4 << 10
)

// Intervals.
const (
	sweepInterval = 50 * time.Millisecond
	// A peer that owes answers and is silent for pingAfter is sent a ping; at silenceLimit the connection is given up.
	pingAfter    = time.Second
	silenceLimit = 3 * time.Second
	// writeTimeout bounds one write of a flush, 34 MiB at the most.
	writeTimeout = 15 * time.Second
	dialTimeout  = time.Second
	// The pause before the n-th redial is a random part of min(firstPause·2ⁿ, maxPause), at least half of it.
	firstPause = 20 * time.Millisecond
	maxPause   = time.Second
	// A connection that lasted steadyAfter counts as stable, and is redialled at once.
	steadyAfter = time.Second
)

// Jitter returns a random duration below d, which spreads out retries.
var Jitter = rand.N[time.Duration]
