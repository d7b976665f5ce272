package node

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
)

// resolved parses args, environment and file as serve does.
func resolved(t *testing.T, file string, env map[string]string, args ...string) (*Config, error) {
	t.Helper()
	cmd := &cobra.Command{}
	c, path := ServeFlags(cmd)
	if file != "" {
		name := filepath.Join(t.TempDir(), "parterre.yaml")
		if err := os.WriteFile(name, []byte(file), 0o600); err != nil {
			t.Fatal(err)
		}
		args = append(args, "--config", name)
	}
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	err := c.resolve(cmd.Flags(), *path, func(name string) (string, bool) { v, ok := env[name]; return v, ok })
	return c, err
}

func TestPrecedenceIsFlagEnvironmentFileDefault(t *testing.T) {
	file := "node: from-file\npartitions: 5\nlog-store: wal\nraft-heartbeat: 1s\n"
	env := map[string]string{"PARTERRE_NODE": "from-env", "PARTERRE_PARTITIONS": "7"}
	c, err := resolved(t, file, env, "--node", "from-flag")
	if err != nil {
		t.Fatal(err)
	}
	if c.Node != "from-flag" || c.Partitions != 7 || c.LogStore != "wal" || c.RaftHeartbeat != time.Second {
		t.Errorf("got node=%s partitions=%d log-store=%s heartbeat=%s", c.Node, c.Partitions, c.LogStore, c.RaftHeartbeat)
	}
	if want := DefaultConfig().RaftElection; c.RaftElection != want {
		t.Errorf("a setting that nobody made is %s, want its default %s", c.RaftElection, want)
	}
}

func TestAnUnknownSettingInTheFileIsRefused(t *testing.T) {
	if _, err := resolved(t, "nod: n1\n", nil); err == nil || !strings.Contains(err.Error(), "nod") {
		t.Errorf("got %v, want an error that names the setting", err)
	}
}

