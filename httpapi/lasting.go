package httpapi

import (
	"errors"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
)

// This file is about limits that last, such as the largest number of API keys. Overload passes in a moment, but a quick
// retry does not help against these, so the client is told to wait longer, or gets the code limit_reached.

// fullTableSeconds is the Retry-After of a request that met a full table of the replicated state. Unlike a queue, such
// a table has room again only after minutes or hours.
const fullTableSeconds = 30

// problemOfLimit returns limit_reached if err says that the cluster has as many API keys or members as it may, and
// otherwise nil. Below the feature level LastingLimits it returns nil too, so that the error keeps its older code.
func (a *api) problemOfLimit(err error) *problem {
	reason := ""
	if keyErr, ok := errors.AsType[*access.Error](err); ok && keyErr.AtLimit() {
		reason = keyErr.Reason
	}
	if memberErr, ok := errors.AsType[*cluster.MemberError](err); ok && memberErr.Code == cluster.MemberLimit {
		reason = memberErr.Reason
	}

	if reason == "" || a.node.FeatureLevel().Level < feature.LastingLimits {
		return nil
	}
	return &problem{code: codeLimitReached, detail: sentence(reason)}
}
