package i18n

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
)

// Label is English that the shop itself says to staff. It is also the key of its translations. Only a Label, a [Text]
// and an error are translated: a string may be a user's, and stays as it is.
type Label string

// Text is a label with the values that stand in place of its %s. It is also an error, whose message is its English.
type Text struct {
	Key    Label
	Values []any
}

// NewText returns a text with its values.
func NewText(key Label, values ...any) *Text { return &Text{key, values} }

func (t *Text) Error() string { return Translate(t, func(english string) string { return english }) }

// Refusal is an error that the user can do something about. Pages show it as it is.
type Refusal struct {
	*Text
	Status int    // of the page that shows it
	Field  string // of the user's input; "" = it is about no single field
}

// At returns the text as the refusal of a field.
func (t *Text) At(field string) error { return &Refusal{t, http.StatusUnprocessableEntity, field} }

// Forbidden returns the text as the refusal of a user's key.
func (t *Text) Forbidden() error { return &Refusal{Text: t, Status: http.StatusForbidden} }

// errorWithValues is a text that a package outside the shop has made.
type errorWithValues interface {
	error
	Text() (format string, values []any)
}

// Translate returns a value in words. lookUp translates the labels in it. An error that wraps no text has its whole
// message as its label.
func Translate(value any, lookUp func(english string) string) string {
	switch value := value.(type) {
	case Label:
		return lookUp(string(value))
	case *Text:
		values := make([]string, len(value.Values))
		for i := range values {
			values[i] = Translate(value.Values[i], lookUp)
		}
		return Fill(lookUp(string(value.Key)), values)
	case error:
		if text, is := errors.AsType[*Text](value); is {
			return Translate(text, lookUp)
		}
		if other, is := errors.AsType[errorWithValues](value); is {
			format, values := other.Text()
			return Translate(NewText(Label(format), values...), lookUp)
		}
		return lookUp(value.Error())
	}
	return fmt.Sprint(value)
}

var placeholder = regexp.MustCompile(`%(?:\[\d\])?[sd]`)

// Fill puts the next value in place of each %s or %d, and the second value in place of %[2]s. Such marks within a value
// stay as they are.
func Fill(text string, values []string) string {
	next := 0
	return placeholder.ReplaceAllStringFunc(text, func(mark string) string {
		if n, err := strconv.Atoi(strings.Trim(mark, "%[]sd")); err == nil {
			next = n - 1
		}
		next++
		if next < 1 || next > len(values) {
			return mark
		}
		return values[next-1]
	})
}

// MarshalJSON writes a list of the key and the values. A value that is translated is such a list, too, and any other
// value is a string.
func (t *Text) MarshalJSON() ([]byte, error) {
	list := []any{t.Key}
	for _, value := range t.Values {
		switch value := value.(type) {
		case *Text:
			list = append(list, value)
		case Label:
			list = append(list, NewText(value))
		default:
			list = append(list, fmt.Sprint(value))
		}
	}
	return json.Marshal(list)
}

// UnmarshalJSON reads what MarshalJSON writes.
func (t *Text) UnmarshalJSON(data []byte) error {
	var list []any
	err := json.Unmarshal(data, &list)
	*t = *textOf(list)
	return err
}

func textOf(list []any) *Text {
	if len(list) == 0 {
		return &Text{}
	}
	for i, value := range list {
		if inner, is := value.([]any); is {
			list[i] = textOf(inner)
		}
	}
	return NewText(Label(fmt.Sprint(list[0])), list[1:]...)
}