func TestTheFileMayBeNamedByTheEnvironment(t *testing.T) {
	file := filepath.Join(t.TempDir(), "parterre.yaml")
	if err := os.WriteFile(file, []byte("node: from-file\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if c, err := resolved(t, "", map[string]string{"PARTERRE_CONFIG": file}); err != nil || c.Node != "from-file" {
		t.Errorf("got node=%s, %v", c.Node, err)
	}
}

func TestABadEnvironmentVariableIsNamed(t *testing.T) {
	_, err := resolved(t, "", map[string]string{"PARTERRE_PARTITIONS": "many"})
	if err == nil || !strings.Contains(err.Error(), "partitions") {
		t.Errorf("got %v, want an error that names the setting", err)
	}
}

func TestEverySettingThatBreaksARuleIsReported(t *testing.T) {
	c := DefaultConfig()
	c.Data = t.TempDir()
	c.Node, c.LogStore, c.Partitions, c.RaftLease, c.Cluster = "n1", "paper", -1, time.Hour, "n2=127.0.0.1:1"
	err := c.Validate()
	if err == nil {
		t.Fatal("accepted")
	}
	for _, flag := range []string{"--log-store", "--partitions", "--raft-lease", "--cluster"} {
		if !strings.Contains(err.Error(), flag) {
			t.Errorf("%v\ndoes not name %s", err, flag)
		}
	}
}

// nonsense lists values that each flag of serve must reject, with any other flags needed to make them invalid.
var nonsense = map[string][]string{
	"node":  {"", "two words", "a=b", "né", strings.Repeat("n", 65)},
	"data":  {"", "/proc/x/y", "some.txt", "some.txt/below"},
	"http":  {"", "8080", "127.0.0.1", "127.0.0.1:", "127.0.0.1:99999", "127.0.0.1:web-site"},
	"peer":  {"", "7080", "127.0.0.1:-1", "127.0.0.1:8080"}, // the last is that of --http
	"admin": {"9080", "127.0.0.1:65536", "127.0.0.1:7080"},
	"cluster": {
		"n1", "n1=here", "n1=:7080", "n1=0.0.0.0:7080", "n1=a:99999", "n2=a:1", "n1=a:1,n1=b:1", "n1=a:1,né=b:1",
	},
	"join":                    {"here", "here:0", ":7080", "a:1,", "a:1 --cluster=n1=a:1"},
	"role":                    {"", "king", "gateway"},
	"key-file":                {"none.key"},
	"rate-new":                {"20", "20/s,", "20/m,40", "0/s,1", "-1/s,1", "20/s,0", "20/s,40,60"},
	"rate-existing":           {"20", "fast"},
	"connections-per-address": {"-1"},
	"rate-per-key":            {"20"},
	"rate-per-buyer":          {"20"},
	"rate-per-address":        {"20"},
	"unpaid-per-buyer":        {"-1", "many"},
	"unpaid-per-address":      {"-1"},
	"bodies-per-client":       {"0", "-1"},
	"trusted-proxies":         {"proxy.example", "10.0.0.0/99", "10.0.0.1;10.0.0.2"},
	"advertise":               {"here", "0.0.0.0:7080", ":7080", "a:99999"},
	"advertise-http":          {"here", "0.0.0.0:8080", "http://n1:8080"},
	"partitions":              {"-1", "65", "many"},
	"log-store":               {"paper"},
	"encryption-key-file":     {"/nowhere", "some.txt"},
	"raft-heartbeat":          {"0s", "-1s", "1ns", "250"},
	"raft-election":           {"0s", "-1s", "1ns", "6ms"},
	"raft-lease":              {"0s", "-1s", "1ns", "1h"},
	"raft-commit":             {"0s", "-1s", "1ns"},
	"snapshot-bytes":          {"0", "-1", "64 lots"},
	"snapshot-send-bytes":     {"0", "-1"},
	"changes-bytes":           {"-1", "4 lots"},
	"changes-age":             {"0s", "-1s", "30"},
	"archive":                 {"backup", "file://backup", "s3://", "s3://bucket?key=secret", "s3://bucket?insecure=maybe"},
	"archive-interval":        {"0s", "10"},
	"archive-key-file":        {"/nowhere", "some.txt"},
	"archive-days":            {"-1", "30d"},
	"queue-commands":          {"0", "-1"},
	"event-commands":          {"0", "-1"},
	"concurrent-requests":     {"0", "-1"},
	"streams":                 {"0", "-1"},
	"stream-operations":       {"0", "-1"},
	"request-timeout":         {"0s", "-1s", "10"},
	"fast-fail":               {"maybe"},
	"fast-http":               {"maybe"},
	"direct-writes":           {"maybe"},
	"sysexits":                {"maybe"},
	"public-urls":             {"shop.example", "ftp://shop.example", "https://shop.example/path?x=1", "https://me@shop.example"},
	"access-log":              {"/proc/x/y", "some.txt/below"},
	"record":                  {"/proc/x/y", "some.txt"},
	"record-file-bytes":       {"0", "-1"},
	"record-file-age":         {"0s", "-1s"},
	"peer-cert": {
		"none.pem", "none.pem --peer-key=some.txt --peer-ca=some.txt",
		"some.txt --peer-key=some.txt --peer-ca=some.txt",
	},
	"peer-key":    {"none.pem", "none.pem --peer-cert=some.txt --peer-ca=some.txt"},
	"peer-ca":     {"none.pem", "none.pem --peer-cert=some.txt --peer-key=some.txt"},
	"http-cert":   {"none.pem", "none.pem --http-key=some.txt", "some.txt --http-key=some.txt"},
	"http-key":    {"none.pem", "none.pem --http-cert=some.txt"},
	"http-plain":  {"maybe", "true --http-cert=some.txt --http-key=some.txt"},
	"http-names":  {"tickets.example:443", "https://tickets.example", "a..b", "a;b", "10.0.0.256", "0.0.0.0", "tickets.example --http-plain"},
	"authority":   {"none.pem", "some.txt"},
	"admin-cert":  {"none.pem", "some.txt --admin-key=some.txt"},
	"admin-key":   {"none.pem", "none.pem --admin-cert=some.txt"},
	"admin-hosts": {"n1.example:9080", "http://n1.example", "n1; n2"},
	"auth":        {"yes"},
	"oidc-issuer": {
		"login.example", "http://login.example --oidc-audience=parterre", "https:// --oidc-audience=parterre", "https://login.example",
	},
	"oidc-audience":    {"parterre"}, // without a provider
	"oidc-roles-claim": {"", "realm_access..roles", ".roles"},
	"oidc-role-map": {
		"admins=operator", "admins --oidc-issuer=https://login.example", "admins=king --oidc-issuer=https://login.example",
		"=operator --oidc-issuer=https://login.example",
	},
	"oidc-acr":      {"gold", "gold, --oidc-issuer=https://login.example"},
	"oidc-amr":      {"mfa", ", --oidc-issuer=https://login.example"},
	"peer-names":    {"", "yes"},
	"connections":   {"-1", "many"},
	"drain-timeout": {"0s", "-1s"},
	"drain-delay":   {"-1s", "7"},
	"log-level":     {"", "loud"},
	"log-format":    {"", "xml"},
	"config":        {"none.yaml", "some.txt"},
}

func TestEveryFlagRefusesNonsenseByItsName(t *testing.T) {
	t.Chdir(t.TempDir()) // the check writes beside ./data
	if err := os.WriteFile("some.txt", []byte("This is no key, and no list of settings.\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	ended, end := context.WithCancel(t.Context())
	end() // a serve that refuses nothing ends at once, with exit code 0
	cmd := &cobra.Command{}
	ServeFlags(cmd)
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		// The error must be about this flag, not merely mention it.
		blamed := regexp.MustCompile(`--` + flag.Name + `(:|, --| and --|\\?" flag)`)
		if flag.Hidden {
			return // of the project's own tests
		}
		if len(nonsense[flag.Name]) == 0 {
			t.Errorf("--%s has no row in the table: which values must it refuse?", flag.Name)
		}
		for _, value := range nonsense[flag.Name] {
			value, others, _ := strings.Cut(value, " --")
			args := []string{"--node=n1", "--data=" + t.TempDir(), "--" + flag.Name + "=" + value}
			for other := range strings.SplitSeq(others, " --") {
				if other != "" {
					args = append(args, "--"+other)
				}
			}
			for _, verb := range [][]string{{"config", "check"}, {"serve"}} {
				var out, errs strings.Builder
				code := run(ended, append(verb, args...), cli.Streams{Out: &out, Err: &errs})
				said := strings.Join(append(verb, args[2:]...), " ")
				if verb[0] == "serve" && !json.Valid([]byte(errs.String())) {
					t.Errorf("%s: a log that is read by machines ends with %q", said, errs.String())
				}
				if code != cli.ExitUsage || !blamed.MatchString(errs.String()) {
					t.Errorf("%s: exit code %d: %s%s", said, code, out.String(), errs.String())
				}
			}
		}
	})
}

func TestADirectoryThatIsNotThereYetIsNotMadeByTheCheck(t *testing.T) {
	above := t.TempDir()
	if err := checkWritableDir(filepath.Join(above, "a", "b")); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(above); err != nil || len(left) > 0 {
		t.Errorf("the check left %v behind (%v)", left, err)
	}
}

func TestOnlyVariablesThatLookLikeSettingsAreReported(t *testing.T) {
	cmd := &cobra.Command{}
	ServeFlags(cmd)
	for variable, want := range map[string]string{
		"PARTERRE_DRAIN_DELAY=1s":                        "",
		"PARTERRE_CONFIG=/etc/parterre.yaml":             "",
		"PATH=/bin":                                      "",
		"PARTERRE_DRAIN_DELY=1s":                         "--drain-delay",
		"PARTERRE_LOGLEVEL=debug":                        "--log-level",
		"PARTERRE_DRAIN=1s":                              "--drain-delay or --drain-timeout",
		"PARTERRE_HTTP_PORT=8080":                        "PARTERRE_HTTP_PORT",
		"PARTERRE_COLOUR_OF_THE_CURTAIN=red":             "PARTERRE_COLOUR_OF_THE_CURTAIN",
		"PARTERRE_SERVICE_HOST=10.0.0.1":                 "",
		"PARTERRE_SERVICE_PORT=8080":                     "",
		"PARTERRE_SERVICE_PORT_HTTP=8080":                "",
		"PARTERRE_PORT=tcp://10.0.0.1:8080":              "",
		"PARTERRE_PORT_8080_TCP=tcp://10.0.0.1:8080":     "",
		"PARTERRE_PORT_8080_TCP_ADDR=10.0.0.1":           "",
		"PARTERRE_PEERS_PORT_7080_TCP_PROTO=tcp":         "",
		"PARTERRE_PEERS_SERVICE_HOST=parterre-peers.svc": "",
	} {
		got := strings.Join(unknownVariables(cmd.Flags(), []string{variable}), "\n")
		if want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", variable, got, want)
		}
	}
}

