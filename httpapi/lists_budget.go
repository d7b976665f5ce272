package httpapi

import "github.com/parterre/parterre/cluster"

// This file bounds the memory of the pages of orders and holds, which count against Limits.AnswerBytes like other large
// answers (answers.go). A page's size is not known beforehand. So the page reserves bytes in steps while it is written,
// and ends early when a step does not fit.

// pageStepBytes is the growth after which a page reserves again. A smaller page reserves nothing.
const pageStepBytes = 256 << 10

// pageBudget is the budget of one page. All its sizes are in bytes.
type pageBudget struct {
	answerBudget
	countedSize   int  // the page's size when it last tried to reserve
	previousSize  int  // the page's size before its latest entry
	hasLargeEntry bool // some entry has at least pageStepBytes
}

func (a *api) newPageBudget() *pageBudget {
	return &pageBudget{answerBudget: answerBudget{nodeBytes: &a.answerBytes, nodeLimit: a.limits.AnswerBytes}}
}

// mayGrow reports whether the page may take another entry. It is called between entries, with the page's size.
func (budget *pageBudget) mayGrow(pageSize int) bool {
	budget.noteEntry(pageSize)
	if int64(pageSize) > budget.limit() {
		return false
	}

	growth := pageSize - budget.countedSize
	if growth < pageStepBytes {
		return true
	}
	budget.countedSize = pageSize
	return budget.tryReserve(int64(growth))
}

// noteEntry records that an entry has brought the page to this size.
func (budget *pageBudget) noteEntry(pageSize int) {
	if pageSize-budget.previousSize >= pageStepBytes {
		budget.hasLargeEntry = true
	}
	budget.previousSize = pageSize
}

// reserveWholePage reserves the size of a finished page, even beyond the node's limit. Small entries only make a page
// end early, but a large entry cannot be cut. So the request is refused if its page has one and does not fit.
func (a *api) reserveWholePage(r *request, budget *pageBudget, pageSize int) {
	if pageSize < pageStepBytes {
		return
	}

	budget.noteEntry(pageSize)
	nodeTotal := budget.setReserved(int64(pageSize))
	isOnlyAnswer := nodeTotal <= int64(pageSize)
	fits := isOnlyAnswer || nodeTotal <= budget.nodeLimit
	if budget.hasLargeEntry && !fits {
		r.refuse(a.failed(cluster.ErrOverloaded, timeoutNoLeader, "a list failed"))
	}
}

// setReserved makes the reservation exactly size bytes, whatever the limits are. It returns the node's new total.
func (budget *pageBudget) setReserved(size int64) (nodeTotal int64) {
	budget.mu.Lock()
	defer budget.mu.Unlock()
	nodeTotal = budget.nodeBytes.Add(size - budget.reserved)
	budget.reserved = size
	return nodeTotal
}
