package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/internal/osuser"
)

// This file has the variables with which a program reaches a bucket. One list says which of them a setup tries, which
// it saves for the node's service, and which a member gives to a host that joins.

const (
	accessKeyVariable    = "AWS_ACCESS_KEY_ID"
	secretKeyVariable    = "AWS_SECRET_ACCESS_KEY"
	sessionTokenVariable = "AWS_SESSION_TOKEN"
	// chosenVariable tells this process and its children that a setup has chosen the variables, so that no stored
	// value comes back.
	chosenVariable = "_PARTERRE_STORE_VARIABLES_ARE_CHOSEN"
)

var (
	// keyIDVariables name a key, in the order in which the S3 library prefers them.
	keyIDVariables      = []string{accessKeyVariable, "AWS_ACCESS_KEY", "MINIO_ROOT_USER", "MINIO_ACCESS_KEY"}
	credentialVariables = slices.Concat(keyIDVariables, []string{
		secretKeyVariable, "AWS_SECRET_KEY", "MINIO_ROOT_PASSWORD", "MINIO_SECRET_KEY", sessionTokenVariable,
	})
	roleVariables = []string{
		"AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
		"AWS_CONTAINER_AUTHORIZATION_TOKEN",
	}
	roleFileVariables = []string{"AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"}
	// authorityVariables name the certificates that a program trusts.
	authorityVariables = []string{"SSL_CERT_FILE", "SSL_CERT_DIR"}

	// storeVariables is the list. All variables of a group come from one source: the shell, the host or a member.
	storeVariables = [][]string{
		credentialVariables, roleVariables,
		{"SSL_CERT_FILE"},
		{"SSL_CERT_DIR"},
		{"HTTPS_PROXY", "https_proxy"},
		{"HTTP_PROXY", "http_proxy"},
		{"NO_PROXY", "no_proxy"},
		// These give the region, or show package archive that a key is not meant for Amazon. They stop no node.
		{"AWS_ENDPOINT_URL_S3"},
		{"AWS_ENDPOINT_URL"},
		{"AWS_ENDPOINT"},
		{"AWS_S3_ENDPOINT"},
		{"AWS_S3_ENDPOINT_URL"},
		{"S3_ENDPOINT"},
		{"S3_ENDPOINT_URL"},
		{"MINIO_ENDPOINT"},
		{"RCLONE_S3_ENDPOINT"},
		{"AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"},
		{"AWS_REGION"},
		{"AWS_DEFAULT_REGION"},
	}

	// hiddenPath matches the paths that systemd hides from the services.
	hiddenPath = regexp.MustCompile(`^/(home|root|run/user|tmp|var/tmp)(/|$)`)
)

// StoreVariables returns the variables of the list that this process has.
func StoreVariables() map[string]string {
	values := map[string]string{}
	for _, name := range slices.Concat(storeVariables...) {
		if value := os.Getenv(name); value != "" {
			values[name] = value
		}
	}
	return values
}

// environWithoutStore returns the environment of this process without the variables of the list.
func environWithoutStore() []string {
	names := slices.Concat(storeVariables...)
	return slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(names, name)
	})
}

// hasOwn reports whether this process decides a variable. An empty value says that the host needs none, such as no
// proxy. Empty credentials decide nothing, since a script may have left them unset.
func hasOwn(name string) bool {
	value, isSet := os.LookupEnv(name)
	return value != "" || isSet && !slices.Contains(credentialVariables, name)
}

// inherit gives this process the groups of variables of which it has none.
func inherit(from map[string]string) (err error) {
	for _, group := range storeVariables {
		if slices.ContainsFunc(group, hasOwn) {
			continue
		}
		for _, name := range group {
			if from[name] != "" {
				err = errors.Join(err, os.Setenv(name, from[name]))
			}
		}
	}
	return err
}

// LoadCredentials gives this process the variables with which the node reaches its archive. Its own variables win.
func LoadCredentials() error {
	if areChosen() {
		return nil
	}
	stored, err := ReadVariables(Environment)
	if err != nil {
		return err
	}

	// A key or a region in root's ~/.aws would pass a trial, but the node cannot read those files.
	return errors.Join(inherit(stored),
		os.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull), os.Setenv("AWS_CONFIG_FILE", os.DevNull))
}

// fixVariables makes the variables of this process final. It also drops the roles that need a file, which the hourly
// copy would not have.
func fixVariables() error {
	return errors.Join(os.Setenv(chosenVariable, "yes"), unset(roleFileVariables...))
}

func areChosen() bool { return os.Getenv(chosenVariable) != "" }

func unset(names ...string) (err error) {
	for _, name := range names {
		err = errors.Join(err, os.Unsetenv(name))
	}
	return err
}

// SaveCredentials gives the node's service the variables of this process, in place of its former variables.
func SaveCredentials() error {
	values := map[string]string{}
	for _, name := range slices.Concat(storeVariables...) {
		// A restored file may name an authority that the node needs for its sign-in.
		if hasOwn(name) || !slices.Contains(authorityVariables, name) {
			values[name] = os.Getenv(name)
		}
	}
	return SetVariables(Environment, values)
}

// checkAuthorities returns an error if this process trusts certificates that the node's service could not read.
func checkAuthorities() error {
	for _, name := range authorityVariables {
		if err := checkNodeReads(os.Getenv(name)); err != nil {
			return fmt.Errorf("%s: %w. Copy the certificates to /etc/parterre, readable for all, and name that place. "+
				"If the bucket needs none of them, unset the variable", name, err)
		}
	}
	return nil
}

// checkNodeReads returns an error unless the node's service can open each path of a list with colons.
func checkNodeReads(paths string) error {
	for _, path := range filepath.SplitList(paths) {
		target, err := filepath.EvalSymlinks(path)
		if err != nil {
			return err
		}
		if !filepath.IsAbs(path) || hiddenPath.MatchString(path) || hiddenPath.MatchString(target) {
			return fmt.Errorf("the node's service does not see %s", path)
		}
		if err := openAsNode(path); err != nil {
			return fmt.Errorf("the user %s cannot read it: %w", NodeUser, err)
		}
	}
	return nil
}

func openAsNode(path string) error {
	user, err := osuser.Find(NodeUser)
	if err != nil {
		return err
	}
	return user.Do(func() error {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		return file.Close()
	})
}
