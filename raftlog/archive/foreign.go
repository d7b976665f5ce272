package archive

import (
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// PassedOver is the warning about an object whose name does not follow the archive's naming scheme.
const PassedOver = "ignoring an unknown file in the archive; if it was renamed, restore its original name"

// listOwn lists a partition's directory "log" or "snapshot". It returns the names of the archive's own objects and the
// paths of all others. File managers, sync programs and people leave files in any folder that they can reach.
func listOwn(ctx context.Context, from Store, dir, after string) (own, foreign []string, err error) {
	names, err := from.List(ctx, dir, after)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		if isOwn(dir, name) {
			own = append(own, name)
		} else {
			foreign = append(foreign, dir+"/"+name)
		}
	}
	return own, foreign, nil
}

// isOwn reports whether a name in a directory is that of a segment or a snapshot.
func isOwn(dir, name string) bool {
	switch path.Base(dir) {
	case "log":
		_, err := parseSegment(name)
		return err == nil
	case "snapshot":
		_, err := parseSnapshot(name)
		return err == nil
	}
	return false
}

// Foreign returns the paths of foreign files among the partition's objects. They are never read or deleted.
func (p *Partition) Foreign() []string { return p.foreign }

// partName matches the name of a segment or a snapshot within a longer name.
var partName = regexp.MustCompile(`\d{20}-\d{20}-\d{13}-[0-9a-f]{64}|\d{20}-\d+-\d{13}`)

// CheckNames returns ErrDamaged, with what to rename, if a foreign file's name contains the name of a missing part.
// Check cannot see that the newest part is missing.
func (p *Partition) CheckNames() error {
	var errs []error
	for _, file := range p.foreign {
		name := path.Base(file)
		if strings.HasPrefix(name, "._") { // macOS keeps a file's attributes there, not its content
			continue
		}
		if part := partName.FindString(name); p.lacks(part) {
			errs = append(errs, fmt.Errorf("%w: a part is missing: rename %q to %q", ErrDamaged, file, part))
		}
	}
	return errors.Join(errs...)
}

// lacks reports whether a name is that of a part which is absent. Parts from before the archive's beginning do not
// count: their copies stay behind when the nodes delete the originals for their age.
func (p *Partition) lacks(name string) bool {
	isOld := func(index uint64) bool { return len(p.snapshots) > 0 && index <= p.snapshots[0].index }
	if s, err := parseSegment(name); err == nil {
		return !isOld(s.end.last) &&
			!slices.ContainsFunc(p.segments, func(own *segment) bool { return own.name() == name })
	}
	s, err := parseSnapshot(name)
	if err != nil || slices.ContainsFunc(p.snapshots, func(own snapshot) bool { return own.name() == name }) {
		return false
	}
	return !isOld(s.index) || len(p.segments) > 0 && p.segments[0].first <= s.index+1
}
