package ctl

import (
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

func TestASaleInOneLine(t *testing.T) {
	at := time.Date(2027, 3, 5, 9, 19, 30, 0, time.UTC)
	p := &client.Pulse{}
	p.At, p.State, p.Waiting, p.Places = at, "on_sale", 27035, client.Counts{Free: 9079, Held: 3586, Sold: 20890}
	p.Revenue = map[string]int64{"CHF": 331646600}
	p.SellOutAt, p.SellOutEarliest, p.SellOutLatest = new(at.Add(7*time.Minute)), &at, new(at.Add(24*time.Hour))
	p.Cluster.Nodes = []client.PulseNode{{Node: "n1", Reachable: true}, {Node: "n2"}}
	now := &salePulse{&p.PulseTotals, &p.PulseHistory, p, time.FixedZone("CET", 3600)}
	earlier := &salePulse{PulseTotals: &client.PulseTotals{Places: client.Counts{Sold: 20688}}}
	const want = "10:19:30  sold 20890 (+202)  held 3586  in line 27035  CHF 3316466.00  " +
		"sells out 10:26 (10:19 to 2027-03-06 10:19)  n2 is unreachable"
	if got := now.line(earlier); got != want {
		t.Error(got)
	}
}
