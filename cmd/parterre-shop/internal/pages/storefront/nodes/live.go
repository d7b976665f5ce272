package nodes

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/httpapi/client"
)

// typesKey finds in the context of a request for a live map the ticket types that its visitor may see.
type typesKey struct{}

// followMap passes a live map on, with the prices of only the ticket types that the visitor is offered.
func (a *area) followMap(v *site.Visit) error {
	var types []string
	if event, err := site.NamedEvent(v); err == nil { // else the map keeps its types' prices, and still follows the seats
		types, _, _ = site.MapTypes(v, event)
	}
	a.proxy.ServeHTTP(v.W, v.R.WithContext(context.WithValue(v.R.Context(), typesKey{}, types)))
	return nil
}

// hideTypes takes other buyers' ticket types out of a node's answer to followMap.
func hideTypes(answer *http.Response) {
	const bufferBytes = 2 << 10 // a stream keeps it for as long as its visitor stays
	types, isLive := answer.Request.Context().Value(typesKey{}).([]string)
	if isLive && answer.StatusCode == http.StatusOK {
		answer.Body = &liveMap{Closer: answer.Body, from: bufio.NewReaderSize(answer.Body, bufferBytes), types: types}
	}
}

// liveMap reads a node's stream, and rewrites its messages about prices.
type liveMap struct {
	io.Closer
	from         *bufio.Reader
	types        []string
	pending      []byte
	pricesFollow bool // in the next line
}

// Read implements io.Reader. It returns all lines that have arrived, since the proxy sends each result by itself.
func (m *liveMap) Read(into []byte) (count int, err error) {
	for err == nil && count < len(into) && (count == 0 || len(m.pending)+m.from.Buffered() > 0) {
		if len(m.pending) == 0 {
			// Partial result: as with any reader, the bytes before an error are passed on.
			m.pending, err = m.next()
		}
		n := copy(into[count:], m.pending)
		m.pending = m.pending[n:]
		count += n
	}
	return count, err
}

// next returns the next line, or a piece of a long one.
func (m *liveMap) next() ([]byte, error) {
	if m.pricesFollow {
		m.pricesFollow = false
		return m.readPrices()
	}
	line, err := m.from.ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		err = nil
	}
	m.pricesFollow = string(line) == "event: prices\n"
	return line, err
}

// readPrices returns the line with the prices, without the ticket types that the visitor may not see.
func (m *liveMap) readPrices() ([]byte, error) {
	const field = "ticket_types"
	line, err := m.from.ReadBytes('\n')
	if err != nil {
		return nil, err
	}
	var message map[string]json.RawMessage
	if err := json.Unmarshal(bytes.TrimPrefix(line, []byte("data:")), &message); err != nil {
		return nil, err
	}
	if message[field] == nil {
		return line, nil
	}

	var types []client.TicketType
	if err := json.Unmarshal(message[field], &types); err != nil {
		return nil, err
	}
	types = slices.DeleteFunc(types, func(t client.TicketType) bool { return !slices.Contains(m.types, t.Key) })
	if message[field], err = json.Marshal(types); err != nil {
		return nil, err
	}

	data, err := json.Marshal(message)
	if err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, "data: %s\n", data), nil
}
