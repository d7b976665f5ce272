package journal

import "testing"

func TestBeforeFindsATimeWithinItsBytes(t *testing.T) {
	j, err := Open(Options{Dir: t.TempDir(), FileBytes: 3 * spotBytes})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = j.Close() }()
	for index := uint64(1); index <= 10; index++ {
		j.Append(index, int64(index)*1000, make([]byte, spotBytes))
		j.flush()
	}
	check := func(millis, maxBytes int64, want uint64) {
		t.Helper()
		after, fromMillis, err := j.Before(millis, maxBytes)
		if err != nil {
			t.Fatal(err)
		}
		if after != want || fromMillis != int64(want+1)*1000 {
			t.Errorf("before %d within %d bytes: %d at %d, want %d", millis, maxBytes, after, fromMillis, want)
		}
	}
	check(0, DefaultKeepBytes, 0)
	check(4000, DefaultKeepBytes, 2)
	check(4001, DefaultKeepBytes, 3)
	check(99_000, DefaultKeepBytes, 9)
	check(0, 3*spotBytes, 8)
	j.Restored(20, 20_000)
	j.Append(21, 21_000, []byte{1})
	check(0, DefaultKeepBytes, 20)
}
