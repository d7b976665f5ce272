package arrivals

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	_ "time/tzdata"
	"unicode/utf16"

	"github.com/parterre/parterre/bench/trace"
)

var opening = time.Date(2027, 3, 1, 10, 0, 0, 0, time.FixedZone("", 3600))

// rush is the curve of all sample files: arrivals in each of four seconds.
var rush = trace.Curve{Seconds: 4, Weights: []float64{1, 3, 0, 2}}

// each returns the text of each arrival of rush.
func each(text func(n int, at time.Time) string) string {
	var b strings.Builder
	for n, second := range []time.Duration{1, 0, 3, 1, 3, 1} {
		b.WriteString(text(n, opening.Add(second*time.Second)) + "\n")
	}
	return b.String()
}

// written returns a line for each arrival of rush, with its time in place of @.
func written(line, layout string) string {
	return each(func(n int, at time.Time) string {
		text := at.Format(layout)
		if layout == "" {
			text = fmt.Sprint(at.UnixMilli() + 250)
		}
		return strings.NewReplacer("@", text, "§", fmt.Sprint(1234567890+n)).Replace(line)
	})
}

const (
	jtlRow = `@,145,"Seats, front",200,OK,Buyers 1-1,text,true,,2048`
	counts = "time,requests\n2027-03-01 10:00:00,1\n2027-03-01 10:00:01,3\n2027-03-01 10:00:03,2\n"
)

var accessLog = written(`192.0.2.1 - - [@] "GET /seats HTTP/1.1" 200 2326`, logLayout)

// samples are files by a part of their report.
var samples = map[string]string{
	"access log, one arrival for each request\n6 arrivals from 2027-03-01T10:00:00+01:00 to ": accessLog,

	"access log": written(`shop:443 [2001:db8::1] - ann [@] "GET /?a[]=1 HTTP/2.0" 200 5 "-" "Bot [x]"`, logLayout),

	"each request\n6 arrivals from 2027-03-01T10:00:00 to ": written(`lb haproxy[812]: 192.0.2.1:51234 [@] tickets `+
		`shops/s1 0/0/1/2/3 200 2326 - - ---- 1/1/0/0/0 0/0 "GET /seats HTTP/1.1"`, haproxyLayout),

	`CSV, time in column "time", counts in column "requests"`: counts,
	`time in column "Unix", counts in column "Hits"`:          "Unix;Hits\n1803891600;1\n1803891601;3\n1803891603;2\n",
	`time in column "Zeit", one arrival for each row`:         "Zeit\n" + written("@", "02.01.06 15:04:05"),
	"skipped 2 lines above the headings":                      "Exported:,2027-04-01 09:00\n\nLoad\n,\n" + counts,
	"skipped 1 line that cannot be read, first line 5":        counts + "Total,6\n",
	"skipped 1 line with the headings again":                  counts + "\ufefftime,requests\n",

	`time in column "Sold", one arrival for each row`: "Sold;Seats\n" + written("@;A1, A2, A3", time.DateTime),

	`"Order Date", one arrival for each order in column "Order #"`: "Order #,Order Date,Quantity,Event Date\n" +
		strings.Repeat(written(`§,"@",2,2027-06-01 20:00`, "Jan 2, 2006 3:04:05 PM"), 2),
	`"Order date" and "Order time", one arrival for each order in column "Order code"`: "Order code;Order total;" +
		"Order date;Order time;Name\n" + written("A§;23,50;@;\"Zoë\nMüller\"", "2006-01-02;15:04:05"),
	`"Created at", one arrival for each order in column "Name"`: "Name,Paid at,Created at,Lineitem quantity\n" +
		written("#§,2027-03-02 08:00:00 +0100,@,1\n#§,,@,4", "2006-01-02 15:04:05 -0700"),

	`JMeter's CSV, time in column "timeStamp", one arrival for each row`: "timeStamp,elapsed,label,responseCode," +
		"responseMessage,threadName,dataType,success,failureMessage,bytes\n" + written(jtlRow, ""),
	"JMeter's CSV, time in column no. 1": written(jtlRow, "2006/01/02 15:04:05.000"),
	"JMeter's XML": "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testResults version=\"1.2\">\n" +
		written("<httpSample t=\"9\"\n ts=\"@\" lb=\"Page\">\n<httpSample ts=\"@\"/><sample ts=\"@\"></sample>\n"+
			"<responseData>&lt;sample&gt;&#x0;</responseData><samplerData/></httpSample>", ""),
	"outer sample": "<testResults>" + written(`<sample ts="@" s="true"/>`, "") + "</testResults>",

	"k6's JSON": `{"type":"Metric","data":{"name":"http_reqs","type":"counter"},"metric":"http_reqs"}` + "\n" +
		written(`{"metric":"http_reqs","type":"Point","data":{"time":"@","value":1,"tags":{"status":"200"}}}`+"\n"+
			`{"type":"Point","data":{"time":"@","value":5,"tags":null},"metric":"vus"}`,
			"2006-01-02T15:04:05.000000Z07:00"),
	"k6's CSV": "metric_name,timestamp,metric_value\n" + written("http_reqs,@,1.000000\nvus,@,5.000000", ""),
}

