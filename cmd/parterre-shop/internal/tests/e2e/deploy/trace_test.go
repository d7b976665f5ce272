//go:build deploy

package deploy

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/poll"
)

const collectorSettings = `
receivers: {otlp: {protocols: {http: {endpoint: %q}}}}
exporters: {file: {path: %q}}
service: {pipelines: {traces: {receivers: [otlp], exporters: [file]}}}
`

// The shop knows only a follower, so each of its writes is forwarded.
func TestDeployOneTraceShowsAPurchase(t *testing.T) {
	for _, reader := range []string{"--fast-http=true", "--fast-http=false"} {
		t.Run(reader, func(t *testing.T) {
			d := newDeployment(t)
			collected := d.startCollector()
			d.startNodes(3, reader, "--access-log", "-", "--log-level", "debug")
			id, secrets := d.startShop("shop", t.TempDir(), d.follower()).BuysFromTheRoom(t, "A-1-1")
			trace := fmt.Sprintf("%x", sha256.Sum256([]byte(id)))[:32] // as the manual says
			defer func() { t.Log("\n" + pathsOfTrace(collected.String(), trace)) }()
			for _, path := range []string{
				"POST /v1/events/{event}/holds > cluster POST > node: POST /v1/events/:event/holds > node: decide",
				"POST /e/{event} > step hold > cluster ",
				"POST /o/{link}/checkout", "step open > provider POST", "POST /webhooks/payment", "step pay > provider GET",
				"step confirm > cluster POST > node: POST /v1/events/:event/orders > node: decide", "node: decide, forwarded",
				"step settle > provider POST", "step mail > mail send",
			} {
				poll.For(t, "the trace has "+path, func() bool {
					return strings.Contains(pathsOfTrace(collected.String(), trace), path)
				})
			}
			d.logs(id, trace, `"step":"settle"`)
			d.logs(id, trace, `"route":"/v1/events/:event/holds"`)
			d.logs(id, trace, `"route":"/v1/events/:event/orders"`)
			d.logs(id, "forwarded request")
			e2e.HasNoSecret(t, "a span", collected.String(), secrets)
			e2e.HasNoSecret(t, "a log", d.log.String(), secrets)
		})
	}
}

// startCollector returns the file into which the collector writes the spans of all programs that start later.
func (d *deployment) startCollector() e2e.LogFile {
	address, collected := d.address(), e2e.NewLogFile(d.t)
	settings := d.write(d.t.TempDir(), "collector.yaml", fmt.Sprintf(collectorSettings, address, collected.Name()))
	d.launch(process.Command{Name: "collector", Path: d.program("collector"), Args: []string{"--config", settings}},
		"http://"+address+"/v1/traces", http.StatusMethodNotAllowed)
	d.env = []string{"OTEL_EXPORTER_OTLP_ENDPOINT=http://" + address, "OTEL_BSP_SCHEDULE_DELAY=200"}
	return collected
}

func (d *deployment) follower() string {
	return d.nodes.Endpoints()[slices.IndexFunc(d.nodes.Nodes, func(n *nodes.Node) bool {
		series, err := n.Metrics(d.t.Context())
		e2e.Succeeds(d.t, err)
		leads, isKnown := series[`parterre_raftlog_leader_state{partition="0"}`]
		return isKnown && leads == 0
	})]
}

type collectedSpan struct {
	TraceID, SpanID, ParentSpanID, Name string
	Attributes                          json.RawMessage
}

// pathsOfTrace returns a line for each span of a trace, with the names from its root down to it.
func pathsOfTrace(collected, trace string) string {
	spans := map[string]collectedSpan{}
	for line := range strings.Lines(collected) {
		var batch struct {
			ResourceSpans []struct {
				Resource   json.RawMessage
				ScopeSpans [1]struct{ Spans []collectedSpan }
			}
		}
		_ = json.Unmarshal([]byte(line), &batch) // the last line may be incomplete
		for _, program := range batch.ResourceSpans {
			for _, s := range program.ScopeSpans[0].Spans {
				if strings.Contains(string(program.Resource), `"service.name","value":{"stringValue":"parterre"}`) {
					s.Name = "node: " + s.Name
				}
				if strings.Contains(string(s.Attributes), "parterre.leader") {
					s.Name += ", forwarded"
				}
				if s.TraceID == trace {
					spans[s.SpanID] = s
				}
			}
		}
	}
	var paths []string
	for _, s := range spans {
		path := s.Name
		for s.ParentSpanID != "" {
			s = spans[s.ParentSpanID]
			path = s.Name + " > " + path
		}
		paths = append(paths, path)
	}
	slices.Sort(paths)
	return strings.Join(slices.Compact(paths), "\n")
}
