package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Kubernetes waits only a second by default, which a busy pod misses.
func TestEveryProbeHasItsOwnTimeout(t *testing.T) {
	manifests, err := filepath.Glob("../../deploy/kubernetes/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if len(manifests) == 0 {
		t.Fatal("there are no manifests")
	}
	probes := regexp.MustCompile(`\w+Probe:.*\n( {12}.*\n)*`)
	for _, manifest := range manifests {
		text, err := os.ReadFile(manifest)
		if err != nil {
			t.Fatal(err)
		}
		for _, probe := range probes.FindAllString(string(text), -1) {
			if !strings.Contains(probe, "timeoutSeconds") {
				t.Errorf("%s: %s", manifest, probe)
			}
		}
	}
}

func TestEveryInstallationButNoUpgradeEnablesTheBackup(t *testing.T) {
	root, tools := t.TempDir(), t.TempDir()
	for _, name := range []string{"systemctl", "systemd-sysusers"} {
		if err := os.Symlink("/bin/echo", filepath.Join(tools, name)); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct { // the arguments of dpkg (Debian Policy, 6.5), and then those of rpm
		before, after string
		enables       bool
	}{
		{"install", "configure", true},
		{"install 0.4.0 0.5.0", "configure 0.4.0", true},
		{"upgrade 0.5.0 0.6.0", "configure 0.5.0", false},
		{"1", "1", true},
		{"2", "2", false},
	} {
		scripts := exec.CommandContext(t.Context(), "sh", "-c", "sh preinstall.sh "+c.before+" && sh postinstall.sh "+c.after)
		scripts.Dir, scripts.Env = "../../deploy/packages", []string{"DPKG_ROOT=" + root, "PATH=" + tools + ":/usr/bin:/bin"}
		said, err := scripts.CombinedOutput()
		if err != nil || strings.Contains(string(said), "enable parterre-backup.timer") != c.enables {
			t.Errorf("%s: %v: %s", c.before, err, said)
		}
	}
}

// dpkg deletes the settings at a purge, and rpm renames them. An earlier release has saved no copy.
func TestAnInstallationSaysThatARemovalHasTakenTheSettings(t *testing.T) {
	const own, reinstall = "echo 'archive: s3://own' >>parterre.yaml; ", "cp $packaged parterre.yaml"
	const remove = "script preremove.sh remove; "
	for story, want := range map[string]string{
		"true":                      "To found a cluster",
		remove + reinstall:          "To found a cluster",
		own + "touch authority.pem": "To start this host's node again",
		own + remove + "touch shop.yaml; script postinstall.sh configure; test ! -e *.saved": "shop again",
		own + remove + "rm parterre.yaml": "parterre.yaml.saved /",
		own + remove + ": >parterre.yaml; script postinstall.sh configure; grep own *.saved": "s3://own",
		own + remove + reinstall: "parterre.yaml.saved /",
		own + remove + reinstall + "; " + remove + "grep own *.saved": "parterre.yaml.saved /",
		"touch parterre.yaml.rpmsave shop.yaml":                       "parterre.yaml.rpmsave /",
		"touch authority.pem":                                         "hourly copy",
	} {
		const host = `scripts=$PWD packaged=$DPKG_ROOT/usr/share/parterre/parterre.yaml
			cd $DPKG_ROOT; mkdir -p tools etc/parterre
			ln -s /bin/true tools/systemctl; ln -s /bin/true tools/systemd-sysusers
			script() { PATH=$DPKG_ROOT/tools:$PATH sh $scripts/$1 $2; }
			install -D $scripts/../systemd/parterre.yaml $packaged; cd etc/parterre; cp $packaged .
			`
		scripts := exec.CommandContext(t.Context(), "sh", "-ec", host+story+"; script postinstall.sh configure")
		scripts.Dir = "../../deploy/packages"
		scripts.Env = []string{"DPKG_ROOT=" + t.TempDir(), "PATH=/usr/bin:/bin"}
		said, err := scripts.CombinedOutput()
		if err != nil || !strings.Contains(string(said), want) {
			t.Errorf("%s: %v: %s", story, err, said)
		}
	}
}
