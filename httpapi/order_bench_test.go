package httpapi_test

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/httpapi/http1"
	"github.com/parterre/parterre/internal/httpserver"
)

// This file needs no other test file and writes its requests by hand. So it can be copied into an earlier version, and
// its client adds few instructions.

const (
	hallRows, seatsPerRow = 180, 40
	buyersPerEvent        = 1_000
	maxPipeline           = 50
)

// BenchmarkOrder measures a hold of two seats and its confirmation over TCP, at a whole node. Up to buyersPerEvent
// orders, the preparation does not depend on their number, so two counts of instructions can be subtracted.
func BenchmarkOrder(b *testing.B) {
	for _, sale := range []struct {
		name    string
		prepare func(*benchSale)
	}{{"plain", func(*benchSale) {}}, {"room", (*benchSale).addRoom}, {"tour", (*benchSale).addTour}} {
		for _, together := range []int{1, maxPipeline} {
			b.Run(fmt.Sprintf("%s/together=%d", sale.name, together), func(b *testing.B) {
				s := newBenchSale(b)
				b.ReportAllocs()
				for i := 0; b.Loop(); i++ {
					if i%buyersPerEvent == 0 {
						b.StopTimer()
						s.makeEvent(i / buyersPerEvent)
						sale.prepare(s)
						s.connect() // net/http may have taken the connection over
						b.StartTimer()
					}
					if i%together == 0 {
						s.order(i%buyersPerEvent, together)
					}
				}
			})
		}
	}
}

// benchSale is a connection to a node, and the event that is on sale there.
type benchSale struct {
	b       *testing.B
	cluster *clustertest.Cluster
	address string
	conn    *bufio.ReadWriter
	sent    int

	organiser, key string // secrets; requests have the second
	path           string // of the event
	holdFields     string
	passes         [buyersPerEvent]string // lines of a header
}

func newBenchSale(b *testing.B) *benchSale {
	s := &benchSale{b: b, cluster: clustertest.Start(b, 1, clustertest.Calm())}
	node := s.cluster.Node(0)
	s.cluster.Wait("the newest feature level", func() (bool, string) {
		l := node.FeatureLevel()
		return l.Level == l.Newest, l.Waits
	})
	key := access.Key{Name: "organiser", Roles: []string{"seller", "planner", "operator"}}
	s.organiser = key.MakeSecret()
	_, _, err := node.PutKey(b.Context(), key)
	s.must(err)
	port, err := net.Listen("tcp", "127.0.0.1:0")
	s.must(err)
	handler := httpapi.New(httpapi.Options{Node: node, Logger: slog.New(slog.DiscardHandler)})
	server := httpapi.NewServer(handler)
	front := func(port net.Listener) httpserver.Front {
		return http1.Listen(port, server, http1.Together{Serve: httpapi.ServeTogether, Group: handler.Group})
	}
	b.Cleanup(httpserver.Start(port, server, httpserver.Options{Connections: 1_000, Front: front}).Close)
	s.address = port.Addr().String()
	s.connect()
	return s
}

func (s *benchSale) connect() {
	conn, err := net.Dial("tcp", s.address)
	s.must(err)
	s.b.Cleanup(func() { _ = conn.Close() })
	s.conn = bufio.NewReadWriter(bufio.NewReaderSize(conn, 64<<10), bufio.NewWriterSize(conn, 64<<10))
}

func (s *benchSale) makeEvent(number int) {
	var sections []string
	for section := range 3 {
		var rows []string
		for row := range hallRows / 3 {
			rows = append(rows, fmt.Sprintf(`{"key":"%d","seats":{"count":%d,"x":%d,"y":%[1]d,"dx":1}}`,
				row, seatsPerRow, section*2*seatsPerRow))
		}
		sections = append(sections,
			fmt.Sprintf(`{"key":"%c","category":"1","rows":[%s]}`, 'A'+section, strings.Join(rows, ",")))
	}
	s.key, s.path = s.organiser, fmt.Sprint("/v1/events/final-", number)
	s.ask("PUT", "/v1/charts/hall",
		`{"categories":[{"key":"1"},{"key":"2"}],"sections":[`+strings.Join(sections, ",")+`]}`)
	s.ask("PUT", s.path, `{"chart":"hall","currency":"CHF","prices":{"1":19900,"2":19900},"state":"on_sale"}`)
}

const wideQueue = `"mode":"fifo","max_inside":10000,"admit_per_minute":60000000,"target_commit_ms":0,
	"party_thousandths":1000,"idle_seconds":900,"stay_seconds":900`

