package client

import (
	"context"
	"net/http"
)

// MoveRequest moves an event, with all its orders, to another chart.
type MoveRequest struct {
	Chart string `json:"chart"`
	// Prices are the prices of the new chart's categories; nil = unchanged.
	Prices map[string]int64 `json:"prices,omitempty"`
	// Places maps places to their names in the new chart. All other places keep their names.
	Places map[string]string `json:"places,omitempty"`
	// Rest says what to do with seats that the new chart lacks: "refuse" (the default) or "best_available".
	Rest   string `json:"rest,omitempty"`
	DryRun bool   `json:"dry_run,omitempty"`
	// AcceptCategoryLoss lets seats lose the categories of PutCategory, where the new chart cannot keep them.
	// Without it, such a move is refused with CodeInvalid, and Problem.Seats lists the seats. It also renames
	// sold seats, with their categories, where Places could mean that only their buyers move.
	AcceptCategoryLoss bool `json:"accept_category_loss,omitempty"`
	// AcceptAllotmentLoss lets the move go on although blocked or allotted places may become open to everybody, as
	// when the new chart has them under names that Places lacks. Without it, such a move is refused with CodeInvalid
	// from feature level 8, and Problem.Seats lists the places.
	AcceptAllotmentLoss bool `json:"accept_allotment_loss,omitempty"`
}

// Moved is the result of a move or of its dry run.
type Moved struct {
	Event    string     `json:"event"`
	Moved    int        `json:"moved"` // number of orders moved
	Reseated []Reseated `json:"reseated"`
	Revision uint64     `json:"revision"`
	// Warnings may have "allotments_lost" (blocked or allotted places may be open to everybody under new names) and
	// "reduced_above_full_price".
	Warnings []string `json:"warnings,omitempty"`
	// Truncated says that Reseated has only its first 60,000 places. The change feed has all of them.
	Truncated bool `json:"truncated,omitempty"`
}

// Reseated is an order's place that was replaced, and has a new ticket.
type Reseated struct {
	Order string `json:"order"`
	From  string `json:"from"`
	To    string `json:"to"`
}

// MoveEvent moves an event to another chart.
func (c *Client) MoveEvent(ctx context.Context, event string, r MoveRequest, options ...Option) (*Moved, error) {
	return into[Moved](ctx, c, http.MethodPost, eventPath(event, "move"), r, options)
}
