package form

import "testing"

func TestTheItemsOfListsAreCounted(t *testing.T) {
	for text, want := range map[string]int{
		`{"a": 1, "b": {"c": 2}}`: 0, `[{"a": 1, "b": [0, null]}, []]`: 5, `["[,\",", "\\", 3]`: 3, `[":", {}]`: 3,
	} {
		if got := Items([]byte(text)); got != want {
			t.Errorf("%s has %d items, want %d", text, got, want)
		}
	}
}
