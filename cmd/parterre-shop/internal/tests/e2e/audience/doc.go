// Package audience tests waiting lists, waiting rooms, ballots, newsletters and members.
package audience
