package main

import (
	"bufio"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/testbuild"
)

var inputLines = flag.Int("input-lines", 100_000, "lines that BenchmarkTraceInput gives to each command")

// BenchmarkTraceInput pipes 40 minutes of lines into the real program, and reports its processor time and peak memory.
// The aim for ten million lines is a minute and 256 MiB. Each imported line has its own shopper: the worst case.
func BenchmarkTraceInput(b *testing.B) {
	const arrivals = "trace --seats 300 --users 100 --arrivals -"
	definitions, _, _ := strings.Cut(linesOfTheManual(b), `{"at_us"`)
	for _, c := range []struct{ name, command, head, layout, line string }{
		{
			"import", "trace import -", definitions, "",
			`{"at_us":%[2]d,"shopper":%[2]d,"event":"gala","action":"hold","seats":["A-1-5","A-1-6"],"status":201}`,
		},
		{
			"text", arrivals, "", "02/Jan/2006:15:04:05 -0700",
			`192.0.2.1 - - [%s] "GET /e/gala?v=%d HTTP/1.1" 200 512 "-" "Mozilla/5.0 (X11; Linux x86_64)" rt=0.012`,
		},
		{
			"JSON", arrivals, "", time.RFC3339Nano,
			`{"time":"%s","level":"INFO","msg":"request","request_id":"%d","key":"shop","address":"192.0.2.1",` +
				`"method":"GET","path":"/v1/events/gala/seats","event":"gala","status":200,"bytes":512,"seconds":0.012}`,
		},
		{"CSV", arrivals, "time,method,path,status\n", "2006-01-02 15:04:05.000", "%s,GET,/e/gala?v=%d,200"},
	} {
		b.Run(c.name, func(b *testing.B) {
			program := testbuild.Program(b, "parterre-bench")
			args := append(strings.Fields(c.command), "--out", filepath.Join(b.TempDir(), "own.trace"))
			for b.Loop() {
				measureInput(b, exec.CommandContext(b.Context(), program, args...), c.head, c.layout, c.line+"\n")
			}
		})
	}
}

func measureInput(b *testing.B, cmd *exec.Cmd, head, layout, line string) {
	b.Helper()
	var report strings.Builder
	cmd.Stderr, cmd.Env = &report, []string{} // GOGC would change the memory
	pipe, err := cmd.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	lines := bufio.NewWriterSize(pipe, 64<<10)
	fmt.Fprint(lines, head)
	opening, distance := time.Date(2027, 3, 1, 10, 0, 0, 0, time.UTC), 40*time.Minute/time.Duration(*inputLines)
	for i := range time.Duration(*inputLines) {
		fmt.Fprintf(lines, line, opening.Add(i*distance).Format(layout), (i * distance).Microseconds())
	}
	_ = lines.Flush() // the report shows whether all lines have arrived
	_ = pipe.Close()
	if err := cmd.Wait(); err != nil || !strings.Contains(report.String(), fmt.Sprintf(": %d ", *inputLines)) {
		b.Fatal(err, report.String())
	}
	b.ReportMetric((cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), "processor-s")
	b.ReportMetric(float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1024, "peak-MiB")
}
