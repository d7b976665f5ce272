package seatmap

// This file specifies best available: the request that asks for a number of seats and lets the event choose them.
// choose.go implements it. The answer is the optimum over all free seats by the rules below. The rules use only
// integers and total orders, so there is one answer and every replica finds it. The tests have a reference model that
// was written from this text alone and tries everything.
//
// # Words
//
// A party is the people that one request seats. Each seat has a rank in the plan; lower is better. The request's option
// "together" is prefer, require or any. The event's orphan rule, which is about seats that are left alone, is allow,
// avoid or refuse. A try is one step of the search: the first try that finds seats decides.
//
// A row is a row of the chart, or a table that is sold by seat; such tables are rows without a section. Two seats are
// neighbours if they follow each other in a row and no aisle is between them. A free run is a longest chain of free
// neighbours, of whatever category and kind. A single is a free seat without a free neighbour, except for seats that
// are sold alone by their nature: accessible and companion seats, and a seat with a restricted view between seats with
// a full view. A party of n is given n seats that are free and pass the filter: category, section and price of one
// place (in force now) as asked. Whole tables, and areas, are given by name only.
//
// A block of k is k neighbours, all of one category. It leaves a single if, on its left or on its right, exactly one
// seat of its free run is left over, and that seat would be a single. Blocks are ordered by the sum of their ranks,
// then by their first slot.
//
// The event's orphan rule decides which blocks may be taken. With allow and avoid: all. With refuse: blocks that leave
// no single, and blocks whose free run has k+1 seats, where every choice of k leaves a single.
//
// # Tries
//
// Ordinary seats are those that are neither accessible nor companion seats. The tries are made with ordinary seats only;
// if they fail, they are made again with all seats.
//
//  1. The best block of n that leaves no single. With allow, this try is left out.
//  2. The best block of n. A party that must sit together (require) is refused here if there is none.
//  3. The best split (parties of 2 to MaxSplitParty): two to MaxSplitGroups blocks of one category that together have n
//     seats, one in each of as many rows that follow each other in the same section. (Rows follow each other in a section
//     as they stand in the plan, rows before tables; rows without a section are a section.) Splits are ordered by: fewest
//     groups; fewest groups of one; least sum of ranks; first row, in the order of the plan; category, in that order;
//     the sizes of the groups, from the first on, smaller first; their first slots, likewise.
//  4. Scattered: the n seats of one section with the least distance from the first slot to the last; then the least
//     sum of ranks; then the lowest first slot. If no section has n seats, the same over the whole chart. The orphan
//     rule does not bind a scattered party.
//
// A party that takes the best ranks wherever they are (any) has only one try: the n best seats by rank, then slot. The
// try uses ordinary seats if there are n, else all seats. The orphan rule does not bind such a party.
//
// # Accessible seats
//
// A party that needs k accessible seats is seated with all seats; companion seats count as any other. Only blocks of n
// with at least k accessible seats count in tries 1 and 2, and they are ordered by: fewest accessible seats; least sum
// of ranks; first slot. In try 3 (parties of 2 to 8) the groups together have at least k accessible seats, and a group
// of one is not an accessible seat, so that each accessible seat has a member of the party beside it; splits are
// ordered as above, with fewest accessible seats right after fewest groups. There is no try 4: strangers would sit
// between. The option any acts like prefer here. With refuse, all blocks may be taken: such a party has nowhere else to
// go.
//
// # Chosen seats
//
// With refuse, a choice of seats is refused if in some free run it leaves more singles than another choice of as many
// seats of that run would. The other choice has the same seats that are sold alone by their nature (a wheelchair user
// has no alternative), and otherwise any seats of the categories that were chosen there. At a table all guests sit
// together: nothing is refused there.
//
// The seats of a hold after a change also count as a choice, in the runs where seats were added or given back. The
// seats that the hold had before count as free. If the change adds nothing, the other choices are among the seats that
// the hold had, so a party can always give back any number of seats. Releasing a hold and cancelling tickets are never
// refused.
//
// # Earlier feature levels
//
// Below feature.OrphanRules no seat is sold alone by its nature, and with refuse the blocks of parties that need
// accessible seats are bound like all others. Only the seats that a change adds are checked; the seats that it gives
// back count as free. A choice is refused if it leaves a single in a free run, unless exactly one seat of the run is
// left over. The seats of a table count as a row.
//
// # Cost
//
// For parties of up to maxTreeParty, tries 1 to 3, best ranks and refusals take time logarithmic in the number of rows,
// plus a look at each row that changed since the last party of that size asked. Try 4 takes time linear in the rows
// that have a free seat. Parties that need accessible seats take time linear in the rows that have free accessible
// seats, and the rows around them. Larger parties take time linear in all rows: at 100,000 seats, up to 0.15 ms for a
// block and 4 ms for a split. An event that allows only eight places in a hold has no such parties.

const (
	// MaxSplitGroups bounds the rows over which a party is split.
	MaxSplitGroups = 4
	// MaxSplitParty bounds the parties that are split over neighbouring rows. Larger ones are scattered.
	MaxSplitParty = 32
	// MaxBestAvailableKeys bounds the categories, and the sections, that one request names.
	MaxBestAvailableKeys = 100
	// maxTreeParty is the largest party for which search trees over the rows are kept. Larger parties are searched row
	// by row.
	maxTreeParty = 8
)
