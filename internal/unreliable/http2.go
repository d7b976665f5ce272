package unreliable

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	stream         = 1
	maxFrameBytes  = 16 << 10
	headerTableMax = 4 << 10
	// creditBytes lets a server send any answer, as curl does. So the server waits for TCP, and not for flow control.
	creditBytes = 1 << 30
)

// http2Request encodes an exchange for HTTP/2. Writes to a buffer cannot fail.
func http2Request(p Port, x Exchange) request {
	var buffer bytes.Buffer
	frames := http2.NewFramer(&buffer, nil)
	take := func() []byte { return bytes.Clone(buffer.Next(buffer.Len())) }
	data := func(text string) {
		for part := range slices.Chunk([]byte(text), maxFrameBytes) {
			_ = frames.WriteData(stream, false, part)
		}
	}
	r := request{read: readHTTP2}

	buffer.WriteString(http2.ClientPreface)
	_ = frames.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: creditBytes})
	_ = frames.WriteWindowUpdate(0, creditBytes)
	_ = frames.WriteSettingsAck() // a server sends its settings before it reads this
	r.preface = take()

	_ = frames.WriteHeaders(http2.HeadersFrameParam{
		StreamID: stream, BlockFragment: http2Fields(p, x), EndHeaders: true, EndStream: x.Body == "",
	})
	r.header = take()

	if half := len(x.Body) / 2; x.Body != "" {
		data(x.Body[:half])
		r.firstHalf = take()
		data(x.Body[half:])
		_ = frames.WriteData(stream, true, nil)
		r.secondHalf = take()
	}

	_ = frames.WriteRSTStream(stream, http2.ErrCodeCancel)
	r.cancel = take()
	return r
}

// http2Fields returns the compressed header of a request.
func http2Fields(p Port, x Exchange) []byte {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	add := func(name, value string) { _ = encoder.WriteField(hpack.HeaderField{Name: name, Value: value}) }
	scheme := "http"
	if p.TLS != nil {
		scheme = "https"
	}
	add(":method", x.Method)
	add(":scheme", scheme)
	add(":authority", p.Address)
	add(":path", x.Path)
	for name, value := range x.Header {
		add(strings.ToLower(name), value)
	}
	if x.Body != "" && !x.Chunked {
		add("content-length", strconv.Itoa(len(x.Body)))
	}
	return block.Bytes()
}

func readHTTP2(from io.Reader, whole bool) (a Answer, _ error) {
	frames := http2.NewFramer(nil, from)
	frames.ReadMetaHeaders = hpack.NewDecoder(headerTableMax, nil)
	for {
		frame, err := frames.ReadFrame()
		if err != nil {
			return a, err
		}
		switch f := frame.(type) {
		case *http2.MetaHeadersFrame:
			a.Status, err = strconv.Atoi(f.PseudoValue("status"))
			if err != nil {
				return a, err
			}
			if !whole || f.StreamEnded() {
				return a, nil
			}
		case *http2.DataFrame:
			a.BodyBytes += int64(len(f.Data()))
			if f.StreamEnded() {
				return a, nil
			}
		case *http2.RSTStreamFrame:
			return a, fmt.Errorf("the server reset the stream: %s", f.ErrCode)
		}
	}
}
