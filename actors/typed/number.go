package typed

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Number is a number without a sign, as its digits.
type Number struct {
	Whole, Fraction string
	// Doubt is the ambiguous point or comma in a number such as 1,250, which may also separate thousands; 0 = none.
	Doubt byte
}

// pattern compiles a regular expression when it is first needed, so that programs that do not need it start fast.
func pattern(expression string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}

// grouped matches digits in groups of three, or of two and a last one of three as in India.
var grouped = pattern(`^[1-9]\d{0,2}(_\d{3})+$|^[1-9]\d?(_\d\d)+_\d{3}$`)

// separators writes _ for the signs that only separate thousands, and a point for the Arabic decimal sign.
var separators = strings.NewReplacer("'", "_", "’", "_", "‘", "_", "´", "_", " ", "_", "٬", "_", "٫", ".")

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// ReadNumber reads a number with a point or a comma before its fraction, and any usual sign between its thousands:
// 1'200.50, 1.200,50, 1 200,50 or 1,20,000. It reports whether the text is a number.
func ReadNumber(text string) (n Number, ok bool) {
	text = separators.Replace(folded(text))
	n.Whole = text
	if at := strings.LastIndexAny(text, ".,"); at >= 0 && strings.Count(text, text[at:at+1]) == 1 {
		n.Whole, n.Fraction = text[:at], text[at+1:]
		if !isDigits(n.Fraction) {
			return Number{}, false
		}
		if grouped().MatchString(n.Whole+"_"+n.Fraction) && isDigits(n.Whole) {
			n.Doubt = text[at]
		}
	}
	if at := strings.IndexAny(n.Whole, ".,_"); at >= 0 {
		n.Whole = strings.ReplaceAll(n.Whole, n.Whole[at:at+1], "_")
		if !grouped().MatchString(n.Whole) {
			return Number{}, false
		}
		n.Whole = strings.ReplaceAll(n.Whole, "_", "")
	}
	return n, isDigits(n.Whole)
}

// Scaled returns the number times ten to the power of decimals, and reports whether that is whole and fits.
func (n Number) Scaled(decimals int) (int64, bool) {
	fraction := strings.TrimRight(n.Fraction, "0")
	if len(fraction) > decimals {
		return 0, false
	}
	scaled, err := strconv.ParseInt(n.Whole+fraction+strings.Repeat("0", decimals-len(fraction)), 10, 64)
	return scaled, err == nil
}

// Thousands returns the other meaning of an ambiguous number.
func (n Number) Thousands() Number { return Number{Whole: n.Whole + n.Fraction} }

// ambiguous is the error for a text with two meanings. Its message has a way to write each.
type ambiguous struct{ format, one, other string }

func (e *ambiguous) Error() string { return fmt.Sprintf(e.format, e.one, e.other) }

// Text returns the message and its values apart, for programs that translate it.
func (e *ambiguous) Text() (format string, values []any) { return e.format, []any{e.one, e.other} }

var errWhole = errors.New("is not a whole number, such as 4000")

// Whole reads a whole number without a sign. Leading zeros are ignored: 010 is ten.
func Whole(text string) (int64, error) {
	n, ok := ReadNumber(text)
	if n.Doubt == '.' {
		return 0, &ambiguous{"could mean two numbers: write %s or %s", n.Thousands().Whole, n.Whole}
	}
	if n.Doubt == ',' {
		n = n.Thousands()
	}
	whole, fits := n.Scaled(0)
	if !ok || !fits {
		return 0, errWhole
	}
	return whole, nil
}

// YesOrNo reads the value of a switch.
func YesOrNo(text string) (bool, error) {
	switch folded(text) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return false, errors.New("is neither true nor false")
}

const day = 24 * time.Hour

var units = map[time.Duration]string{
	time.Millisecond: " ms msec millisecond milliseconds ", time.Second: " s sec secs second seconds ",
	time.Minute: " m min mins minute minutes ", time.Hour: " h hr hrs hour hours ", day: " d day days ",
	7 * day: " w week weeks ",
}

var (
	durationPart = pattern(`^([\d.,]+) *([a-z]+)[ ,]*`)
	errDuration  = errors.New("is not a duration with its unit, such as 500ms, 30s, 5m, 48h or 7d")
)

// Duration reads a duration as Go writes it, or with spaces, words and days: "1h 30min", "2 days", "1,5h". Only 0 needs
// no unit.
func Duration(text string) (time.Duration, error) {
	if d, err := time.ParseDuration(Trim(text)); err == nil {
		return d, nil
	}
	if strings.HasSuffix(Trim(text), "M") { // months in some programs, minutes in others
		return 0, errDuration
	}
	const most = 250 * 365 * day // below the maximum of a time.Duration
	sum := 0.0
	for rest := folded(text); ; {
		part := durationPart().FindStringSubmatch(rest)
		if part == nil {
			return 0, errDuration
		}
		n, ok := ReadNumber(part[1])
		value, _ := strconv.ParseFloat(n.Whole+"."+n.Fraction, 64) // digits, if it is a number
		unit := unitOf(part[2])
		sum += value * float64(unit)
		if !ok || n.Doubt != 0 || unit == 0 || sum > float64(most) {
			return 0, errDuration
		}
		rest = rest[len(part[0]):]
		if rest == "" {
			return time.Duration(sum + 0.5), nil
		}
	}
}

func unitOf(word string) time.Duration {
	for unit, words := range units {
		if strings.Contains(words, " "+word+" ") {
			return unit
		}
	}
	return 0
}
