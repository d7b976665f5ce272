package node_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/ctl"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

func TestCommandsOnTheHostTrustTheServicesAuthority(t *testing.T) {
	path, certificate := node.OwnCertificate(t)
	api := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"keys":[{"key":"boss"}]}`)
	}))
	api.TLS = certificate
	api.StartTLS()
	defer api.Close()

	defer func(before string) { node.ServiceConfig = before }(node.ServiceConfig)
	node.ServiceConfig = filepath.Join(t.TempDir(), "parterre.yaml")
	everywhere := strings.Replace(api.URL, "https://127.0.0.1", "0.0.0.0", 1)
	if err := os.WriteFile(node.ServiceConfig, []byte("authority: "+path+"\nhttp: "+everywhere+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(node.EnvName("data"), t.TempDir())
	t.Setenv(cli.KeyVariable, "ptk_1_secret")

	var out strings.Builder
	std := cli.Streams{Out: &out, Err: &out}
	root := &cobra.Command{Use: "parterre"}
	root.AddCommand(ctl.Commands(std)...)
	if cli.Run(t.Context(), root, []string{"key", "list"}, std) != cli.ExitOK || !strings.Contains(out.String(), "boss") {
		t.Error(out.String())
	}
}
