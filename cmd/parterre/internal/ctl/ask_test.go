package ctl

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

func TestACommandThatFindsNoNodeSaysHowToNameOne(t *testing.T) {
	t.Setenv(node.EnvName("data"), t.TempDir())
	c := &AskConfig{}
	c.Register(pflag.NewFlagSet("status", pflag.ContinueOnError), time.Second, "")
	if hint := c.otherNodesHint(); !strings.Contains(hint, "--data DIR") {
		t.Error(hint)
	}
}

func TestAnAnswerThatCannotBeWrittenIsNotBlamedOnTheNodes(t *testing.T) {
	t.Setenv(cli.KeyVariable, "ptk_1_secret")
	answering := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"key": "shop", "secret": "ptk_2_secret"}`)
	}))
	defer answering.Close()

	closed, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}

	for command, want := range map[string]string{
		"key list":                    "parterre: write ",
		"key list --output json":      "parterre: write ",
		"key make shop --role seller": "parterre: the key shop is made, but its secret could not be written",
	} {
		var errs strings.Builder
		args := append(strings.Fields(command), "--endpoints", answering.URL)
		code := run(t.Context(), args, cli.Streams{Out: closed, Err: &errs})
		if code != cli.ExitFailure || !strings.Contains(errs.String(), want) {
			t.Errorf("%s: exit code %d: %s", command, code, errs.String())
		}
	}
}
