//go:build deploy

package main

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// panel is a panel of a dashboard in deploy/grafana.
type panel struct {
	Title, Description, Type string
	Targets                  []struct {
		Expr    string
		Instant bool
	}
	FieldConfig struct {
		Defaults struct {
			Thresholds struct {
				Steps []struct {
					Color string
					Value *float64
				}
			}
			Mappings []struct {
				Options struct {
					Unused struct{ Text string } `json:"-1"`
				}
			}
		}
	}
}

var dashboardVariables = strings.NewReplacer("$job", "parterre", "$event", ".*", "$shop", ".*", "$__rate_interval", "10s")

func TestDeployDashboardsShowASaleAndAnOutage(t *testing.T) {
	m := &monitored{t: t, dir: t.TempDir(), processes: startNodes(t, 3)}
	m.startPrometheus()
	panels := append(m.panels("parterre.json"), m.panels("on-sale.json")...)
	for _, p := range panels {
		if p.Type != "row" && p.Description == "" || p.Type == "stat" && !p.Targets[0].Instant {
			t.Errorf("%s has no description, or shows a value of the past", p.Title)
		}
	}
	m.shows(panels, map[string]string{
		"In line": "No room", "Places free": "No event", "First certificate expires in": "No TLS",
		"Nodes down or not ready": "0 green", "Partitions without a leader": "0 green", "Halted replicas": "0 green",
		"Largest lag of a replica": "0 green",
	})

	m.queueUp(5)
	sale := map[string]string{"In line": "5 blue", "Places free": "100 blue", "Slowest room": "1 green"}
	m.shows(panels, sale)
	m.haveData(panels, "$event")
	m.ok(m.Nodes[0].Kill())
	sale["Nodes down or not ready"], sale["Partitions without a leader"] = "1 red", "0 green"
	m.shows(panels, sale)

	m.ok(m.Nodes[1].Kill())
	m.ok(m.Nodes[2].Kill())
	m.shows(panels, map[string]string{"Nodes down or not ready": "3 red"})
	for _, p := range panels {
		if p.Type == "stat" {
			m.eventually(p.Title+" is red", func() bool { return strings.HasSuffix(m.shown(&p), " red") })
			continue
		}
		for _, target := range p.Targets {
			m.eventually(p.Title+" ends", func() bool { return len(m.query(dashboardVariables.Replace(target.Expr))) == 0 })
		}
	}
}

func (m *monitored) panels(file string) []panel {
	text, err := os.ReadFile(deployed + "grafana/" + file)
	m.ok(err)
	var board struct{ Panels []panel }
	m.ok(json.Unmarshal(text, &board))
	if len(board.Panels) < 10 {
		m.t.Errorf("%s has %d panels", file, len(board.Panels))
	}
	return board.Panels
}

// queueUp puts an event on sale, and lets visitors wait for its room to open.
func (m *monitored) queueUp(visitors int) {
	m.makeEvent(m.t, "gala", 100)
	settings := client.RoomSettings{Mode: "random", OpensAt: new(time.Now().Add(time.Hour)), TargetCommitMS: new(0)}
	_, err := m.api.PutRoom(m.t.Context(), "gala", settings)
	m.ok(err)
	for range visitors {
		_, err := m.api.JoinRoom(m.t.Context(), "gala", client.JoinRequest{})
		m.ok(err)
	}
}

// shows waits until the panels with these titles show these texts.
func (m *monitored) shows(panels []panel, wanted map[string]string) {
	m.t.Helper()
	poll.Until(m.t, func() error {
		found := map[string]bool{}
		for _, p := range panels {
			if want, named := wanted[p.Title]; named {
				found[p.Title] = true
				if got := m.shown(&p); got != want {
					return fmt.Errorf("%s shows %q, want %q", p.Title, got, want)
				}
			}
		}
		return poll.Expect(len(found) == len(wanted), "only these panels exist: %v", found)
	}, poll.Every(200*time.Millisecond))
}

// shown returns a single figure with its colour, by Grafana's rules: a mapping comes before the thresholds, and missing
// data has the colour of the first threshold.
func (m *monitored) shown(p *panel) string {
	value, colour := math.NaN(), "green"
	for _, labels := range m.query(`count_values("value", ` + dashboardVariables.Replace(p.Targets[0].Expr) + `)`) {
		var err error
		value, err = strconv.ParseFloat(labels["value"], 64)
		m.ok(err)
	}
	for _, mapping := range p.FieldConfig.Defaults.Mappings {
		if value == -1 && mapping.Options.Unused.Text != "" {
			return mapping.Options.Unused.Text
		}
	}
	for _, step := range p.FieldConfig.Defaults.Thresholds.Steps {
		if step.Value == nil || value >= *step.Value {
			colour = step.Color
		}
	}
	return fmt.Sprint(value, " ", colour)
}

// haveData waits until each query with a variable has data.
func (m *monitored) haveData(panels []panel, variable string) {
	for _, p := range panels {
		for _, target := range p.Targets {
			if !strings.Contains(target.Expr, variable) {
				continue
			}
			expression := dashboardVariables.Replace(target.Expr)
			m.eventually(p.Title+" has data: "+expression, func() bool { return len(m.query(expression)) > 0 })
		}
	}
}
