package i18n_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

var shout = strings.NewReplacer("floor", "FLOOR", "row", "ROW").Replace

func TestOnlyLabelsAreTranslated(t *testing.T) {
	text := i18n.NewText("%[2]s, %[1]s: %[3]s %s %s", "floor %s", i18n.Label("floor"), i18n.NewText("row %s", "a"), 7)
	const want = "FLOOR, floor %s: ROW a 7 %s"
	stored, err := json.Marshal(text)
	read := &i18n.Text{}
	if err := errors.Join(err, json.Unmarshal(stored, read)); err != nil {
		t.Fatal(err)
	}
	if string(stored) != `["%[2]s, %[1]s: %[3]s %s %s","floor %s",["floor"],["row %s","a"],"7"]` {
		t.Errorf("it is stored as %s", stored)
	}
	for _, value := range []any{text, read, fmt.Errorf("saving: %w", text)} {
		if got := i18n.Translate(value, shout); got != want {
			t.Errorf("%v: %s", value, got)
		}
	}
	if got := text.Error(); got != "floor, floor %s: row a 7 %s" {
		t.Error(got)
	}
}

func TestTheNameOfATicketTypeMayHaveAPercentSign(t *testing.T) {
	dir := t.TempDir()
	err := errors.Join(os.Mkdir(filepath.Join(dir, "en"), 0o700),
		os.WriteFile(filepath.Join(dir, "en", "type_half.txt"), []byte("50% seats, 100%s"), 0o600))
	if err != nil {
		t.Fatal(err)
	}

	texts, err := i18n.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	if got := texts.In("de", time.UTC).Type("half"); got != "50% seats, 100%s" {
		t.Error(got)
	}
}
