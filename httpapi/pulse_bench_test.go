package httpapi_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// BenchmarkDesks measures a second of an on-sale at a whole node: 1,500 orders in a stadium of 60,000 seats, and a pulse
// for each open desk. The desks of the case "other" watch an event beside the one that sells.
func BenchmarkDesks(b *testing.B) {
	const ordersPerSecond, secondsPerEvent = 1_500, 20
	for _, c := range []struct {
		name, suffix string
		desks        int
	}{{"none", "", 0}, {"five", "", 5}, {"other", "-other", 5}} {
		b.Run(c.name, func(b *testing.B) {
			s := newBenchSale(b)
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if i%secondsPerEvent == 0 {
					b.StopTimer()
					s.makeStadium(i, 2*ordersPerSecond*secondsPerEvent)
					b.StartTimer()
				}
				for part := range 5 { // the desks poll at different moments
					s.orderPairs(i%secondsPerEvent*ordersPerSecond+part*ordersPerSecond/5, ordersPerSecond/5)
					if part < c.desks {
						after := time.Now().Add(-30 * time.Second).UTC().Format(time.RFC3339)
						s.ask("GET", s.path+c.suffix+"/pulse?after="+after, "")
					}
				}
			}
		})
	}
}

// makeStadium puts two events of one partition on sale.
func (s *benchSale) makeStadium(number, seats int) {
	var rows []string
	for row := range seats / seatsPerRow {
		rows = append(rows, fmt.Sprintf(`{"key":"%d","seats":{"count":%d,"y":%[1]d,"dx":1}}`, row, seatsPerRow))
	}
	s.key, s.path = s.organiser, fmt.Sprint("/v1/events/tour:", number)
	s.ask("PUT", "/v1/charts/stadium",
		`{"categories":[{"key":"1"}],"sections":[{"key":"A","category":"1","rows":[`+strings.Join(rows, ",")+`]}]}`)
	for _, path := range []string{s.path, s.path + "-other"} {
		s.ask("PUT", path, `{"chart":"stadium","currency":"CHF","prices":{"1":19900},"state":"on_sale"}`)
	}
	s.connect() // net/http may have taken the connection over
}

// orderPairs holds and confirms two seats for each of some buyers.
func (s *benchSale) orderPairs(first, buyers int) {
	for from := first; from < first+buyers; from += maxPipeline {
		for i := from; i < from+maxPipeline; i++ {
			const hold = `{"buyer":"b-%d","seats":["A-%d-%d","A-%[2]d-%[4]d"]}`
			s.send("POST", s.path+"/holds", "", fmt.Sprintf(hold, i, 2*i/seatsPerRow, 2*i%seatsPerRow+1, 2*i%seatsPerRow+2))
		}
		for _, hold := range s.receiveAll(maxPipeline, "hold") {
			s.send("POST", s.path+"/orders", "", `{"hold":"`+hold+`"}`)
		}
		s.receiveAll(maxPipeline, "order")
	}
}
