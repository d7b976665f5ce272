// Package audience has the staff's pages for groups of buyers: codes, gift cards, letters, members, the renewal of
// season tickets, and the waiting list.
package audience
