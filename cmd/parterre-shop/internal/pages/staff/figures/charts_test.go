package figures

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

// A day without sales leaves a gap, and money of several currencies is not in one chart.
func TestAReportIsDrawn(t *testing.T) {
	v := &frame.Visit{Words: i18n.In("en", time.UTC)}
	table := &reports.Table{Columns: []any{"Day", "Takings"}, Drawn: 1, Rows: []reports.Row{
		{Currency: "CHF", Cells: []any{reports.Day(20_000), reports.Money(-5)}},
		{Currency: "JPY", Cells: []any{reports.Day(20_002), reports.Money(1250)}},
		{Currency: "CHF", Cells: []any{reports.Day(20_003), reports.Money(1500)}},
	}}
	charts := drawReport(v, table)
	if len(charts) != 1 {
		t.Fatalf("%d charts", len(charts))
	}
	image := string(charts[0].Image)
	if strings.Contains(image, "JPY") {
		t.Errorf("yen are among the francs: %s", image)
	}
	if bars := strings.Count(image, "<rect"); bars != 4*len(chartSizes) || !strings.Contains(image, "2024-10-07: CHF\u00a015.00") {
		t.Errorf("%d bars: %s", bars, image)
	}
}
