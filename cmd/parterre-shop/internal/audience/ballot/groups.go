package ballot

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

const (
	minGroup  = 10 // entries
	maxGroups = 50 // of each kind, beside those with entries that are set aside
)

// largeProviders have so many users that a shared domain means nothing.
var largeProviders = strings.Fields(`aol.com bluewin.ch free.fr gmail.com gmx.at gmx.ch gmx.de gmx.net hotmail.co.uk
	hotmail.com hotmail.de hotmail.fr icloud.com laposte.net live.com me.com orange.fr outlook.com outlook.de outlook.fr
	proton.me protonmail.com sfr.fr t-online.de web.de yahoo.co.uk yahoo.com yahoo.de yahoo.fr`)

// rareDomain returns the registered domain of a mailbox, since subdomains cost nothing, or "" for a large provider's.
func rareDomain(mailbox string) string {
	_, domain, _ := strings.Cut(mailbox, "@")
	if slices.Contains(largeProviders, domain) {
		return ""
	}
	registered, _ := publicsuffix.EffectiveTLDPlusOne(domain) // it fails for a public suffix
	return cmp.Or(registered, domain)
}

// plainName returns a name without capitals, accents and the order of its words.
func plainName(name string) string {
	var parts []string
	for _, spellings := range nameindex.Spellings(name) {
		parts = append(parts, spellings[0])
	}
	slices.Sort(parts)
	return cmp.Or(strings.Join(parts, " "), strings.ToLower(name))
}

// Group is a set of confirmed entries that look alike.
type Group struct {
	ID                      string
	Kind                    string // domain, origin or name
	Label                   string // the domain or the name
	Size, Counting, Aside   int64  // Aside were set aside with this group
	Domains, Origins, Names int64  // different ones; all large providers count as one domain
	LeastPlaces, MostPlaces int64
	First, Last             int64     // when they came, in Unix milliseconds
	Arrivals                [14]int64 // in equal parts of the time from opening to closing
	sample                  string    // one of the entries
}

// likeness is what the entries of a group of the kind $2 have in common. It has no index: a review is rare, and each
// index would slow down entering.
const likeness = `case cast($2 as text) when 'domain' then domain when 'origin' then origin when 'name' then name_hash end`

// Groups returns the groups of each kind that count most, and all that can be restored. The largest come first.
func (s *Ballots) Groups(ctx context.Context, b *Ballot) (all []Group, err error) {
	for _, kind := range []string{"domain", "origin", "name"} {
		untouched := 0
		for scan := range s.Post.Store.Rows(ctx, `select $2 || '.' || alike, min(entry), count(*),
			count(case state when 'in' then 1 end), count(case when state = 'aside' and aside_for = $2 then 1 end),
			count(distinct domain), count(distinct origin), count(distinct name_hash), min(quantity), max(quantity),
			min(created), max(created) from (select *, `+likeness+` as alike from entries where ballot = $1 and number > 0) e
			where alike != '' and alike in (select `+likeness+` from entries where ballot = $1 and number > 0
				group by 1 having count(*) >= $3)
			group by alike order by 4 desc, 3 desc, 1`, b.Name, kind, minGroup) {
			g := Group{Kind: kind}
			if err := scan(&g.ID, &g.sample, &g.Size, &g.Counting, &g.Aside, &g.Domains, &g.Origins, &g.Names,
				&g.LeastPlaces, &g.MostPlaces, &g.First, &g.Last); err != nil {
				return nil, err
			}
			if g.Aside > 0 {
				all = append(all, g)
			} else {
				untouched++
				if untouched <= maxGroups {
					all = append(all, g)
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Group) int { return cmp.Compare(b.Size, a.Size) })
	return all, s.describe(ctx, b, all)
}

// describe adds labels and arrivals to groups.
func (s *Ballots) describe(ctx context.Context, b *Ballot, groups []Group) error {
	byID := map[string]*Group{}
	for i := range groups {
		g := &groups[i]
		e, err := s.ByID(ctx, g.sample)
		if err != nil {
			return err
		}
		byID[g.ID] = g
		if e != nil {
			domain := cmp.Or(rareDomain(mailaddr.Mailbox(e.Address)), rareDomain(mailaddr.NarrowMailbox(e.Address)))
			g.Label = map[string]string{"domain": domain, "name": e.Name}[g.Kind]
		}
	}
	for scan := range s.Post.Store.Rows(ctx, `select domain, origin, name_hash, created from entries
		where ballot = $1 and number > 0`, b.Name) {
		var domain, origin, name string
		var created int64
		if err := scan(&domain, &origin, &name, &created); err != nil {
			return err
		}
		for _, g := range []*Group{byID["domain."+domain], byID["origin."+origin], byID["name."+name]} {
			if g != nil {
				parts := int64(len(g.Arrivals))
				part := (created - b.Opens.UnixMilli()) * parts / max(1, b.Closes.Sub(b.Opens).Milliseconds())
				g.Arrivals[min(max(part, 0), parts-1)]++
			}
		}
	}
	return nil
}

// Figures are the sums of a ballot.
type Figures struct {
	Entries map[State]int64
	Places  map[string]int64 // by category, wanted by the entries that count
}

// Figures counts the entries of a ballot.
func (s *Ballots) Figures(ctx context.Context, b *Ballot) (*Figures, error) {
	f := &Figures{map[State]int64{}, map[string]int64{}}
	for scan := range s.Post.Store.Rows(ctx, `select state, category, count(*), cast(sum(quantity) as bigint)
		from entries where ballot = $1 group by state, category`, b.Name) {
		var state State
		var category string
		var entries, places int64
		if err := scan(&state, &category, &entries, &places); err != nil {
			return nil, err
		}
		f.Entries[state] += entries
		if state == In || state == Offered || state == Bought {
			f.Places[category] += places
		}
	}
	return f, nil
}
