package command

import (
	"fmt"
	"strings"

	"github.com/parterre/parterre/actors/seatmap"
)

// LimitError describes a command that no decoder would accept. Field is named as in the HTTP contract.
type LimitError struct{ Field, Reason string }

func (e *LimitError) Error() string { return "command: " + e.Field + ": " + e.Reason }

// in prefixes the error's field with the field that contains it.
func (e *LimitError) in(field string) *LimitError {
	return &LimitError{field + "." + e.Field, e.Reason}
}

func unknown(field string) *LimitError { return &LimitError{field, "is unknown"} }

func tooLong(field string, limit int) *LimitError {
	return &LimitError{field, fmt.Sprintf("is longer than %d bytes", limit)}
}

func tooMany(field string, limit int) *LimitError {
	return &LimitError{field, fmt.Sprintf("has more than %d entries", limit)}
}

func checkTexts(field string, texts []string, limit int) *LimitError {
	if len(texts) > limit {
		return tooMany(field, limit)
	}
	for i, text := range texts {
		if len(text) > seatmap.MaxLabelBytes {
			return tooLong(fmt.Sprintf("%s[%d]", field, i), seatmap.MaxLabelBytes)
		}
	}
	return nil
}

// Validate checks c against the limits of every Decoder, and returns the first violation as a *LimitError. A node calls
// it before proposing, because an entry that no replica can decode would halt the partition.
func (c *Command) Validate() error {
	// Returning fault's result directly would turn a nil *LimitError into an error that is not nil.
	if err := c.fault(); err != nil {
		return err
	}
	return nil
}

// fault returns the first violation of a limit, or nil. The check functions that it calls are generated.
func (c *Command) fault() *LimitError {
	if len(c.Event) > MaxEventKeyBytes {
		return tooLong("event", MaxEventKeyBytes)
	}

	switch {
	case (c.Kind == KindEvent || c.Kind == KindGroup) && !c.Request.Op.Valid():
		return unknown("op")
	case len(c.Parts) > 0 && (c.Kind != KindGroup || !c.partsReadable()):
		return unknown("events")
	case c.Kind == KindGroup:
		return checkCommand(c)
	case c.Kind == KindEvent:
		err := checkCommand(c)
		if err != nil && !addsAndRemoves(c.Request.Op) { // other operations name places without "add" or "remove"
			err.Field = strings.TrimPrefix(err.Field, "add.")
		}
		return err
	case c.Chart != nil && (c.Kind == KindPutChart || c.Kind == KindInstallChart || c.Kind == KindDeleteChart):
		return checkChart(c.Chart)
	case c.Kind == KindCreateEvent && c.Create != nil:
		return checkCreate(c.Create)
	case c.Kind == KindRoom && c.Room != nil:
		return checkRoomRequest(c.Room)
	case c.Kind == KindRead:
		return nil
	case c.Kind.Valid():
		return &LimitError{"command", "has no content"}
	}
	return unknown("kind")
}

// partsReadable reports whether each part is a valid command for one event, without parts of its own.
func (c *Command) partsReadable() bool {
	for i := range c.Parts {
		p := &c.Parts[i]
		if p.Kind != KindEvent || !p.Request.Op.Valid() || len(p.Event) > MaxEventKeyBytes || len(p.Parts) > 0 {
			return false
		}
	}
	return true
}

func addsAndRemoves(op seatmap.Op) bool {
	return op == seatmap.OpChange || op == seatmap.OpChangeOrder || op == seatmap.OpAllot || op == seatmap.OpCategorize
}

// Further limits of a decoder. The limits of results are generous, since an unreadable result is a lost answer; the
// size of the frame bounds them anyway. Older nodes have the same limits, so see Result.FitDecoder before raising one.
const (
	MaxCurrencyBytes     = 8
	MaxCategoryKeyBytes  = seatmap.MaxLabelBytes
	MaxTickets           = MaxSelection
	MaxBestAvailableKeys = seatmap.MaxBestAvailableKeys
	MaxResultPlaces      = 3 * MaxBlockSelection
	MaxResultLabels      = 3 * MaxBlockSelection
	MaxFieldBytes        = 1 << 10
	MaxReasonBytes       = 1 << 12
	// gzip adds less than one part in a thousand to data that does not shrink.
	MaxPackedDocumentBytes = MaxDocumentBytes + MaxDocumentBytes/1024
	MaxPackedPlanBytes     = seatmap.MaxPlanCodeBytes + seatmap.MaxPlanCodeBytes/1024
)

// maxSelection returns how many seats, tables or areas the operation may name.
func maxSelection(op seatmap.Op) int {
	if op == seatmap.OpBlock || op == seatmap.OpUnblock || op == seatmap.OpAllot || op == seatmap.OpCategorize {
		return MaxBlockSelection
	}
	return MaxSelection
}
