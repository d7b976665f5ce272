package shows

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/unicode/norm"
	_ "time/tzdata" // small containers and Windows have no zones of their own
)

// Times are the time zone of an event and its length. The cluster knows only the moment at which it begins.
type Times struct {
	Zone  *time.Location // nil = the shop's
	Lasts time.Duration  // by the local clock: see AddByClock; 0 = not known
}

// MaxDuration is how long an event may last.
const MaxDuration = 60 * 24 * time.Hour

// NoEnd is the length of a date whose end is not known, although its show has a length.
const NoEnd = -time.Minute

// ZoneName returns a name such as Europe/London, or nothing for the shop's zone.
func (t Times) ZoneName() string {
	if t.Zone == nil {
		return ""
	}
	return t.Zone.String()
}

// zones keeps each zone by its name, since loading one reads a file.
var zones sync.Map

// regions stand before the town in the name of a zone.
var regions = []string{
	"", "Europe/", "America/", "Asia/", "Africa/", "Australia/", "Pacific/", "Atlantic/", "Indian/", "Etc/",
}

// townZones has the zones of towns that go by other names in the shop's languages, or share a larger town's zone.
var townZones = map[string]string{
	"zuerich": "Zurich", "bern": "Zurich", "berne": "Zurich", "basel": "Zurich", "genf": "Zurich", "geneve": "Zurich",
	"geneva": "Zurich", "wien": "Vienna", "bruxelles": "Brussels", "brussel": "Brussels", "luxemburg": "Luxembourg",
	"londres": "London", "rom": "Rome", "prag": "Prague",
}

var accent = regexp.MustCompile(`\p{Mn}`)

// ParseZone reads a time zone by its name or by its town, as "Europe/London" or "zürich". An empty text is nil.
// Abbreviations such as EST are refused, since they know no summer time.
func ParseZone(text string) (*time.Location, error) {
	typed := strings.Join(strings.Fields(accent.ReplaceAllString(norm.NFD.String(text), "")), "_")
	if typed == "" {
		return nil, nil
	}
	typed = cmp.Or(townZones[strings.ToLower(typed)], typed)
	if zone, found := zones.Load(typed); found {
		return zone.(*time.Location), nil
	}
	capitalised := initial.ReplaceAllStringFunc(strings.ToLower(typed), strings.ToUpper)
	for _, town := range []string{capitalised, typed} {
		for _, region := range regions {
			name := region + town
			if zone, err := time.LoadLocation(name); err == nil && strings.Contains(name, "/") {
				known, _ := zones.LoadOrStore(name, zone)
				return known.(*time.Location), nil
			}
		}
	}
	return nil, fmt.Errorf("%q is no time zone such as Europe/London or New York", text)
}

// initial matches the first letter of each word in a zone's name.
var initial = regexp.MustCompile(`(^|[/_])[a-z]`)