func packed(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text)) // a buffer takes everything
	_ = w.Close()
	return b.String()
}

func wide(text string, order binary.AppendByteOrder) string {
	var file []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		file = order.AppendUint16(file, unit)
	}
	return string(file)
}

// readOne returns the curve of one file, and its report without the file's name.
func readOne(file io.Reader, o Options) (*trace.Curve, []string, error) {
	r := Reader{Options: o}
	if err := r.Add("file", file); err != nil {
		return nil, nil, err
	}

	c, report, err := r.Curve()
	if err != nil {
		return nil, nil, err
	}
	for i := range report {
		report[i] = strings.TrimPrefix(report[i], "file: ")
	}
	return c, report, nil
}

func expect(t *testing.T, file string, o Options, want trace.Curve, inReport string) {
	t.Helper()
	c, report, err := readOne(iotest.HalfReader(strings.NewReader(file)), o)
	if err != nil {
		t.Fatal(err)
	}
	if c.Seconds != want.Seconds || !slices.Equal(c.Weights, want.Weights) {
		t.Errorf("the curve is %v, want %v", *c, want)
	}
	if text := strings.Join(report, "\n"); !strings.Contains(text, inReport) {
		t.Errorf("%q is missing in:\n%s", inReport, text)
	}
}

func TestEveryFormatIsReadAsPeopleSaveIt(t *testing.T) {
	for inReport, text := range samples {
		for how, file := range map[string]string{
			"plain":           text,
			"gzip, joined":    packed(text[:20]) + packed(text[20:]),
			"BOM and CRLF":    "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
			"CR":              strings.ReplaceAll(text, "\n", "\r"),
			"no last newline": strings.TrimSuffix(text, "\n"),
			"Windows-1252":    strings.NewReplacer("ë", "\xeb", "ü", "\xfc").Replace(text),
			"UTF-16 in gzip":  packed(wide("\ufeff"+text, binary.LittleEndian)),
			"UTF-16, no BOM":  wide(text, binary.BigEndian),
		} {
			t.Run(inReport+"/"+how, func(t *testing.T) { expect(t, file, Options{}, rush, inReport) })
		}
	}
}

func zurich(t *testing.T) *time.Location {
	t.Helper()
	zone, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	return zone
}

