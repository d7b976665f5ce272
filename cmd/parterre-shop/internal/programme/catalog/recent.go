package catalog

import (
	"context"
	"math"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/parterre/parterre/internal/guard"
)

// Recent caches values by name. Concurrent callers share one read and its error, so on a slow node no caller waits
// longer than the first.
type Recent[T any] struct {
	reading singleflight.Group
	known   sync.Map // of pointers to kept
}

type kept[T any] struct {
	value T
	at    time.Time
}

// A read goes on for the other callers after the first has left, for at most this long.
const (
	readLimit     = 30 * time.Second
	longReadLimit = 10 * time.Minute
)

// ForEver is how long a value lasts that cannot change under its name.
const ForEver = math.MaxInt64

// Read returns the cached value, and reads it again if it has expired.
func (r *Recent[T]) Read(
	ctx context.Context, name string, last time.Duration, read func(context.Context) (T, error),
) (T, error) {
	if known := r.last(name); known != nil && time.Since(known.at) < last {
		return known.value, nil
	}
	all, err, _ := r.reading.Do(name, r.keeping(ctx, name, readLimit, read))
	value, _ := all.(T)
	return value, err
}

// ReadOrLast works like Read, for a value that may take minutes to read. It returns the last good value, if there is
// one, when the reading fails or takes longer than the caller's patience.
func (r *Recent[T]) ReadOrLast(
	ctx context.Context, name string, last, patience time.Duration, read func(context.Context) (T, error),
) (value T, err error) {
	known := r.last(name)
	var enough <-chan time.Time
	if known != nil {
		if time.Since(known.at) < last {
			return known.value, nil
		}
		enough = time.After(patience)
	}
	select {
	case result := <-r.reading.DoChan(name, r.keeping(ctx, name, longReadLimit, read)):
		if result.Err == nil || known == nil {
			value, _ = result.Val.(T)
			return value, result.Err
		}
	case <-enough:
	case <-ctx.Done():
		return value, ctx.Err()
	}
	return known.value, nil
}

// last returns the value that was read last; nil = no read has succeeded.
func (r *Recent[T]) last(name string) *kept[T] {
	value, _ := r.known.Load(name)
	known, _ := value.(*kept[T])
	return known
}

// keeping returns a function that reads a value and caches it. A panic becomes its error.
func (r *Recent[T]) keeping(
	ctx context.Context, name string, limit time.Duration, read func(context.Context) (T, error),
) func() (any, error) {
	return guard.Returning(guard.Task(nil, "reading for a cache"), func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
		defer cancel()
		value, err := read(ctx)
		if err == nil {
			r.known.Store(name, &kept[T]{value, time.Now()})
		}
		return value, err
	})
}

// Last returns the cached value however stale it is, or the zero value if there is no value.
func (r *Recent[T]) Last(name string) (value T) {
	if known := r.last(name); known != nil {
		return known.value
	}
	return value
}
