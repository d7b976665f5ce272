package rush

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

func TestWhatWasNotMeasuredIsNotZero(t *testing.T) {
	r := &Report{Database: PostgreSQL, Purchases: 4}
	r.SetCost(&Reading{used: map[string]time.Duration{shopProgram: time.Second}},
		&Reading{used: map[string]time.Duration{shopProgram: 2 * time.Second}})
	var said strings.Builder
	r.Print(&said)
	for _, want := range []string{"250.0 ms", "unknown: PostgreSQL's", "unknown: this build"} {
		if !strings.Contains(said.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, &said)
		}
	}
	text, err := json.Marshal(r)
	if err != nil || strings.Contains(string(text), `"sql"`) || strings.Contains(string(text), "total_millis") {
		t.Errorf("%s, %v", text, err)
	}
}
