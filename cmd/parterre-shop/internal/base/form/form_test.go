package form

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	encoded = "application/x-www-form-urlencoded; charset=UTF-8"
	inParts = "multipart/form-data; boundary=b"
	part    = "--b\r\nContent-Disposition: form-data; name=a\r\n\r\n1\r\n"
)

func TestAHandlerGetsAWholeBodyOrDoesNotRun(t *testing.T) {
	long := strings.Repeat("x", 200)
	for name, c := range map[string]struct {
		media, body string
		isRaw, cut  bool
		status      int
		want        string // the field a, the query's field q, and the raw bytes
	}{
		"a form":                  {media: encoded, body: "a=1", status: 200, want: "1 2 "},
		"no body":                 {status: 200, want: " 2 "},
		"parts":                   {media: inParts, body: part + "--b--\r\n", status: 200, want: "1 2 "},
		"parts without a newline": {media: inParts, body: part + "--b--", status: 200, want: "1 2 "},
		"raw, whatever its type":  {media: encoded, body: "a=%", isRaw: true, status: 200, want: " 2 a=%"},

		"a cut form":              {media: encoded, body: "a=1", cut: true, status: 400},
		"cut after the last part": {media: inParts, body: part + "--b--\r\n", cut: true, status: 400},
		"a cut raw body":          {body: "{}", isRaw: true, cut: true, status: 400},
		"parts without an end":    {media: inParts, body: part + "--b\r\n", status: 400},
		"parts without boundary":  {media: "multipart/form-data", body: part + "--b--", status: 400},
		"a wrong escape":          {media: encoded, body: "a=%zz", status: 400},
		"no form":                 {media: "text/plain", body: "a=1", status: 400},

		"a long form":     {media: encoded, body: "a=" + long, status: 413},
		"long parts":      {media: inParts, body: part + long + "\r\n--b--", status: 413},
		"a long raw body": {body: long, isRaw: true, status: 413},
	} {
		got, mux := "", &Mux{}
		mux.Handle("POST /", Body{Bytes: 100, IsRaw: c.isRaw}, Send, func(_ http.ResponseWriter, r *http.Request) {
			got = r.PostFormValue("a") + " " + r.FormValue("q") + " " + string(Bytes(r))
		})
		body := []io.Reader{strings.NewReader(c.body)} // of unknown length
		if c.cut {
			body = append(body, brokenOff{})
		}
		r, w := httptest.NewRequest("POST", "/?q=2&tracker=%", io.MultiReader(body...)), httptest.NewRecorder()
		r.Header.Set("Content-Type", c.media)
		mux.ServeHTTP(w, r)
		if w.Code != c.status || got != c.want {
			t.Errorf("%s: %d and %q, want %d and %q", name, w.Code, got, c.status, c.want)
		}
	}
}

// An empty field has two bytes, and takes far more memory.
func TestALargeFormHasABoundOnItsFields(t *testing.T) {
	const maxCount = 4 << 20 / bytesPerField
	for _, count := range []int{maxCount, maxCount + 1} {
		r := httptest.NewRequest("POST", "/", strings.NewReader("a"+strings.Repeat("&a", count-1)))
		r.Header.Set("Content-Type", encoded)
		refused := Read(httptest.NewRecorder(), r, Fields(4<<20))
		if count == maxCount && len(r.Form["a"]) != maxCount ||
			count > maxCount && (refused == nil || !refused.IsTooLarge()) {
			t.Errorf("%d of %d fields: %v", len(r.Form["a"]), count, refused)
		}
	}
}

// Request.FormValue would write what exceeds 32 MiB to a temporary file.
func TestTheLargestUploadNeedsNoTemporaryFile(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	const size = 33 << 20
	body := "--b\r\nContent-Disposition: form-data; name=a; filename=a\r\n\r\n" + strings.Repeat("x", size) + "\r\n--b--"
	r := httptest.NewRequest("POST", "/", strings.NewReader(body))
	r.Header.Set("Content-Type", inParts)
	if refused := Read(httptest.NewRecorder(), r, Upload(int64(len(body)))); refused != nil {
		t.Fatal(refused)
	}
	if got := r.MultipartForm.File["a"][0].Size; got != size {
		t.Errorf("%d bytes", got)
	}
}

func TestOnlyThisPackageReadsBodies(t *testing.T) {
	forbidden := []string{
		"ParseForm", "ParseMultipartForm", "FormFile", "MultipartReader", "MaxBytesReader", "MaxBytesHandler",
		"ServeMux", "NewServeMux", "DefaultServeMux", // their routes would not pass Read
	}
	shop, positions, files := os.DirFS("../../.."), token.NewFileSet(), 0
	err := fs.WalkDir(shop, ".", func(name string, _ fs.DirEntry, err error) error {
		if name == "internal/base/form" || name == "internal/tests/shoptest" || name == "internal/tests/e2e" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(positions, filepath.Join("../../..", name), nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files++
		for node := range ast.Preorder(file) {
			if used, is := node.(*ast.SelectorExpr); is && slices.Contains(forbidden, used.Sel.Name) {
				t.Errorf("%s: use package form in place of %s", positions.Position(used.Pos()), used.Sel.Name)
			}
		}
		return nil
	})
	if err != nil || files == 0 {
		t.Fatalf("%d files were read: %v", files, err)
	}
}
