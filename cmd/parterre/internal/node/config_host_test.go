package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
)

// packagedWith returns the package's settings, in which a line is changed or added.
func packagedWith(t *testing.T, line string) string {
	text, err := os.ReadFile("../../../../deploy/systemd/parterre.yaml")
	if err != nil {
		t.Fatal(err)
	}
	name, _, _ := strings.Cut(line, ":")
	return strings.Replace(string(text), "\n"+name+":", "\n#", 1) + line + "\n"
}

// installService gives the service packagedWith(line) in a directory of its own, and returns that directory.
func installService(t *testing.T, line string) (dir string) {
	before := ServiceConfig
	t.Cleanup(func() { ServiceConfig = before })

	dir = t.TempDir()
	ServiceConfig = filepath.Join(dir, "parterre.yaml")
	writeFile(t, ServiceConfig, packagedWith(t, line))
	return dir
}

// These tests call the checks directly: root would run `config check` as the service's user, if the machine has one.

func TestTheServiceRefusesSettingsThatARemovalHasReplaced(t *testing.T) {
	for _, c := range []struct{ settings, files, refusal string }{
		{"", "", ""},
		{"", "authority.pem", "hourly copy"},
		{"drain-delay: 0s", "parterre.yaml.rpmsave", ""},
		{"http: 0.0.0.0:8080", "parterre.yaml.rpmsave", ""},
		{"http-cert: /etc/parterre/n1.crt", "parterre.yaml.rpmsave", ""},
		{"data: /srv/parterre", "parterre.yaml.rpmsave", ""},
		{"encryption-key-file: /etc/parterre/key", "parterre.yaml.rpmsave", ""},
		{"", "parterre.yaml.rpmsave", "parterre.yaml.rpmsave /"},
		{"", "authority.pem parterre.yaml.rpmsave parterre.yaml.saved", "parterre.yaml.saved /"},
		{"", "authority.pem node-setup-is-unfinished", ""},
		{"archive: none", "authority.pem parterre.yaml.saved", ""},
		{"trusted-proxies: 127.0.0.1", "parterre.yaml.rpmsave", ""},
	} {
		dir := installService(t, c.settings)
		for name := range strings.FieldsSeq(c.files) {
			writeFile(t, filepath.Join(dir, name), "")
		}
		settings, err := resolved(t, packagedWith(t, c.settings), nil)
		if err != nil {
			t.Fatal(err)
		}

		err = settings.CheckNotLost(ServiceConfig)
		if (err != nil) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%q beside %q: %v, want %q", c.settings, c.files, err, c.refusal)
		}
		if err := settings.CheckNotLost(file(t, c.settings)); err != nil {
			t.Errorf("a node that is not the service: %v", err)
		}
	}
}

func TestOnlyVariablesThatMakeAnotherNodeCountAsItsSettings(t *testing.T) {
	dir := installService(t, "")
	writeFile(t, dir+"/authority.pem", "")
	for variable, counts := range map[string]bool{
		"PARTERRE_HTTP=0.0.0.0:8080":  true,
		"PARTERRE_DATA=/srv/parterre": true,
		"PARTERRE_PEER_CERT=/n1.crt":  true,
		"PARTERRE_LOG_LEVEL=debug":    false,
		"AWS_ACCESS_KEY_ID=id":        false,
	} {
		writeFile(t, dir+"/environment", variable+"\n")
		if ServiceHasOverrides() != counts {
			t.Errorf("%s: want an override: %t", variable, counts)
		}

		name, value, _ := strings.Cut(variable, "=")
		c, err := resolved(t, packagedWith(t, ""), map[string]string{name: value})
		if err != nil {
			t.Fatal(err)
		}
		if err := c.CheckNotLost(ServiceConfig); (err == nil) != counts {
			t.Errorf("%s: %v", variable, err)
		}
	}
}

func TestANodeWithLostSettingsIsNotRestarted(t *testing.T) {
	writeFile(t, installService(t, "")+"/authority.pem", "")
	code, _, errs := call(t, "serve", "--sysexits", "--config", ServiceConfig)
	if code != exitWrongSettings || !strings.Contains(errs, "settings are lost") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

func TestTheCheckNamesAnAddressThatTheHostLacks(t *testing.T) {
	installService(t, "")
	for settings, want := range map[string]string{
		"peer: 192.0.2.1:7080":  `(peer: 192.0.2.1:7080). If the host's IP address has changed`,
		"http: 192.0.2.1:8080":  "correct the settings",
		"admin: 192.0.2.1:9080": "admin: 192.0.2.1:9080",
		"http: 0.0.0.0:8080":    "",
	} {
		c, err := resolved(t, settings, nil)
		if err != nil {
			t.Fatal(err)
		}
		err = c.checkOwnAddresses(ServiceConfig)
		if (err != nil) != (want != "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", settings, err, want)
		}

		code, _, errs := call(t, "config", "check", "--node=n1", "--data", t.TempDir(), "--config", file(t, settings))
		if code != cli.ExitOK {
			t.Errorf("%s, for another host: %s", settings, errs)
		}
	}
}
