//go:build paper

package wallet

import (
	"os/exec"
	"testing"
)

func TestOpenSSLVerifiesApplesPass(t *testing.T) {
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Fatal("no openssl in PATH (Debian: apt install openssl)")
	}
	file, authority := newAuthority(t)
	apple, err := ReadApple(file)
	if err != nil {
		t.Fatal(err)
	}
	pass, err := apple.Make(newPass())
	if err != nil {
		t.Fatal(err)
	}
	files := unpack(t, pass)
	check := exec.CommandContext(t.Context(), "openssl", "smime", "-verify", "-inform", "DER", "-purpose", "any",
		"-in", writeFile(t, files["signature"]), "-content", writeFile(t, files["manifest.json"]), "-CAfile", authority)
	if output, err := check.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, output)
	}
}