// addRoom puts the event behind its general room.
func (s *benchSale) addRoom() {
	s.ask("PUT", s.path+"/room", `{`+wideQueue+`}`)
	s.enter("/room")
}

// addTour adds a general room and two named rooms. A partner sells moved seats at live prices, behind one of the latter.
func (s *benchSale) addTour() {
	s.ask("PUT", s.path+"/room", `{`+wideQueue+`}`)
	for name, section := range map[string]string{"fans": "A", "card": "B"} {
		s.ask("PUT", s.path+"/allotments/"+name, `{"add":{"where":{"sections":["`+section+`"]}}}`)
		s.ask("PUT", s.path+"/rooms/"+name, `{`+wideQueue+`,"allotments":["`+name+`"],"max_places_per_buyer":4}`)
	}
	s.ask("PATCH", s.path, `{"live_prices":true,"prices":{"2":45000}}`)
	s.ask("PUT", s.path+"/categories/2", `{"add":{"where":{"sections":["A"]}}}`)
	s.enter("/rooms/fans")
	s.send("PUT", fmt.Sprint("/v1/keys/agency-", s.sent), "",
		`{"roles":["seller"],"partner":true,"account":"agency","allotments":["fans"]}`)
	s.key, s.holdFields = s.receive("secret"), `,"allotments":["fans"],"expected_total":90000`
}

// enter gives each buyer a pass of a room.
func (s *benchSale) enter(room string) {
	for first := 0; first < buyersPerEvent; first += maxPipeline {
		for i := range maxPipeline {
			s.send("POST", s.path+room+"/visitors", "", `{"buyer":"b-`+strconv.Itoa(first+i)+`"}`)
		}
		for _, token := range s.receiveAll(maxPipeline, "token") {
			s.send("POST", s.path+room+"/visitors/me/enter", "Parterre-Visitor: "+token+"\r\n", "")
		}
		for i, pass := range s.receiveAll(maxPipeline, "pass") {
			s.passes[first+i] = "Parterre-Pass: " + pass + "\r\n"
		}
	}
}

// order sends the holds of some buyers together, and then their confirmations.
func (s *benchSale) order(first, buyers int) {
	for i := first; i < first+buyers; i++ {
		row, seat := "A-"+strconv.Itoa(2*i/seatsPerRow)+"-", 2*i%seatsPerRow
		seats := `["` + row + strconv.Itoa(seat+1) + `","` + row + strconv.Itoa(seat+2) + `"]`
		s.send("POST", s.path+"/holds", s.passes[i], `{"buyer":"b-`+strconv.Itoa(i)+`","seats":`+seats+s.holdFields+`}`)
	}
	for _, hold := range s.receiveAll(buyers, "hold") {
		s.send("POST", s.path+"/orders", "", `{"hold":"`+hold+`"}`)
	}
	s.receiveAll(buyers, "order")
}

func (s *benchSale) ask(method, path, body string) {
	s.send(method, path, "", body)
	s.receive("")
}

func (s *benchSale) send(method, path, headers, body string) {
	s.sent++
	_, err := s.conn.WriteString(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + s.key +
		"\r\nIdempotency-Key: 0123456789abcdef-" + strconv.Itoa(s.sent) + "\r\n" + headers +
		"Content-Type: application/json\r\nContent-Length: " + strconv.Itoa(len(body)) + "\r\n\r\n" + body)
	s.must(err)
}

func (s *benchSale) receiveAll(answers int, field string) (texts []string) {
	for range answers {
		texts = append(texts, s.receive(field))
	}
	return texts
}

// receive reads a successful answer, and returns the text of one of its fields.
func (s *benchSale) receive(field string) string {
	s.must(s.conn.Flush())
	var body []byte
	succeeded := bytes.HasPrefix(s.line(), []byte("HTTP/1.1 2"))
	for line := s.line(); len(line) > 0; line = s.line() {
		if digits, found := bytes.CutPrefix(line, []byte("Content-Length: ")); found {
			length, err := strconv.Atoi(string(digits))
			s.must(err)
			body = make([]byte, length)
		}
	}
	if _, err := io.ReadFull(s.conn, body); err != nil || !succeeded {
		s.b.Fatalf("%s %v", body, err)
	}
	_, rest, _ := bytes.Cut(body, []byte(`"`+field+`":"`))
	text, _, _ := bytes.Cut(rest, []byte(`"`))
	return string(text)
}

func (s *benchSale) line() []byte {
	line, err := s.conn.ReadSlice('\n')
	s.must(err)
	return bytes.TrimSpace(line)
}

func (s *benchSale) must(err error) {
	if err != nil {
		s.b.Fatal(err)
	}
}
