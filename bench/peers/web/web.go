package web

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/report"
)

// The names of the modes.
const (
	Name     = "web"          // light clients, of bench/wire
	Ordinary = "web-ordinary" // clients of net/http
)

// Mode returns the mode of a peer that this server reaches through a library.
func Mode(library string, maxPerSecond int, pools []int) peers.Mode {
	return peers.Mode{
		Name: Name, Title: "net/http and " + library, System: "behind net/http and " + library, Transport: report.Single,
		MostPerSecond: maxPerSecond, Pools: pools, Web: true,
	}
}

// WithOrdinaryClients returns a result of Mode with clients of net/http.
func WithOrdinaryClients(m peers.Mode) peers.Mode {
	m.Name, m.Ordinary = Ordinary, true
	m.System += ", ordinary clients"
	return m
}

// ErrAnswer means that the server gave an unexpected answer.
var ErrAnswer = errors.New("web: unexpected answer")

// order is the body of a request, and of the answer to a hold.
type order struct {
	Event    int     `json:"event"`
	Number   int64   `json:"number"`
	Quantity int     `json:"quantity"`
	Seats    []int32 `json:"seats,omitempty"`
	Token    string  `json:"token,omitempty"` // from the hold to its confirmation, if the driver needs one
}

// server lends the database's clients to the requests.
type server struct {
	http http.Server
	idle chan peers.Client
}

func newServer(database []peers.Client) *server {
	s := &server{idle: make(chan peers.Client, len(database))}
	for _, c := range database {
		s.idle <- c
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /holds", s.handle(peers.Client.Hold))
	mux.HandleFunc("POST /orders", s.handle(peers.Client.Confirm))
	s.http.Handler = mux
	return s
}

// handle returns a handler that runs a step on an idle client.
func (s *server) handle(do func(peers.Client, context.Context, *peers.Party) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var o order
		if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		p := &peers.Party{Event: o.Event, Number: o.Number, Quantity: o.Quantity, Seats: o.Seats, Token: []byte(o.Token)}
		c := <-s.idle
		err := do(c, r.Context(), p)
		s.idle <- c
		switch {
		case errors.Is(err, peers.ErrLost):
			w.WriteHeader(http.StatusGone)
		case err != nil:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		case r.URL.Path == "/holds" && p.Outcome == peers.Refused:
			w.WriteHeader(http.StatusConflict)
		default:
			o.Seats, o.Token = p.Seats, string(p.Token)
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusCreated)
			_ = json.NewEncoder(w).Encode(&o) // a client that hung up needs no answer
		}
	}
}
