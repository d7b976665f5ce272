package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/internal/enrol"
)

// This file has a member's side of `parterre setup TOKEN`: it gathers the settings, key files and bucket credentials
// that a new host gets when it joins the cluster.

// sharedSettings lists the settings that a new host takes over from a member.
var sharedSettings = []string{
	"archive", "archive-interval", "archive-days", "raft-heartbeat", "raft-election", "raft-lease", "raft-commit",
	"request-timeout", "http-plain", "trusted-proxies",
}

// recoveryPublicFile lies beside the file of the cluster's certificate authority (--authority), and has the public half
// of the recovery key. The secret half is never sent to a new host, since it opens the backups of the shop.
const recoveryPublicFile = "recovery.pub"

// enrolment returns the server that gives a new host the cluster's settings and keys, if the host shows a token of
// `parterre member token`. It returns nil for a node without --authority.
func (c *Config) enrolment(r *reloader) *enrol.Server {
	if c.Authority == "" {
		return nil
	}

	settings := map[string]string{}
	for _, name := range sharedSettings {
		if flag := r.startFlags.Lookup(name); flag.Value.String() != flag.DefValue { // defaults are not sent
			settings[name] = flag.Value.String()
		}
	}
	if c.ArchiveKeyFile != "" {
		settings[ArchiveKeySetting] = server.ArchiveKey // the new host's path, which may differ from this node's
	}

	// A node with --authority signs its peer port's certificate itself, so signer is set. Load is passed as a function,
	// so that the server gets the newest authority after a reload.
	return &enrol.Server{
		Authority: r.certificates["peer"].signer.authority.Load, Log: r.log,
		Shared: func() (enrol.Shared, error) { return c.shared(settings) },
	}
}

// shared returns the settings together with the secrets that they need.
func (c *Config) shared(settings map[string]string) (enrol.Shared, error) {
	s := enrol.Shared{Settings: settings, Files: map[string]string{}, HTTPNames: c.HTTPNames}
	if strings.HasPrefix(strings.ToLower(c.Archive), "s3:") {
		s.Environment = server.StoreVariables() // only root reads the service's file of variables
	}

	if c.EncryptionKeyFile != "" {
		keys, err := os.ReadFile(c.EncryptionKeyFile)
		if err != nil {
			return s, FlagError("encryption-key-file", "%w", err)
		}
		s.EncryptionKeys = string(keys)
	}
	if c.ArchiveKeyFile != "" {
		keys, err := os.ReadFile(c.ArchiveKeyFile)
		if err != nil {
			return s, FlagError(ArchiveKeySetting, "%w", err)
		}
		s.Files[filepath.Base(server.ArchiveKey)] = string(keys)
	}

	publicKey, err := os.ReadFile(filepath.Join(filepath.Dir(c.Authority), recoveryPublicFile))
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return s, err
	}
	s.Files[recoveryPublicFile] = string(publicKey)
	return s, nil
}
