package httpapi

import (
	"errors"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
)

// fullTableSeconds is the Retry-After of a request that met a full table of the replicated state. Unlike a queue, such
// a table has room again only after minutes or hours.
const fullTableSeconds = 30

// problemOfLimit returns the problem for an error that reports a limit of the keys or members, or nil.
func (a *api) problemOfLimit(err error) *problem {
	reason := ""
	if key, is := errors.AsType[*access.Error](err); is && key.AtLimit() {
		reason = key.Reason
	}
	if member, is := errors.AsType[*cluster.MemberError](err); is && member.Code == cluster.MemberLimit {
		reason = member.Reason
	}

	if reason == "" || a.node.FeatureLevel().Level < feature.LastingLimits {
		return nil
	}
	return &problem{code: codeLimitReached, detail: sentence(reason)}
}
