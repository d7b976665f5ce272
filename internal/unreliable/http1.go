package unreliable

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
)

// http1Request encodes an exchange for HTTP/1.1.
func http1Request(p Port, x Exchange) request {
	header := fmt.Appendf(nil, "%s %s HTTP/1.1\r\nHost: %s\r\n", x.Method, x.Path, p.Address)
	for name, value := range x.Header {
		header = fmt.Appendf(header, "%s: %s\r\n", name, value)
	}
	body := []byte(x.Body)
	switch {
	case x.Chunked:
		header = append(header, "Transfer-Encoding: chunked\r\n"...)
		body = fmt.Appendf(nil, "%x\r\n%s\r\n0\r\n\r\n", len(x.Body), x.Body)
	case x.Body != "":
		header = fmt.Appendf(header, "Content-Length: %d\r\n", len(body))
	}
	half := len(body) / 2
	return request{header: append(header, "\r\n"...), firstHalf: body[:half], secondHalf: body[half:], read: readHTTP1}
}

func readHTTP1(from io.Reader, whole bool) (Answer, error) {
	response, err := http.ReadResponse(bufio.NewReader(from), nil) // closing its body would read the rest
	if err != nil {
		return Answer{}, err
	}
	a := Answer{Status: response.StatusCode}
	if whole {
		a.BodyBytes, err = io.Copy(io.Discard, response.Body)
	}
	return a, err
}
