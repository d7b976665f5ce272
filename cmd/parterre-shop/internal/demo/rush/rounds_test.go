package rush

import (
	"strings"
	"testing"
)

func TestRatiosAreTakenWithinEachRound(t *testing.T) {
	var rounds Rounds
	for _, millis := range [][2]float64{{30, 100}, {40, 50}, {54, 60}} {
		rounds = append(rounds, map[Run]Report{ThisBuild: {TotalMillis: &millis[0]}, OtherBuild: {TotalMillis: &millis[1]}})
	}
	var table strings.Builder
	rounds.Print(&table)
	said := strings.Join(strings.Fields(table.String()), " ")
	const want = "40.0 (30.0–54.0) the other build 60.0 (50.0–100.0) 0.80 (0.30–0.90)"
	if !strings.Contains(said, want) || strings.Contains(said, "delays") || strings.Contains(said, "NaN") {
		t.Error(&table)
	}
}

func TestDelaysAreComparedWithAsManyBuyers(t *testing.T) {
	few := Report{TotalMillis: new(1.0), TicketsPerHour: 1000}
	var table strings.Builder
	Rounds{{
		OtherBuild: few, ThisBuild: few, WithoutDelays: {TicketsPerHour: 4000}, WithDelays: {TicketsPerHour: 3000},
	}}.Print(&table)
	if !strings.Contains(table.String(), "0.75 (0.75–0.75)") {
		t.Error(&table)
	}
}
