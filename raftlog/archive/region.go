package archive

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"
)

// This file chooses the region of a bucket whose address has none. The region of the environment comes first. But it is
// often the machine's own, while the bucket is elsewhere on purpose, so a client that asks the bucket comes second.

// maxRegionTrial is how long the store may take to accept a region.
const maxRegionTrial = 5 * time.Second

// regionChoice has a client for the region of the environment.
type regionChoice struct {
	candidate *minio.Client
	chosen    atomic.Pointer[minio.Client]
}

// connect returns the client for the bucket's region. If the store accepts neither client, the caller's own request
// gets the error, and the next call tries again.
func (b *bucket) connect(ctx context.Context) *minio.Client {
	if b.region == nil {
		return b.client
	}
	if chosen := b.region.chosen.Load(); chosen != nil {
		return chosen
	}

	for _, client := range []*minio.Client{b.region.candidate, b.client} {
		if b.accepts(ctx, client) {
			b.region.chosen.Store(client)
			return client
		}
	}
	return b.client
}

// accepts reports whether a client can list the bucket.
func (b *bucket) accepts(ctx context.Context, client *minio.Client) bool {
	ctx, cancel := context.WithTimeout(ctx, maxRegionTrial)
	defer cancel()

	for object := range client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.dirKey(""), MaxKeys: 1}) {
		return object.Err == nil
	}
	return ctx.Err() == nil
}
