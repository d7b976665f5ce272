package reference

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// described matches Desc.String, which is the only way to read a Desc.
var described = regexp.MustCompile(
	`^Desc{fqName: "(\w+)", help: (".*?"), (?:unit: ".*?", )?constLabels: {(.*)}, variableLabels: {(.*)}}$`)

// Metrics checks a program's part of metrics.md: the metrics named parterre_… that the registries have, with or without
// a sample.
func Metrics(t *testing.T, program string, registries ...*prometheus.Registry) {
	t.Helper()
	const maxDescs = 10_000
	rows, labelName := map[string]string{}, regexp.MustCompile(`(\w+)(?:="[^"]*")?`)
	for _, registry := range registries {
		families, err := registry.Gather()
		must(t, err)
		kinds := map[string]string{}
		for _, family := range families {
			kinds[family.GetName()] = strings.ToLower(family.GetType().String())
		}
		descs := make(chan *prometheus.Desc, maxDescs)
		registry.Describe(descs)
		close(descs)
		for desc := range descs {
			m := described.FindStringSubmatch(desc.String())
			if m == nil {
				t.Fatalf("cannot read %s", desc)
			}
			name := m[1]
			if !strings.HasPrefix(name, "parterre_") {
				continue
			}
			help, err := strconv.Unquote(m[2])
			must(t, err)
			var labels []string
			for _, label := range labelName.FindAllStringSubmatch(m[3]+","+m[4], -1) {
				labels = append(labels, Code(label[1]))
			}
			if kinds[name] == "" {
				kinds[name] = kindWithoutSample(registry, name, desc)
			}
			rows[name] = Row(Code(name), kinds[name], strings.Join(labels, ", "), Text(help))
		}
	}
	text := Head("metric", "type", "labels", "meaning")
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		text += rows[name]
	}
	Part(t, "reference/metrics.md", program, text)
}

// kindWithoutSample returns the type of a metric that has no sample yet. A registry names the metric's collector only
// when it refuses a second one.
func kindWithoutSample(registry *prometheus.Registry, name string, desc *prometheus.Desc) string {
	var taken prometheus.AlreadyRegisteredError
	errors.As(registry.Register(twin{desc}), &taken)
	switch taken.ExistingCollector.(type) {
	case *prometheus.HistogramVec:
		return "histogram"
	case *prometheus.SummaryVec:
		return "summary"
	}
	if strings.HasSuffix(name, "_total") {
		return "counter"
	}
	return "gauge"
}

// twin is a collector that describes another's metric.
type twin struct{ desc *prometheus.Desc }

func (c twin) Describe(to chan<- *prometheus.Desc) { to <- c.desc }
func (twin) Collect(chan<- prometheus.Metric)      {}
