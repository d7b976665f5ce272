package webdriver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/browsertest"
)

type object = map[string]any

const (
	commandLimit = 3 * time.Minute
	// WebKit may never answer a script that meets a change of page.
	scriptLimit = 5 * time.Second
)

var transport = &http.Transport{DisableKeepAlives: true}

// Browser is a browser with one tab. Its methods fail the test at an error.
type Browser struct {
	t       testing.TB
	address string        // of its session
	limit   time.Duration // of a command
}

// Open goes to an address, and waits until the new page has loaded.
func (b *Browser) Open(address string) {
	b.t.Helper()
	b.must(b.command(http.MethodPost, "/url", object{"url": address}, nil))
}

// Until waits until an expression is true in a page that has loaded.
func (b *Browser) Until(expression string) {
	b.t.Helper()
	script := `return document.readyState === "complete" && (` + expression + `) ? "yes" :
		[location, document.readyState, document.body?.innerText].join(" ")`
	browsertest.Until(b.t, expression, func() (bool, string) {
		var state string
		if err := b.try(script, &state); err != nil { // the page may be changing
			return false, err.Error()
		}
		return state == "yes", state
	})
}

// Do runs statements that do not leave the page.
func (b *Browser) Do(statements string) {
	b.t.Helper()
	b.must(b.execute(statements, nil))
}

// Click waits until an expression gives a visible and enabled element, and clicks it.
func (b *Browser) Click(element string) {
	b.t.Helper()
	isReady := `(e => e?.getClientRects().length && !e.disabled && e.ariaDisabled !== "true")(` + element + `)`
	for isMissed := true; isMissed; { // the page may change the element between two scripts
		b.Until(isReady)
		// The answer may be lost if the click leaves the page. The test's next condition shows a real failure.
		isMissed = false
		if err := b.try(`if (!`+isReady+`) return true; (`+element+`).click(); return false`, &isMissed); err != nil {
			b.t.Logf("clicking %s: %v", element, err)
		}
	}
}

// Picture returns a screenshot as PNG.
func (b *Browser) Picture() (png []byte) {
	b.t.Helper()
	// WebKit takes the picture only when it draws again.
	b.Do(`window.redrawing = document.body.animate({ opacity: [1, .999] }, { duration: 99, iterations: Infinity })`)
	b.must(b.command(http.MethodGet, "/screenshot", nil, &png))
	b.Do(`redrawing.cancel()`)
	return png
}

// try runs a script whose answer may be lost.
func (b *Browser) try(script string, result any) error {
	hurried := *b
	hurried.limit = scriptLimit
	return hurried.execute(script, result)
}

func (b *Browser) execute(script string, result any) error {
	return b.command(http.MethodPost, "/execute/sync", object{"script": script, "args": []any{}}, result)
}

// command sends a command, and reads its value into result unless that is nil.
func (b *Browser) command(method, path string, parameters object, result any) error {
	var body bytes.Buffer
	if parameters != nil {
		if err := json.NewEncoder(&body).Encode(parameters); err != nil {
			return err
		}
	}
	request, err := http.NewRequest(method, b.address+path, &body)
	if err != nil {
		return err
	}
	answer, err := (&http.Client{Timeout: b.limit, Transport: transport}).Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return err
	}
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", path, text)
	}
	return json.Unmarshal(text, &struct{ Value any }{result})
}

func (b *Browser) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}
