// Package pauses says how long a shop caches what it has read, and how long it waits before it looks for new work.
// These times trade load for promptness, and no rule of a sale depends on them. So tests may shorten them.
package pauses

import "time"

// Pauses are those of one shop. Its services find them in their store.
type Pauses struct {
	ListCache   time.Duration // for the list of events, and for their stocks
	EventCache  time.Duration // for one event or ballot, whose page a rush opens thousands of times meanwhile
	SeasonCache time.Duration // for a season's seat map, for which many events must be read
	Sweep       time.Duration // between two looks at a queue
	Notices     time.Duration // at least, between two looks at an event's notices and waiting list
	BulkMail    time.Duration // between two mails of low priority, since mail servers limit how many they take
	Settings    time.Duration // between two looks at the version of the shop's settings
	Gather      time.Duration // for which sales gather in a rush, before they are copied together
}

// Usual returns the pauses of every real shop.
func Usual() Pauses {
	return Pauses{
		ListCache:   5 * time.Second,
		EventCache:  time.Second,
		SeasonCache: 2 * time.Second,
		Sweep:       500 * time.Millisecond,
		Notices:     time.Second,
		BulkMail:    500 * time.Millisecond,
		Settings:    time.Second,
		Gather:      250 * time.Millisecond,
	}
}

// Short returns the pauses for tests that are not about caching or load. Still shorter ones cost more processor time
// than they save in waiting.
func Short() Pauses {
	return Pauses{
		ListCache:   250 * time.Millisecond,
		EventCache:  100 * time.Millisecond,
		SeasonCache: 200 * time.Millisecond,
		Sweep:       100 * time.Millisecond,
		Notices:     200 * time.Millisecond,
		BulkMail:    100 * time.Millisecond,
		Settings:    200 * time.Millisecond,
		Gather:      50 * time.Millisecond,
	}
}
