package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

const (
	accessKeyVariable = "AWS_ACCESS_KEY_ID"
	secretKeyVariable = "AWS_SECRET_ACCESS_KEY"
)

var (
	// credentialVariables are the variables from which an archive takes its credentials. They count only as a set.
	credentialVariables = []string{
		accessKeyVariable, secretKeyVariable, "AWS_SESSION_TOKEN", "AWS_ACCESS_KEY", "AWS_SECRET_KEY",
		"MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD", "MINIO_ACCESS_KEY", "MINIO_SECRET_KEY",
	}
	// storeVariable matches all variables that matter on the way to an object store.
	storeVariable = regexp.MustCompile(`^(AWS_|MINIO_|SSL_CERT_)|(?i:_proxy)$`)
	// fileVariable matches those that name a file which the S3 library sends away, or from which it runs a command.
	fileVariable = regexp.MustCompile(`^(AWS|MINIO)_.*FILE$`)
)

// isCredential reports whether an entry of the environment is one of the archive's credentials.
func isCredential(entry string) bool {
	name, _, _ := strings.Cut(entry, "=")
	return slices.Contains(credentialVariables, name)
}

func hasCredentials() bool {
	return slices.ContainsFunc(credentialVariables, func(name string) bool { return os.Getenv(name) != "" })
}

// LoadCredentials gives this process the variables with which the node reaches its archive. Its own variables win.
func LoadCredentials() error {
	stored, err := ReadVariables(Environment)
	if err != nil {
		return err
	}

	hasOwn := hasCredentials()
	for name, value := range stored {
		isReplaced := os.Getenv(name) != "" || hasOwn && slices.Contains(credentialVariables, name)
		if storeVariable.MatchString(name) && !fileVariable.MatchString(name) && !isReplaced {
			err = errors.Join(err, os.Setenv(name, value))
		}
	}

	// Root's ~/.aws/credentials would pass a trial, but the node cannot read that file.
	return errors.Join(err, os.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull))
}

// FindCredentials gives this process the credentials for a backup address. It asks for them if neither the process nor
// the node has any.
func (p Prompt) FindCredentials(ctx context.Context, address string) error {
	if err := LoadCredentials(); err != nil {
		return err
	}
	if !strings.HasPrefix(address, "s3://") {
		return nil
	}
	missing := fmt.Errorf("the bucket needs credentials: type them in, or export %s and %s, and use sudo -E",
		accessKeyVariable, secretKeyVariable)
	if (os.Getenv(accessKeyVariable) == "") != (os.Getenv(secretKeyVariable) == "") {
		return missing
	}
	if hasCredentials() {
		return nil
	}
	id := p.Ask(ctx, `The bucket's access key ID, or "role" for this machine's role: `)
	switch id {
	case "role":
		return nil
	case "":
		return missing
	}
	secret := p.AskSecret(ctx, "Its secret access key: ")
	if secret == "" {
		return missing
	}
	return errors.Join(os.Setenv(accessKeyVariable, id), os.Setenv(secretKeyVariable, secret))
}

// SaveCredentials gives the node's service the credentials of this process, in place of its former credentials.
func SaveCredentials() error {
	values := map[string]string{}
	for _, name := range credentialVariables {
		values[name] = os.Getenv(name)
	}
	return SetVariables(Environment, values)
}
