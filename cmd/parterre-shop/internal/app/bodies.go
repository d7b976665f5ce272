package app

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
)

// The largest bodies that routes take: an event's pictures, and a customer's answers.
const (
	MaxStaffBytes    = 64 << 20
	MaxCustomerBytes = 10 << 20
)

// bodyBudgets bound the memory of the large bodies in a process. Customers cannot use up the staff's budget.
type bodyBudgets struct{ staff, customers *form.Budget }

func newBodyBudgets(shops int) *bodyBudgets {
	return &bodyBudgets{form.NewBudget(MaxStaffBytes, shops), form.NewBudget(MaxCustomerBytes, shops)}
}
