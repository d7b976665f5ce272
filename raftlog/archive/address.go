package archive

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/minio/minio-go/v7"
)

// This file reads the parameters of an address s3://bucket/prefix?…, and refuses those of other tools by name. No error
// repeats the value of an unknown parameter, which may be a secret.

const (
	// bucketForm completes the messages that say how a bucket is named.
	bucketForm = "write s3://BUCKET/PATH?endpoint=HOST:PORT&region=REGION, where HOST lacks the bucket's name. " +
		"If the store takes only BUCKET.HOST, add &force-path-style=false"
	credentialsAdvice = "put the credentials into AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
)

var errHasCredentials = errors.New("the address has credentials, which logs would show: " + credentialsAdvice)

// parameters say how a bucket is reached.
type parameters struct {
	endpoint, region string // "" = not given
	insecure         bool
	lookup           minio.BucketLookupType
}

// pathStyleNames are the plain names of force-path-style in litestream, rclone, Go CDK and Amazon's libraries.
var pathStyleNames = []string{"forcepathstyle", "usepathstyle", "pathstyle"}

// foreignParameters has the remedies for the parameters of other tools, by their plain names.
var foreignParameters = []struct {
	names  string
	remedy string
}{
	{"endpoint endpointurl url host hostname hostbase server", "write endpoint=HOST:PORT"},
	{"region regionname defaultregion location locationconstraint", "write region=REGION"},
	{"insecure disablessl disablehttps disabletls ssl usessl usehttps tls secure scheme", "without TLS, write insecure=true"},
	{
		"bucketlookuptype bucketlookup lookup addressingstyle uristyle urlstyle virtualhostedstyle hostnameimmutable",
		"write force-path-style=false for BUCKET.HOST, or force-path-style=true for HOST/BUCKET",
	},
	{
		"skipverify skipsslverify insecureskipverify nocheckcertificate noverifyssl endpointca cabundle cacert",
		"the store's certificate is always verified: name the file of its authority in SSL_CERT_FILE",
	},
	{"accesskey accesskeyid secretkey secretaccesskey sessiontoken", credentialsAdvice},
	{"profile", "name the profile in AWS_PROFILE"},
	{"proxy", "name the proxy in HTTPS_PROXY"},
	{"bucket folder path prefix", "write s3://BUCKET/PATH"},
	{"provider envauth sdk", "leave it out"},
}

// plainName returns one spelling for a parameter: etcd-s3-endpoint, s3_endpoint and Endpoint all give "endpoint".
func plainName(key string) string {
	name := strings.ToLower(strings.NewReplacer("-", "", "_", "", ".", "").Replace(key))
	for _, prefix := range []string{"etcd", "aws", "s3"} {
		name = strings.TrimPrefix(name, prefix)
	}
	return name
}

func parseParameters(query url.Values) (parameters, error) {
	p := parameters{endpoint: query.Get("endpoint"), region: query.Get("region")}
	for _, key := range slices.Sorted(maps.Keys(query)) {
		var err error
		switch {
		case key == "endpoint", key == "region", key == "insecure":
		case slices.Contains(pathStyleNames, plainName(key)):
			err = p.setLookup(key, query.Get(key))
		default:
			err = unknownParameter(key)
		}
		if err != nil {
			return p, err
		}
	}

	err := p.setInsecure(query.Get("insecure"))
	return p, err
}

func unknownParameter(key string) error {
	remedy := "use endpoint, region, insecure and force-path-style"
	for _, foreign := range foreignParameters {
		if slices.Contains(strings.Fields(foreign.names), plainName(key)) {
			remedy = foreign.remedy
		}
	}
	return fmt.Errorf("%q is not a parameter of s3://: %s", key, remedy)
}

func (p *parameters) setLookup(key, value string) error {
	if p.lookup != minio.BucketLookupAuto {
		return fmt.Errorf("%s repeats force-path-style: leave one out", key)
	}
	usesPath, err := strconv.ParseBool(value)
	if err != nil {
		return fmt.Errorf("%s=%s is neither true nor false", key, value)
	}

	p.lookup = minio.BucketLookupDNS
	if usesPath {
		p.lookup = minio.BucketLookupPath
	}
	return nil
}

// setInsecure takes the value of the parameter insecure. Without one, the endpoint's scheme decides.
func (p *parameters) setInsecure(value string) (err error) {
	scheme, _, hasScheme := strings.Cut(strings.ToLower(p.endpoint), "://")
	isPlain := hasScheme && scheme == "http"

	p.insecure, err = strconv.ParseBool(cmp.Or(value, strconv.FormatBool(isPlain)))
	if err != nil {
		return fmt.Errorf("insecure=%s is neither true nor false", value)
	}
	if hasScheme && p.insecure != isPlain {
		return errors.New("the endpoint's scheme contradicts the parameter insecure: leave one of them out")
	}
	return nil
}

// unknownScheme returns the refusal of an address that is neither a directory nor s3://bucket.
func unknownScheme(u *url.URL, address string) error {
	switch u.Scheme {
	case "http", "https":
		return fmt.Errorf("archive: a bucket is not named by its %s:// address: %s", u.Scheme, bucketForm)
	case "gs", "gcs":
		return fmt.Errorf("archive: %s:// is not supported: write s3://BUCKET/PATH?endpoint=storage.googleapis.com, and "+
			"use an HMAC key", u.Scheme)
	case "", "file":
		return fmt.Errorf("archive: %q is neither file:///directory nor s3://bucket/prefix", address)
	}
	return fmt.Errorf("archive: the address is neither file:///directory nor s3://bucket/prefix: for a bucket, %s",
		bucketForm)
}
