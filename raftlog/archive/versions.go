package archive

import (
	"context"
	"fmt"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/lifecycle"
)

// This file finds out whether deleting an object frees it. A bucket with versioning only hides the object, with the
// data of customers who have been erased since. Parterre deletes no version, since versions are the operator's guard
// against a thief of the credentials.

const expiryAdvice = "give the bucket a lifecycle rule that expires noncurrent versions, for all objects at this address"

// CheckVersions returns a sentence that says what becomes of deleted objects in a bucket, or "" for another store. It
// returns an error instead if the bucket may keep them for ever.
func CheckVersions(ctx context.Context, s Store) (string, error) {
	b, isBucket := s.(*bucket)
	if !isBucket {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, tryLimit)
	defer cancel()
	client := b.connect(ctx)

	versioning, err := client.GetBucketVersioning(ctx, b.name)
	if err != nil {
		return "", fmt.Errorf("the bucket does not say whether it keeps versions of deleted backups, with the data of "+
			"erased customers (%w). Allow s3:GetBucketVersioning, or check it yourself: with versioning, %s",
			err, expiryAdvice)
	}
	if versioning.Status == "" { // a bucket whose versioning is suspended still has its versions
		return "The bucket has no versioning, so old backups are gone once they are deleted.", nil
	}

	rules, err := client.GetBucketLifecycle(ctx, b.name)
	if err != nil && minio.ToErrorResponse(err).Code != "NoSuchLifecycleConfiguration" {
		return "", fmt.Errorf("the bucket keeps versions of deleted backups, with the data of erased customers, and does "+
			"not say for how long (%w). Allow s3:GetLifecycleConfiguration, or check it yourself: %s", err, expiryAdvice)
	}
	days := expiryDays(rules, b.dirKey(""))
	if days == 0 {
		return "", fmt.Errorf("the bucket has versioning, and no rule was found that expires all old versions. Deleted "+
			"backups then stay for ever, with the data of erased customers: %s", expiryAdvice)
	}
	return fmt.Sprintf("The bucket has versioning, and a rule that expires deleted backups after %d days. If it has "+
		"Object Lock, which was not checked, they stay until their retention ends, too.", days), nil
}

// expiryDays returns after how many days all noncurrent versions below a prefix expire, or 0. rules may be nil.
func expiryDays(rules *lifecycle.Configuration, prefix string) (soonest int) {
	if rules == nil {
		return 0
	}

	for _, rule := range rules.Rules {
		expiry := rule.NoncurrentVersionExpiration
		days := int(expiry.NoncurrentDays)
		// Each backup has a name of its own, so a rule that spares a name's newest versions spares them all.
		expires := rule.Status == "Enabled" && days > 0 && expiry.NewerNoncurrentVersions == 0
		if expires && covers(rule, prefix) && (soonest == 0 || days < soonest) {
			soonest = days
		}
	}
	return soonest
}

// covers reports whether a rule applies to all objects below a prefix.
func covers(rule lifecycle.Rule, prefix string) bool {
	filter, and := rule.RuleFilter, rule.RuleFilter.And
	hasTags := !filter.Tag.IsEmpty() || len(and.Tags) > 0
	hasSizes := max(filter.ObjectSizeLessThan, filter.ObjectSizeGreaterThan,
		and.ObjectSizeLessThan, and.ObjectSizeGreaterThan) > 0
	return !hasTags && !hasSizes && strings.HasPrefix(prefix, rule.Prefix+filter.Prefix+and.Prefix) // at most one is set
}
