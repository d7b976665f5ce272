package catalog

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

// Concurrent callers share one request to a slow node, also if it fails, and no caller waits for another name.
func TestCallersShareOneReadOfASlowNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r Recent[string]
		reads, slow := 0, errors.New("slow")
		var waiting sync.WaitGroup
		began := time.Now()
		for range 50 {
			waiting.Go(func() {
				_, err := r.Read(t.Context(), "cup", time.Minute, func(context.Context) (string, error) {
					reads++
					time.Sleep(10 * time.Second)
					return "", slow
				})
				if !errors.Is(err, slow) {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		got, err := r.Read(t.Context(), "league", time.Minute, func(context.Context) (string, error) { return "map", nil })
		if err != nil || got != "map" || time.Since(began) > 0 {
			t.Errorf("another one is %q after %v, %v", got, time.Since(began), err)
		}
		waiting.Wait()
		if reads != 1 || time.Since(began) != 10*time.Second {
			t.Errorf("%d readings took %v", reads, time.Since(began))
		}
	})
}

func TestValuesAreCachedForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r Recent[int]
		reads := 0
		for _, want := range []int{1, 1, 2, 2} {
			got, err := r.Read(t.Context(), "opening", time.Second, func(context.Context) (int, error) {
				reads++
				return reads, nil
			})
			if err != nil || got != want {
				t.Errorf("%d, want %d; %v", got, want, err)
			}
			time.Sleep(600 * time.Millisecond)
		}
	})
}

func TestAReadThatPanicsFailsAndTheNextOneWorks(t *testing.T) {
	var r Recent[string]
	broken := func(context.Context) (string, error) { panic("oh") }
	_, err := r.ReadOrLast(t.Context(), "cup", time.Minute, time.Minute, broken)
	if !errors.Is(err, guard.ErrPanic) {
		t.Error(err)
	}
	got, err := r.Read(t.Context(), "cup", time.Minute, func(context.Context) (string, error) { return "final", nil })
	if err != nil || got != "final" {
		t.Error(got, err)
	}
}
