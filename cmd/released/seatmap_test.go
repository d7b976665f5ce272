package released

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const seatMapDir = "httpapi/seatmap/web"

func TestRecordReleaseSeatMap(t *testing.T) {
	Recording(t)
	Save(t, "seatmap.names", []byte(strings.Join(seatMapNames(t, Source(seatMapDir)), "\n")+"\n"))
}

func TestTheSeatMapKeepsItsNames(t *testing.T) {
	today := seatMapNames(t, filepath.Join(repository, seatMapDir))
	Each(t, "seatmap.names", func(t *testing.T, file string) {
		for name := range strings.Lines(string(Read(t, file))) {
			name = strings.TrimSpace(name)
			if !slices.Contains(today, name) {
				t.Errorf("pages use %s, which is gone", name)
			}
		}
	})
}

var (
	declaration = regexp.MustCompile(`(?ms)^export (?:interface|class) (\w+)[^\n]*\{\n(.*?)^\}`)
	member      = regexp.MustCompile(`(?m)^  (?:readonly )?(\w+)\??[:(]`)
	defined     = regexp.MustCompile(`(?m)^export (?:class|function|const) \w+|customElements\.define\('[\w-]+'`)
	english     = regexp.MustCompile(`(?ms)^(?:export )?const en = \{\n(.*?)^\}`)
	quoted      = regexp.MustCompile("'(?:[^'\\\\\n]|\\\\.)*'|`[^`]*`")
	key         = regexp.MustCompile(`(?m)(?:^  |, )(\w+):`)
)

// seatMapNames returns the seat map's public names: the members of its types, its script's definitions, and the keys of
// the option messages.
func seatMapNames(t *testing.T, dir string) (names []string) {
	read := func(name string) string { return string(Read(t, filepath.Join(dir, name))) }
	for _, d := range declaration.FindAllStringSubmatch(read("seatmap.d.ts"), -1) {
		for _, m := range member.FindAllStringSubmatch(d[2], -1) {
			names = append(names, d[1]+"."+m[1])
		}
	}
	names = append(names, defined.FindAllString(read("seatmap.js"), -1)...)
	for _, texts := range english.FindAllStringSubmatch(read("words.js"), -1) {
		for _, m := range key.FindAllStringSubmatch(quoted.ReplaceAllString(texts[1], ""), -1) {
			names = append(names, "messages."+m[1])
		}
	}
	return names
}