// Clusters that were founded with the old default of 3 partitions keep them, without new flags.
func TestAClusterKeepsTheNumberOfPartitionsThatItWasFoundedWith(t *testing.T) {
	for _, args := range [][]string{{"--node=n1"}, {"--node=n1", "--cluster=n1=127.0.0.1:7001"}} {
		c, err := resolved(t, "", nil, args...)
		if err != nil {
			t.Fatal(err)
		}
		var config cluster.Config
		if err := c.setMembers(&config); err != nil || config.Partitions != 0 {
			t.Errorf("%v: asks for %d partitions, %v; want whatever there are", args, config.Partitions, err)
		}
	}
}

func TestMembersOfTheClusterFlag(t *testing.T) {
	for _, test := range []struct{ cluster, wrong string }{
		{"n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003", ""},
		{"", ""},
		{"n2=127.0.0.1:7002", "does not name this node"},
		{"n1=127.0.0.1:7001,n1=127.0.0.1:7002", "twice"},
		{"n1=127.0.0.1:7001,n2=127.0.0.1:7001", "twice"},
		{"n1", "not name=host:port"},
		{"n1=here", "n1"},
	} {
		c := DefaultConfig()
		c.Node, c.Cluster = "n1", test.cluster
		_, err := c.foundingMembers()
		if test.wrong == "" && err != nil || test.wrong != "" && (err == nil || !strings.Contains(err.Error(), test.wrong)) {
			t.Errorf("--cluster %q: got %v, want %q", test.cluster, err, test.wrong)
		}
	}
}

