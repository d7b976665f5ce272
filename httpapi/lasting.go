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

// remedies complete the state machine's reasons for a full table.
var remedies = map[string]string{
	"a limit of the event's state is reached":                " It remembers too many requests: room comes within an hour.",
	"the event remembers as many refused payments as it may": " Room comes within a day.",
	"the partition has as many holds of groups as it may":    " Room comes as holds end, within a day.",

	"the partition holds as many events as it may": " Delete past events.",
	"the partition holds as many charts as it may": " Delete past events, and then the charts that no event uses.",

	"the partition remembers as many names of deleted events as it may": " Finish the upgrade to feature level 7.",
	"the partition remembers as many payments of groups as it may":      " Room comes within a day.",
}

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
