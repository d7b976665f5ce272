package browsertest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
)

const fontConfig = `<fontconfig><dir>%[1]s/fonts</dir><cachedir>%[1]s/fontconfig</cachedir></fontconfig>`

// writeFontConfig writes a configuration for fontconfig that has DejaVu Sans alone, and returns its path.
func writeFontConfig(dir string) (path string, err error) {
	if runtime.GOOS != "linux" {
		return "", nil // Chromium uses fontconfig only there
	}
	if err := os.Mkdir(filepath.Join(dir, "fonts"), 0o700); err != nil {
		return "", err
	}
	for _, name := range []string{"DejaVuSans.ttf", "DejaVuSans-Bold.ttf"} {
		found, _ := filepath.Glob("/usr/share/fonts/*/*/" + name)
		if found == nil {
			found, _ = filepath.Glob("/usr/share/fonts/*/" + name)
		}
		if found == nil {
			return "", errors.New("no " + name + " in /usr/share/fonts (Debian: apt install fonts-dejavu-core)")
		}
		if err := os.Symlink(found[0], filepath.Join(dir, "fonts", name)); err != nil {
			return "", err
		}
	}
	path = filepath.Join(dir, "fonts.conf")
	return path, os.WriteFile(path, fmt.Appendf(nil, fontConfig, dir), 0o600)
}
