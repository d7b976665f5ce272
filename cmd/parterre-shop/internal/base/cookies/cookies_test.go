package cookies

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// setsCookie matches the ways in which Go or a script can make a cookie that is not on the list.
var setsCookie = regexp.MustCompile(
	`http\.Cookie\{|new\(http\.Cookie\)|cookies\.Kind\{|(?i:(add|set)\("set-cookie"|\["set-cookie"\] *=)|` +
		`document\.cookie|cookieStore`)

func TestEveryCookieIsOnTheList(t *testing.T) {
	shop := os.DirFS("../../..")
	read := 0
	err := fs.WalkDir(shop, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isCode := strings.HasSuffix(path, ".go") || strings.HasSuffix(path, ".js")
		if !isCode || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "base/cookies/") {
			return nil
		}

		code, err := fs.ReadFile(shop, path)
		if err != nil {
			return err
		}
		read++
		if setsCookie.Match(code) {
			t.Errorf("%s makes a cookie of its own with %s: add it to package cookies", path, setsCookie.Find(code))
		}
		return nil
	})
	if err != nil || read < 100 {
		t.Errorf("%d files were read: %v", read, err)
	}
}
