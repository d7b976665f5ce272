package replay

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/trace"
)

// Line is a crowd that waits in the first event's waiting room, and never goes in.
type Line struct {
	*player
	client  *http.Client // for the streams, each of which keeps a connection
	streams atomic.Int64 // that are open
}

// Count returns how many visitors have a place, and how many of them have an open stream. The others poll.
func (l *Line) Count() (visitors, streams int) { return int(l.inLine.Load()), int(l.streams.Load()) }

const (
	joinsAtOnce = 64
	// streamPause is how long the room's page polls before it asks for a stream again.
	streamPause = 30 * time.Second
)

// Stand lets visitors join the line through the shop, and spreads their streams over some servers. It calls watch when
// all have come. The visitors close their pages when watch returns.
func Stand(ctx context.Context, o *Options, visitors int, servers []string, watch func(*Line) error) (*Result, error) {
	return withPlayer(ctx, o, func(p *player) error {
		var leave context.CancelFunc
		p.ctx, leave = context.WithCancel(ctx)
		network := &http.Transport{ResponseHeaderTimeout: pagePatience}
		defer network.CloseIdleConnections()
		defer p.acting.Wait()
		defer leave()
		l, joining := &Line{player: p, client: &http.Client{Transport: network}}, make(chan struct{}, joinsAtOnce)
		for n := 0; n < visitors && ctx.Err() == nil; n++ {
			joining <- struct{}{}
			p.acting.Go(func() { l.stand(n, servers[n%len(servers)], func() { <-joining }) })
		}
		for range joinsAtOnce { // until the last visitors have come
			joining <- struct{}{}
		}
		return watch(l)
	})
}

// stand does what the room's page does: it joins, follows the visitor's place, and polls while it has no stream.
func (l *Line) stand(number int, server string, hasCome func()) {
	b := l.newShopper(uint64(number)).browserFor(&trace.Record{})
	b.get("", "/room/"+url.PathEscape(b.event.Name))
	if _, err := l.placeInLine(b.event.Name, b.visit); err != nil {
		l.countRoomError(err)
		hasCome()
		return
	}
	l.inLine.Add(1)
	b.http, b.token = l.client, b.visit.token
	stream := l.listen(b, server)
	for hasCome(); l.ctx.Err() == nil; stream = l.listen(b, server) {
		if stream != nil {
			_, _ = io.Copy(io.Discard, stream) // until the server or the visitor ends it
			_ = stream.Close()
			l.streams.Add(-1)
		}
		l.poll(b)
	}
	if stream != nil {
		_ = stream.Close()
	}
}

// listen opens the stream of a visitor's place. It returns nil if the visitor has to poll.
func (l *Line) listen(b *browser, server string) io.ReadCloser {
	answer, err := b.do(l.ctx, &asked{method: http.MethodGet, address: server + b.event.api() + "/room/visitors/me/events"})
	if err != nil {
		l.countRoomError(err)
		return nil
	}
	if answer.StatusCode == http.StatusOK {
		l.streams.Add(1)
		return answer.Body
	}
	if answer.StatusCode != http.StatusTooManyRequests { // the node has all the streams that it takes
		l.countError(answer.StatusCode)
	}
	_, _ = io.Copy(io.Discard, answer.Body) // so that the connection is used again
	_ = answer.Body.Close()
	return nil
}

// poll asks for a visitor's place as often as the room says, for streamPause.
func (l *Line) poll(b *browser) {
	for end := time.Now().Add(streamPause); time.Now().Before(end) && l.ctx.Err() == nil; {
		pause := streamPause
		if place, err := l.placeInLine(b.event.Name, b.visit); err != nil {
			l.countRoomError(err)
		} else {
			pause = time.Duration(max(1, place.PollAfterSeconds)) * time.Second
		}
		l.sleep(pause)
	}
}
