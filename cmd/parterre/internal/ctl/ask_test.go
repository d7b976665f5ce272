package ctl

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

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