const (
	aroundMidnight = "01/02/2027 23:59,1\n02/02/2027 00:00,2\n"
	shortYears     = "1/2/27 9:00,1\n1/2/27 9:01,2"
	clocksChange   = "2027-03-28 01:59,1\n2027-03-28 03:00,2\n"
	twoOffsets     = "2027-03-28T01:59:00+01:00,1\n2027-03-28T03:00:00+02:00,2\n"
	twoColumns     = "seen,left,eu,us\n2027-03-01 10:00,2027-03-01 11:00,7,1\n2027-03-01 10:01,2027-03-01 11:05,7,2\n"
	otherMetrics   = "Time,Metric name,Sum\n2027-03-01 10:00,RequestCount,1\n2027-03-01 10:01,RequestCount,2\n"
	strayDate      = "1970-01-01 00:00,9\n2027-03-01 10:00,10\n2027-03-01 10:01,20\n"
)

// parties are the orders of rush, with three tickets each.
var parties = written("@;3", time.DateTime)

// secondCounts names the second column as that of the counts.
var secondCounts = Options{Count: "2"}

var roundedOrders = "Order ID,Order date\n" + written("1.23457E+11,@", time.DateTime)

// series returns a row with the count for each of n minutes.
func series(firstMinute, n int, count string) (rows string) {
	for i := range n {
		rows += opening.Add(time.Duration(firstMinute+i)*time.Minute).Format(time.DateTime) + "," + count + "\n"
	}
	return rows
}

func TestOptionsDecideWhatAFileLeavesOpen(t *testing.T) {
	minutes := func(weights ...float64) trace.Curve {
		return trace.Curve{Seconds: float64(60 * len(weights)), Weights: weights}
	}
	for name, c := range map[string]struct {
		file     string
		o        Options
		want     trace.Curve
		inReport string
	}{
		"day first":    {aroundMidnight, Options{Dates: DayFirst, Count: "2"}, minutes(1, 2), "from 2027-02-01T23:59"},
		"month first":  {shortYears, Options{Dates: MonthFirst, Count: "2"}, minutes(1, 2), "2027-01-02T09:00"},
		"plain dates":  {"1/13/2027 9:00,1\n1/13/2027 9:01,2", secondCounts, minutes(1, 2), "the times name no zone"},
		"zone":         {clocksChange, Options{Zone: zurich(t), Count: "2"}, minutes(1, 2), "28T03:00:00+02:00"},
		"offsets":      {twoOffsets, secondCounts, minutes(1, 2), "from 2027-03-28T01:59:00+01:00, in periods of 1m0s"},
		"columns":      {twoColumns, Options{Column: "Seen", Count: "4"}, minutes(1, 2), `counts in column "us"`},
		"no count":     {twoColumns, Options{Column: "1", Count: NoCount}, minutes(1, 1), "one arrival for each row"},
		"even rows":    {series(0, 5, "Ann"), Options{Count: NoCount}, minutes(1, 1, 1, 1, 1), "for each row"},
		"each row":     {roundedOrders, Options{Count: NoCount}, rush, "one arrival for each row"},
		"tickets":      {"Datum;Anzahl\n" + parties, Options{Count: NoCount}, rush, "one arrival for each row"},
		"a log's rows": {accessLog, Options{Count: NoCount}, rush, "access log"},
		"k6's values":  {samples["k6's CSV"], Options{Count: "metric_value"}, rush, "6 arrivals"},
		"not k6's":     {otherMetrics, Options{Count: "Sum"}, minutes(1, 2), `counts in column "Sum"`},
		"from": {
			strayDate,
			Options{From: "2027-03-01 09:59", Duration: time.Hour, Count: "2"},
			minutes(0, 10, 20), "has 30 of",
		},
		"within periods": {
			strayDate,
			Options{From: "2027-03-01 10:00:30", Duration: time.Minute, Count: "2"},
			trace.Curve{Seconds: 60, Weights: []float64{5, 10}},
			"39 arrivals",
		},
		"from in the file's zone": {
			accessLog,
			Options{From: "2027-03-01 10:00:01"},
			trace.Curve{Seconds: 3, Weights: []float64{3, 0, 2}},
			"has 5 of",
		},
		"match": {
			accessLog + strings.ReplaceAll(accessLog, "/seats", "/logo.png"),
			Options{Match: regexp.MustCompile("GET /seats")},
			rush, "skipped 6 lines that --arrivals-match leaves out",
		},
	} {
		t.Run(name, func(t *testing.T) { expect(t, c.file, c.o, c.want, c.inReport) })
	}
}

