package ballot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

const (
	sealTime = time.Hour   // for which a record is final before its round appears
	patience = time.Minute // for a late draw, before staff get a task
)

// Source is where chance and time come from. Only the demo and tests set more than the URL.
type Source struct {
	URL   string           // of drand's HTTP API; "" = staff paste the signature
	Chain beacon.Chain     // zero = quicknet
	Now   func() time.Time // nil = the real clock
}

func (s *Source) chain() beacon.Chain { return cmp.Or(s.Chain, beacon.Quicknet()) }

func (s *Source) now() time.Time {
	if s.Now == nil {
		return time.Now()
	}
	return s.Now()
}

// fetch returns the verified signature of a round.
func (s *Source) fetch(ctx context.Context, round uint64) (string, error) {
	var answer struct{ Signature string }
	address := fmt.Sprintf("%s/%s/public/%d", strings.TrimRight(s.URL, "/"), beacon.QuicknetHash, round)
	if err := (&jsonapi.Request{Method: "GET", URL: address, Answer: &answer}).Do(ctx); err != nil {
		return "", fmt.Errorf("asking the beacon for round %d: %w", round, err)
	}
	return answer.Signature, s.chain().Verify(round, answer.Signature)
}

// Probe returns an error unless the beacon has a recent round, and none that this machine's clock takes for future.
func (s *Source) Probe(ctx context.Context) (found string, err error) {
	if _, err := s.fetch(ctx, s.chain().RoundAt(s.now().Add(patience))); err == nil {
		return "", errors.New("set this machine's clock: it is more than a minute behind the beacon")
	}
	if _, err := s.fetch(ctx, s.chain().RoundAt(s.now().Add(-patience))); err != nil {
		return "", fmt.Errorf("check --beacon, and this machine's clock: %w", err)
	}
	return "a recent round has a valid signature", nil
}

// Paste draws a ballot with a signature that staff have fetched themselves.
func (s *Ballots) Paste(ctx context.Context, b *Ballot, signature string) error {
	marked, _, err := s.readMarks(ctx, b.allDates())
	if err != nil {
		return err
	}
	if !b.IsClosed() || s.now().Before(b.Draws) || marked.round > b.Round {
		return i18n.NewText("The time of the draw has not come yet.").At("signature")
	}
	signature = strings.Trim(signature, "\" \t\r\n")
	if s.chain().Verify(b.Round, signature) != nil {
		return i18n.NewText("This is not the signature of round %s. Copy all its 96 characters.", b.Round).At("signature")
	}
	return s.draw(b, signature)
}

// draw stores the verified signature of a closed ballot's round, unless the ballot has one.
func (s *Ballots) draw(b *Ballot, signature string) error {
	return s.touch(b.Dates, store.Statement(`update ballots set signature = $2
		where ballot = $1 and signature = '' and beacon_round = $3`, b.Name, strings.ToLower(signature), b.Round))
}

// Overdue returns a date of each ballot that should have been drawn.
func (s *Ballots) Overdue(ctx context.Context) (events []string, err error) {
	return s.Post.Store.Texts(ctx, `select min(d.event) from ballot_dates d join ballots b on b.ballot = d.ballot
		where b.signature = '' and b.draws < $1 and d.cancelled = 0 group by d.ballot`, s.now().Add(-patience).UnixMilli())
}

// Record returns the public record of a ballot. Its count is 0 until the closing.
func (s *Ballots) Record(ctx context.Context, b *Ballot) (*beacon.Record, error) {
	r := &beacon.Record{Ballot: b.Name, Round: b.Round, EarlierRounds: b.EarlierRounds, Signature: b.Signature}
	if b.IsClosed() {
		r.Count = b.Count
	}

	rows := s.Post.Store.Rows(ctx, `select number from set_aside where ballot = $1 order by number`, b.Name)
	numbers, err := store.All(rows, func(n *uint64) []any { return []any{n} })
	if err != nil {
		return nil, err
	}
	r.SetAside = append([]uint64{}, numbers...)
	return r, nil
}

// Ranks returns the ranks of a ballot that is drawn.
func (s *Ballots) Ranks(b *Ballot) (*beacon.Ranks, error) {
	return s.ranks.Read(context.Background(), b.Name+" "+b.Signature, catalog.ForEver,
		func(context.Context) (*beacon.Ranks, error) {
			return s.chain().Draw(&beacon.Record{Ballot: b.Name, Count: b.Count, Round: b.Round, Signature: b.Signature})
		})
}
