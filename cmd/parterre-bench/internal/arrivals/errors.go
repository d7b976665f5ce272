package arrivals

import "errors"

const whatWouldDo = "give an access log of Apache, nginx or HAProxy, a CSV file of orders or with the columns time " +
	"and requests, JMeter's JTL, or the file of k6 run --out json=FILE"

const nameTheCount = "give --arrivals-count with the heading or number of the column that counts arrivals, or " +
	"--arrivals-count " + NoCount + " if each row is one arrival"

// Errors about a whole file.
var (
	errEmpty  = errors.New("the file is empty: " + whatWouldDo)
	errTrace  = errors.New("the file is a trace already: give it to parterre-bench replay")
	errZIP    = errors.New("the file is a workbook or a ZIP archive: save the sheet as CSV, or unpack the archive")
	errBinary = errors.New("the file is binary, or packed with another program than gzip: convert or unpack it, or " +
		whatWouldDo)
	errHAR     = errors.New("a HAR file holds the visit of one browser, and not the arrivals of many: " + whatWouldDo)
	errJSON    = errors.New("the file is JSON, but does not have one of k6's points on each line: " + whatWouldDo)
	errXML     = errors.New("the file is XML or HTML, but does not have JMeter's <testResults>: " + whatWouldDo)
	errOneLine = errors.New("the file has only one line, such as headings without rows: " + whatWouldDo)
	errNoTimes = errors.New("the file has no column with a day and a time (a spreadsheet's 46447.4 or 1.8E+12 " +
		"is none): " + whatWouldDo)
	errHiddenCounts = errors.New("the file looks like a table of counts, since its rows come at even distances: " +
		nameTheCount)
)

// Errors about a time. They continue a sentence that begins with its text.
var (
	errTwoDays = errors.New("could mean two days: give --arrivals-dates day-first or month-first")
	errDayOnly = errors.New("has no time of day")
)
