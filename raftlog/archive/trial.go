package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"
)

// This file lets a node find out whether it could ship, before it leads.

var errApart = errors.New("it does not see what the leader has archived: is the same share mounted on both hosts?")

// Try returns an error unless this node could continue the archive. It lists and opens the newest object, and then
// writes, reads and deletes an object of its own. archived is an index that another node has shipped to the same
// address, or 0. Calls must not overlap, but Run may be running.
func (s *Shipper) Try(ctx context.Context, node string, archived uint64) error {
	if s.trialAccess == nil {
		s.trialAccess = newAccess()
	}

	_, err := attempt(ctx, s.trialAccess, tryLimit, func(ctx context.Context) (struct{}, error) {
		if err := s.tryReading(ctx, archived); err != nil { // first, so that a wrong place gets no object
			return struct{}{}, err
		}
		return struct{}{}, s.tryWriting(ctx, node)
	})
	return err
}

// tryReading returns an error unless the archive reaches an index, and this node's keys open its end.
func (s *Shipper) tryReading(ctx context.Context, archived uint64) error {
	if archived == 0 {
		_, err := s.Store.List(ctx, s.dir("snapshot"), "")
		return failedAt("listing", err)
	}

	for _, dir := range []string{s.dir("log"), s.dir("snapshot")} { // after a gap there may be only a snapshot so far
		names, _, err := listOwn(ctx, s.Store, dir, fmt.Sprintf("%020d", archived))
		if err != nil {
			return failedAt("listing", err)
		}
		if len(names) == 0 {
			continue
		}

		object, err := getPlain(ctx, s.Store, dir+"/"+names[len(names)-1])
		if err != nil {
			return failedAt("reading", err)
		}
		return object.Close()
	}
	return errApart
}

func (s *Shipper) tryWriting(ctx context.Context, node string) error {
	name, err := s.trialName(ctx, node)
	if err != nil {
		return failedAt("reading", err)
	}
	if err := s.Store.Put(ctx, name, strings.NewReader(name)); err != nil {
		return failedAt("writing", err)
	}

	readErr := s.readTrial(ctx, name)
	deleteErr := s.Store.Delete(ctx, name)
	if readErr != nil {
		return failedAt("reading", readErr)
	}
	if s.Keep == 0 { // a shipper that keeps everything needs no right to delete
		return nil
	}
	return failedAt("deleting", deleteErr)
}

// trialName returns a name in the folder to which the shipper would have to add: the cluster's, or the top folder until
// that exists. No version reads or reports a file in those two. The date bounds both the versions that a bucket keeps
// of one name, and the objects that stay if deleting fails.
func (s *Shipper) trialName(ctx context.Context, node string) (string, error) {
	name := "trial-" + node + "-" + time.Now().UTC().Format(time.DateOnly)

	description, err := s.Store.Get(ctx, s.Cluster+"/"+clusterFile)
	if errors.Is(err, fs.ErrNotExist) {
		return name + "-" + s.Cluster, nil
	}
	if err != nil {
		return "", err
	}
	return s.Cluster + "/" + name, description.Close()
}

// readTrial returns an error unless an object has its own name as its text.
func (s *Shipper) readTrial(ctx context.Context, name string) error {
	object, err := s.Store.Get(ctx, name)
	if err != nil {
		return err
	}
	defer object.Close()

	text, err := io.ReadAll(io.LimitReader(object, int64(len(name))+1))
	if err != nil {
		return err
	}
	if string(text) != name {
		return errors.New("the object has changed")
	}
	return nil
}

// failedAt names the step of a trial in its error. It returns nil if err is nil.
func failedAt(step string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", step, err)
}