func TestPrintedSettingsCanBeReadBack(t *testing.T) {
	var out, errs strings.Builder
	if code := run(t.Context(), []string{"config", "print", "--node", "n1", "--raft-election", "1s"}, cli.Streams{Out: &out, Err: &errs}); code != cli.ExitOK {
		t.Fatalf("exit code %d: %s", code, errs.String())
	}
	c, err := resolved(t, out.String(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if c.Node != "n1" || c.RaftElection != time.Second {
		t.Errorf("read back node=%s election=%s", c.Node, c.RaftElection)
	}
}

func TestTheServicesSettingsAreCheckedUnlessOthersAreGiven(t *testing.T) {
	t.Chdir(t.TempDir()) // the check writes beside ./data
	defer func(before string) { ServiceConfig = before }(ServiceConfig)
	ServiceConfig = file(t, "node: two words\n")
	if _, _, errs := call(t, "config", "check"); !strings.Contains(errs, ServiceConfig) ||
		!strings.Contains(errs, `"two words"`) {
		t.Errorf("they are not read: %s", errs)
	}
	if code, _, errs := call(t, "config", "check", "--node", "n1"); code != cli.ExitOK || errs != "" {
		t.Errorf("they count beside a flag: %s", errs)
	}
	ServiceConfig = "none"
	if _, _, errs := call(t, "config", "check"); !strings.Contains(errs, "--config") {
		t.Errorf("nothing leads to the file: %s", errs)
	}
}

func TestTheCheckWritesOnlyWhereTheNodeWill(t *testing.T) {
	t.Chdir(t.TempDir())
	longAgo := time.Unix(1_000_000_000, 0)
	if err := os.Chtimes(".", longAgo, longAgo); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := call(t, "config", "check", "--node", "n1", "--data", t.TempDir()); code != cli.ExitOK {
		t.Fatal(errs)
	}
	if dir, err := os.Stat("."); err != nil || !dir.ModTime().Equal(longAgo) {
		t.Errorf("the working directory has changed (%v)", err)
	}
}

func TestAnAccessLogOnStandardOutputNeedsNoWorkingDirectory(t *testing.T) {
	c := DefaultConfig()
	c.Node = "n1"
	c.Data = t.TempDir()

	// Root can write to a directory without the permission, but not to a removed directory.
	removed := t.TempDir()
	t.Chdir(removed)
	if err := os.Remove(removed); err != nil {
		t.Fatal(err)
	}

	c.AccessLog = "-"
	if err := c.Validate(); err != nil {
		t.Error(err)
	}
	c.AccessLog = "access.log"
	if err := c.Validate(); err == nil {
		t.Error("a file in the working directory is accepted")
	}
}
