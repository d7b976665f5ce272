package shows

import (
	"cmp"
	"encoding/json"
	"hash/crc32"
	"strconv"
	"time"
)

// Column names a part of a Show that is saved.
type Column string

// The columns.
const (
	DateOfColumn       Column = "date_of"
	KindColumn         Column = "kind"
	AllotmentLogColumn Column = "allotments"
	ZoneColumn         Column = "zone"
	LastsColumn        Column = "minutes"
	TextsColumn        Column = "texts"
	PlaceColumn        Column = "place"
	AgeColumn          Column = "age"
	QuestionsColumn    Column = "questions"
	KeepColumn         Column = "keep"
	ReasonColumn       Column = "reason"
	ReturnsColumn      Column = "returns_until"
	BoundColumn        Column = "bound"
	KnownPayersColumn  Column = "known_payers"
)

// traits say what happens to a column, beside being read and saved.
type traits int

const (
	inherited traits = 1 << iota // an event that lacks the value takes it from a wider scope
	shared                       // a show takes it over from its first date, and a copy of a show or a date gets it
	ofDate                       // only a copy of a date gets it
	onPage                       // the form for a show's page has it, so it is part of the checksum
)

// columns drive reading, inheriting, saving, copying and the checksum. The texts have rules of their own for the last
// three, since a note belongs to its date.
var columns = []column{
	plain(DateOfColumn, ofDate, func(sh *Show) *string { return &sh.DateOf }),
	plain(KindColumn, ofDate, func(sh *Show) *string { return (*string)(&sh.Kind) }),
	plain(AllotmentLogColumn, 0, func(sh *Show) *string { return &sh.AllotmentLog }),
	asJSON(ReasonColumn, 0, func(sh *Show) **Reason { return &sh.Reason }, orElse),
	asJSON(ReturnsColumn, 0, func(sh *Show) *int64 { return &sh.ReturnsUntil }, orElse),
	coded(ZoneColumn, inherited|ofDate, func(sh *Show) **time.Location { return &sh.Zone }, ParseZone,
		func(zone *time.Location) any { return Times{Zone: zone}.ZoneName() }, orElse),
	asJSON(TextsColumn, inherited, func(sh *Show) *Texts { return &sh.Texts }, Texts.or),
	asJSON(PlaceColumn, inherited|shared|onPage, func(sh *Show) *Place { return &sh.Place }, orElse),
	asJSON(AgeColumn, inherited|shared|onPage, func(sh *Show) *int { return &sh.Age }, orElse),
	minutes(LastsColumn, inherited|shared|onPage, func(sh *Show) *time.Duration { return &sh.Lasts }),
	plain(QuestionsColumn, inherited|shared, func(sh *Show) *string { return &sh.Questions }),
	minutes(KeepColumn, inherited|shared, func(sh *Show) *time.Duration { return &sh.Keep }),
	asJSON(BoundColumn, inherited|shared, func(sh *Show) *bool { return &sh.IsBound }, orElse),
	asJSON(KnownPayersColumn, inherited|shared, func(sh *Show) *bool { return &sh.NeedsKnownPayers }, orElse),
}

// column ties a column of the table shows to its field.
type column struct {
	name    Column
	traits  traits
	field   func(*Show) any
	read    func(sh *Show, stored string) error
	stored  func(*Show) any
	inherit func(sh, wider *Show)
}

// coded returns the column of a field. read and write convert its value, and or adds what a wider scope says.
func coded[T any](
	name Column, is traits, field func(*Show) *T, read func(string) (T, error), write func(T) any, or func(own, wider T) T,
) column {
	return column{
		name: name, traits: is,
		field:   func(sh *Show) any { return field(sh) },
		read:    func(sh *Show, stored string) (err error) { *field(sh), err = read(stored); return err },
		stored:  func(sh *Show) any { return write(*field(sh)) },
		inherit: func(sh, wider *Show) { *field(sh) = or(*field(sh), *field(wider)) },
	}
}

func orElse[T comparable](own, wider T) T { return cmp.Or(own, wider) }

func plain(name Column, is traits, field func(*Show) *string) column {
	read := func(stored string) (string, error) { return stored, nil }
	return coded(name, is, field, read, func(s string) any { return s }, orElse)
}

// asJSON returns the column of a value that is stored as JSON, as a whole number is, too.
func asJSON[T any](name Column, is traits, field func(*Show) *T, or func(own, wider T) T) column {
	return coded(name, is, field, decode[T], func(value T) any { return encode(value) }, or)
}

func minutes(name Column, is traits, field func(*Show) *time.Duration) column {
	read := func(stored string) (time.Duration, error) {
		n, err := decode[time.Duration](stored)
		if err != nil {
			return 0, err
		}
		return n * time.Minute, nil
	}
	return coded(name, is, field, read, func(d time.Duration) any { return int64(d / time.Minute) }, orElse)
}

func decode[T any](text string) (value T, err error) {
	if text != "" {
		err = json.Unmarshal([]byte(text), &value)
	}
	return value, err
}

// encode returns a value as JSON, or nothing for an empty one.
func encode(value any) string {
	text, _ := json.Marshal(value) // texts and numbers never fail
	if string(text) == "{}" || string(text) == "null" {
		return ""
	}
	return string(text)
}

// columnsWith returns the names of the columns that have one of some traits.
func columnsWith(some traits) (names []Column) {
	for _, c := range columns {
		if c.traits&some != 0 {
			names = append(names, c.name)
		}
	}
	return names
}

// Checksum returns a checksum of all that the form for a show's page has.
func (sh Show) Checksum() string {
	notes, rest := sh.Texts.Split()
	values := []any{notes, rest}
	for _, c := range columns {
		if c.traits&onPage != 0 {
			values = append(values, c.field(&sh))
		}
	}
	return strconv.FormatUint(uint64(crc32.ChecksumIEEE([]byte(encode(values)))), 10)
}