func TestCountsAtUnevenTimesMakeNoSpikes(t *testing.T) {
	file := "1803891600,60\n1803891660,61\n1803891721,59\n1803891780,60\n1803891840,60\n"
	expect(t, file, secondCounts, trace.Curve{Seconds: 300, Weights: slices.Repeat([]float64{60}, 5)}, "300 arrivals")
}

func TestALongCurveHasWiderPeriods(t *testing.T) {
	want := trace.Curve{Seconds: 2 * maxPeriods, Weights: make([]float64, maxPeriods)}
	want.Weights[0], want.Weights[maxPeriods-1] = 2, 1
	expect(t, fmt.Sprintf("1803891600\n1803891601\n%d\n", 1803891599+2*maxPeriods), Options{}, want, "periods of 2s")
}

func TestAFileThatIsNoCurveIsRefusedWithWhatWouldDo(t *testing.T) {
	oneLine, _, _ := strings.Cut(accessLog, "\n")
	for _, c := range []struct {
		file string
		o    Options
		want string
	}{
		{"\ufeff\n", Options{}, "is empty: give an access log"},
		{`{"log": {"entries": [{"startedDateTime": "2027-03-01T10:00:00Z"}]}}`, Options{}, "HAR file"},
		{strings.Repeat("\x35\xa2\x9b\x00\x00\x00\x01\x07", 9), Options{}, "is binary"},
		{"PK\x03\x04", Options{}, "save the sheet as CSV"},
		{"PTRC\x01", Options{}, "a trace already"},
		{packed(accessLog)[:60], Options{}, "gzip file is damaged or cut off"},
		{`{"metrics": {"http_reqs": {"count": 6}}}`, Options{}, "k6 run --out json=FILE"},
		{`<?xml version="1.0"?><jmeterTestPlan/>`, Options{}, "does not have JMeter's <testResults>"},
		{"<testResults></testResults>", Options{}, "has no arrival"},
		{"minute,count\n1,5\n2,7\n", Options{}, "no column with a day and a time"},
		{"id,name\n1234567890,Ann\n1234567899,Bo\n", Options{}, "no column with a day and a time"},
		{oneLine, Options{}, "only one time, 2027-03-01T10:00:01+01:00"},
		{"1803891600,0\n1803891601,0\n", secondCounts, "too few arrive"},
		{strayDate, secondCounts, "from 1970-01-01T00:00:00 (line 1) to 2027-03-01T10:01:00 (line 3), too long"},
		{strayDate, Options{Duration: time.Hour, Count: "2"}, "--arrivals-from 2027-03-01T10:00:00 --duration 40m"},
		{strayDate, Options{From: "2028-01-01 10:00", Count: "2"}, "too few arrive from 2028-01-01T10:00:00 on"},
		{"time,requests\r\n", Options{}, "headings without rows"},
		{counts, Options{From: "2027-03-01 09:00", Duration: 40 * time.Minute}, "Correct --arrivals-from, or choose"},
		{counts, Options{From: "soon"}, `--arrivals-from: "soon" is not a day`},
		{counts, Options{From: "2027-03-01T10:00:00Z"}, "the file's times have none"},
		{twoOffsets, Options{From: "2027-03-28 01:59", Count: "2"}, "the file's times have several"},
		{aroundMidnight, secondCounts, `line 1: "01/02/2027 23:59" could mean two days: give --arrivals-dates`},
		{"27/03/01 10:00,1\n27/03/01 10:01,2\n", secondCounts, "could mean two days"},
		{counts + "2027-03-01T09:00:04Z,1\n", Options{}, "only one of lines 2 and 5 has an offset"},
		{"2027-10-31 02:10\n2027-10-31 02:11\n", Options{Zone: zurich(t)}, "comes twice in that night"},
		{"2027-03-01 10:00 CST,1\n2027-03-01 10:01 CST,1\n", secondCounts, "names its zone by letters"},
		{"Order Date,Event Date\n2027-03-01,2027-06-01 20:00\n", Options{}, `"Order Date" has days, and no column`},
		{twoColumns, Options{}, `the columns "seen", "left" have times`},
		{twoColumns, Options{Column: "seen"}, `the numbers in "eu", "us" may count arrivals`},
		{"Time,web\n2027-03-01 10:00,250 req/s\n", Options{}, `the numbers in "web" may count arrivals`},
		{`{"type":"Metric"}` + "\n" + `{"type":"?","metric":"http_reqs"}`, Options{}, "line 2: it is not one of k6's"},
		{parties, Options{}, "the numbers in no. 2 may count arrivals, or something else such as tickets: give"},
		{"Datum;Anzahl\n" + parties, Options{}, `the numbers in "Anzahl" may count arrivals`},
		{"time;count\n" + parties, Options{}, `the numbers in "count" may count arrivals`},
		{"Time;Visitors;Name\n" + written("@;3;Ann", time.DateTime), Options{}, `the numbers in "Visitors" may count`},
		{accessLog, Options{Count: "hits"}, "lacks the field with the count"},
		{samples["k6's JSON"], Options{Column: "time"}, "read as k6's JSON, which has no columns"},
		{samples["JMeter's XML"], Options{Column: "ts"}, "read as JMeter's XML, which has no columns"},
		{twoColumns, Options{Column: "5"}, `--arrivals-column: "5" does not name one column`},
		{counts + "2027-03-01 10:00:04,1.250\n", Options{}, `line 5: the count "1.250" could mean two numbers`},
		{counts + "2027-03-01 10:00:04,-1\n", Options{}, "line 5: the count"},
		{counts + "\"2027-03-01 10:00:04,1\n" + counts, Options{}, "line 5: a quotation mark is not closed"},
		{accessLog + strings.Repeat("PHP warning\n", 4), Options{}, "4 of 10 lines cannot be read"},
		{accessLog, Options{Match: regexp.MustCompile("POST")}, "no line matches"},
		{counts + "2027-03-01 10:00:04,1,250\n", Options{}, "line 5 has more cells than the table has columns"},
		{series(0, sampleRows, "7") + series(sampleRows, 1, "1,250"), secondCounts, "line 61 has more cells"},
		{"Time,web\n" + series(0, sampleRows, "") + series(sampleRows, 3, "250"), Options{}, "a table of counts"},
		{"Time,web\n" + series(0, 5, "1.2K"), Options{}, "looks like a table of counts"},
		{written("    250 [@]", logLayout), Options{}, "give --arrivals-count 1 if it does"},
		{roundedOrders, Options{}, `line 2: a spreadsheet has rounded the order number "1.23457E+11"`},
	} {
		if _, _, err := readOne(strings.NewReader(c.file), c.o); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.file, err, c.want)
		}
	}
}

// endless repeats a text for ever.
type endless string

func (e endless) Read(p []byte) (int, error) { return copy(p, e), nil }

func TestALineOrRowWithoutAnEndIsRefused(t *testing.T) {
	long := strings.Repeat("x", 60_000)
	for want, file := range map[string]io.Reader{
		"line 7 is longer than 4 MiB": io.MultiReader(strings.NewReader(accessLog), endless(long)),
		"line 5: a quotation mark":    io.MultiReader(strings.NewReader(counts+`"`), endless(long[:999]+"\n")),
	} {
		if _, _, err := readOne(file, Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestALongResponseInXMLIsPassedOver(t *testing.T) {
	body := "<responseData>" + strings.Repeat("x", 2*headBytes) + "</responseData>"
	file := strings.Replace(samples["JMeter's XML"], "<samplerData/>", body, 1)
	expect(t, file, Options{}, rush, "6 arrivals")
}
