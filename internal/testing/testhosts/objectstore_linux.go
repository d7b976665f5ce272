package testhosts

import (
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/lifecycle"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/testing/poll"
)

const (
	storeEndpoint = LabAddress + ":9000"
	storeUser     = "tickets"
	storePassword = "only-for-tests"
	bucket        = "backups"

	// Credentials stands before a command that uses the object store.
	Credentials = "AWS_ACCESS_KEY_ID=" + storeUser + " AWS_SECRET_ACCESS_KEY=" + storePassword + " "
)

// ObjectStore is MinIO with one bucket.
type ObjectStore struct {
	lab    *Lab
	server *process.Process
	client *minio.Client
}

// ObjectStore starts the lab's one object store.
func (l *Lab) ObjectStore() *ObjectStore {
	client, err := minio.New(storeEndpoint, &minio.Options{
		Creds: credentials.NewStaticV4(storeUser, storePassword, ""), MaxRetries: 1,
	})
	check(l.t, err)
	s := &ObjectStore{lab: l, client: client}
	s.Start()
	check(l.t, client.MakeBucket(l.t.Context(), bucket, minio.MakeBucketOptions{}))
	return s
}

// Address returns the address of a folder in the bucket. A shell needs it in quotes.
func (*ObjectStore) Address(folder string) string {
	return "s3://" + bucket + "/" + folder + "?endpoint=" + storeEndpoint + "&insecure=true"
}

// Start starts a stopped store, which has kept its objects.
func (s *ObjectStore) Start() {
	s.server = s.lab.Launch(process.Command{
		Name: "MinIO", Path: "minio", Args: []string{"server", "--quiet", "--address", storeEndpoint, "objects"},
		Env: []string{
			"MINIO_ROOT_USER=" + storeUser, "MINIO_ROOT_PASSWORD=" + storePassword,
			"MINIO_UPDATE=off", "MINIO_CALLHOME_ENABLE=off", "MINIO_BROWSER=off",
			"MINIO_CI_CD=on", // reserves little memory, and accepts the system's disk
		},
	})
	poll.Until(s.lab.t, func() error {
		_, err := s.client.ListBuckets(s.lab.t.Context())
		return err
	}, poll.Every(100*time.Millisecond))
}

// Stop kills the store.
func (s *ObjectStore) Stop() { s.server.Kill() }

// KeepVersions switches the bucket's versioning on.
func (s *ObjectStore) KeepVersions() {
	check(s.lab.t, s.client.EnableVersioning(s.lab.t.Context(), bucket))
}

// ExpireVersions gives the bucket a rule that deletes noncurrent versions after so many days.
func (s *ObjectStore) ExpireVersions(days lifecycle.ExpirationDays) {
	rule := lifecycle.Rule{ID: "versions", Status: "Enabled"}
	rule.NoncurrentVersionExpiration.NoncurrentDays = days
	rules := &lifecycle.Configuration{Rules: []lifecycle.Rule{rule}}
	check(s.lab.t, s.client.SetBucketLifecycle(s.lab.t.Context(), bucket, rules))
}

// List returns the whole names of the objects that begin with a prefix, such as "tickets/server/".
func (s *ObjectStore) List(prefix string) (names []string) {
	options := minio.ListObjectsOptions{Prefix: prefix, Recursive: true}
	for object := range s.client.ListObjectsIter(s.lab.t.Context(), bucket, options) {
		check(s.lab.t, object.Err)
		names = append(names, object.Key)
	}
	return names
}
