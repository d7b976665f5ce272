package archive

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

// The answers follow GetBucketVersioning and GetBucketLifecycleConfiguration in the Amazon S3 API Reference.
func TestABucketThatKeepsDeletedBackupsIsReported(t *testing.T) {
	const (
		enabled = "<Status>Enabled</Status>"
		expiry  = "<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>"
		denied  = "denied"
		kept    = "stay for ever"
	)
	filter := func(text string) string { return enabled + expiry + "<Filter>" + text + "</Filter>" }
	for _, test := range []struct {
		versioning, rule, want string
		isFine                 bool
	}{
		{"", "", "no versioning", true},
		{enabled, filter(""), "after 7 days. If it has Object Lock", true},
		{enabled, filter("<Prefix>tickets/</Prefix>"), "after 7 days", true},
		{enabled, "", kept, false},
		{"<Status>Suspended</Status>", "", kept, false},
		{enabled, "<Status>Disabled</Status>" + expiry, kept, false},
		{enabled, enabled + "<Expiration><Days>7</Days></Expiration>", kept, false},
		{enabled, enabled + expiry + "<Prefix>logs/</Prefix>", kept, false},
		{enabled, filter("<Prefix>tickets/server/</Prefix>"), kept, false},
		{enabled, filter("<Tag><Key>a</Key><Value>b</Value></Tag>"), kept, false},
		{enabled, filter("<And><Prefix>t</Prefix><ObjectSizeLessThan>9</ObjectSizeLessThan></And>"), kept, false},
		{enabled, strings.Replace(filter(""), "</NoncurrentDays>",
			"</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions>", 1), kept, false},
		{denied, "", "s3:GetBucketVersioning", false},
		{enabled, denied, "s3:GetLifecycleConfiguration", false},
	} {
		serveAnyHost(t, func(w http.ResponseWriter, r *http.Request) {
			switch asksVersioning := r.URL.Query().Has("versioning"); {
			case asksVersioning && test.versioning != denied:
				fmt.Fprintf(w, "<VersioningConfiguration>%s</VersioningConfiguration>", test.versioning)
			case asksVersioning, test.rule == denied:
				refuse(w, http.StatusForbidden, "AccessDenied")
			case test.rule == "":
				refuse(w, http.StatusNotFound, "NoSuchLifecycleConfiguration")
			default:
				fmt.Fprintf(w, "<LifecycleConfiguration><Rule>%s</Rule></LifecycleConfiguration>", test.rule)
			}
		})
		s, err := Open("s3://backups/tickets?endpoint=store.example&region=us-east-1")
		if err != nil {
			t.Fatal(err)
		}

		text, err := CheckVersions(t.Context(), s)
		if (err == nil) != test.isFine || !strings.Contains(fmt.Sprint(text, err), test.want) {
			t.Errorf("%s, %s: %q, %v", test.versioning, test.rule, text, err)
		}
	}
}
