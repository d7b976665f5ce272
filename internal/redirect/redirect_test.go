package redirect

import (
	"errors"
	"net/http"
	"net/url"
	"testing"
)

func TestOnlyTheOwnAndTrustedOriginsAreFollowed(t *testing.T) {
	request := func(address string) *http.Request {
		u, err := url.Parse(address)
		if err != nil {
			t.Fatal(err)
		}
		return &http.Request{URL: u}
	}
	errOwn := errors.New("the caller's own rule was asked")
	own := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return errOwn }}
	check := Within(own, request("http://b.example:8080/tickets").URL).CheckRedirect
	via := []*http.Request{request("https://a.example/v1")}
	for to, want := range map[string]error{
		"https://a.example/v2":       errOwn,
		"https://A.example:443/v2":   errOwn,
		"http://b.example:8080/v1":   errOwn,
		"https://a.example:8443/v1":  http.ErrUseLastResponse,
		"http://a.example/v1":        http.ErrUseLastResponse,
		"http://a.example:443/v1":    http.ErrUseLastResponse,
		"https://www.a.example/v1":   http.ErrUseLastResponse,
		"http://b.example/tickets":   http.ErrUseLastResponse,
		"https://a.example@c.test/1": http.ErrUseLastResponse,
	} {
		if err := check(request(to), via); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", to, err, want)
		}
	}
	for len(via) < maxRequests {
		via = append(via, via[0])
	}
	if err := check(via[0], via); !errors.Is(err, http.ErrUseLastResponse) {
		t.Errorf("a loop: %v", err)
	}
}
