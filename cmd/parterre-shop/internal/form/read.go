package form

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"
)

// Body describes the bodies that a route takes.
type Body struct {
	Bytes int64 // at most
	// IsRaw means that the handler interprets the bytes, whatever their Content-Type. Otherwise they must be a form.
	IsRaw bool
	// Otherwise stands for a body that arrives whole but is no form; nil = such a body is refused.
	Otherwise url.Values
}

var (
	// Public is a form that anybody may send. Each connection can make the shop hold that much memory.
	Public = Fields(1 << 20)
	// Ordinary is a form without large files, from a sender who was checked. The limit is that of net/http.
	Ordinary = Fields(10 << 20)
)

// Fields describes a form, URL-encoded or multipart.
func Fields(bytes int64) Body { return Body{Bytes: bytes} }

// Raw describes a body that is no form, such as JSON.
func Raw(bytes int64) Body { return Body{Bytes: bytes, IsRaw: true} }

// Read reads a request's whole body, and returns nil or the refusal. It ignores the bodies of GET and HEAD.
func Read(w http.ResponseWriter, r *http.Request, b Body) *Error {
	if r.Form == nil {
		setFields(r, url.Values{})
	}
	if r.Method == http.MethodGet || r.Method == http.MethodHead || r.ContentLength == 0 {
		return nil
	}
	if r.ContentLength > b.Bytes {
		return &Error{http.StatusRequestEntityTooLarge, b.Bytes}
	}
	body := http.MaxBytesReader(w, r.Body, b.Bytes)
	err := read(r, body, b)
	if err != nil && b.Otherwise != nil {
		if _, err = io.Copy(io.Discard, body); err == nil { // the reader repeats its own errors
			setFields(r, maps.Clone(b.Otherwise))
		}
	}
	if _, is := errors.AsType[*http.MaxBytesError](err); is || errors.Is(err, multipart.ErrMessageTooLarge) {
		return &Error{http.StatusRequestEntityTooLarge, b.Bytes}
	}
	if err != nil {
		return &Error{http.StatusBadRequest, b.Bytes}
	}
	return nil
}

// read changes the request only if the whole body is good.
func read(r *http.Request, body io.Reader, b Body) error {
	media, parameters, _ := mime.ParseMediaType(r.Header.Get("Content-Type")) // a broken type is no form's
	if !b.IsRaw && media == "multipart/form-data" {
		return readParts(r, body, parameters["boundary"], b.Bytes)
	}
	content, err := io.ReadAll(body)
	switch {
	case err != nil:
		return err
	case b.IsRaw:
		r.Body = &whole{bytes.NewReader(content), content}
		return nil
	case len(content) > 0 && media != "application/x-www-form-urlencoded":
		return errors.New("form: the body is no form")
	}
	fields, err := url.ParseQuery(string(content))
	if err == nil {
		setFields(r, fields)
	}
	return err
}

// readParts reads a multipart form. Its memory is as large as the body may be, so no file goes to the disk.
func readParts(r *http.Request, body io.Reader, boundary string, memoryBytes int64) error {
	// Package multipart takes an end right after a boundary for the form's end. A whole form ends before this reader.
	parts := io.MultiReader(body, strings.NewReader("\r\n"), brokenOff{})
	form, err := multipart.NewReader(parts, boundary).ReadForm(memoryBytes)
	if err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, body); err != nil {
		return err
	}
	setFields(r, form.Value)
	r.MultipartForm = form
	return nil
}

type brokenOff struct{}

func (brokenOff) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

// setFields gives a request its form. Request.FormValue then reads nothing.
func setFields(r *http.Request, fields url.Values) {
	r.PostForm, r.Form = fields, nil
	_ = r.ParseForm() // it adds the query, without malformed pairs: mail programs and trackers append such pairs to links
}

// whole is a raw body that was read.
type whole struct {
	*bytes.Reader
	content []byte
}

func (*whole) Close() error { return nil }

// Bytes returns the raw body that Read has read.
func Bytes(r *http.Request) []byte {
	if body, is := r.Body.(*whole); is {
		return body.content
	}
	return nil
}
