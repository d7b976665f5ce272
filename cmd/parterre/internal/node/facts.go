package node

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/internal/diskfree"
	"github.com/parterre/parterre/internal/lastcopy"
)

// This file gathers the "facts": the state of this node's certificates, disk space and backups, for `parterre status`.
// Package cluster knows none, so the reloader, which watches the certificates' files, stores them for it.

// factsInterval is how often the facts are brought up to date.
const factsInterval = time.Second

// gatherFacts stores what `status` shows about this node's certificates, disk space and backups.
func (r *reloader) gatherFacts(now time.Time) {
	c := r.startSettings
	// With Strict, `status` shows the advice about backups as warnings, and without it as notes. A node is strict if it
	// has the cluster's own certificate authority, as `parterre setup` arranges.
	facts := cluster.Facts{Strict: c.Authority != "", Archive: archiveID(c.Archive)}
	warn := func(detail string) {
		facts.Warnings = append(facts.Warnings, cluster.Warning{Check: "certificate", Detail: detail})
	}

	for _, warning := range expiryWarnings(r.certificates, now) {
		warn(warning)
	}
	for _, port := range portsWithCertificate(r.certificates) {
		if port.signer != nil { // the node signs this certificate itself
			facts.CertificateRenews = true
		} else {
			end := port.firstToExpire().NotAfter
			if facts.CertificateEnds.IsZero() || end.Before(facts.CertificateEnds) {
				facts.CertificateEnds = end
			}
		}
		if failure := r.failures[port.portName]; failure != "" {
			warn("the previous certificate stays in use only until the next start, so correct the new files: " + failure)
		}
	}

	facts.Warnings = append(facts.Warnings, spaceWarnings(c.Data, diskfree.Of(c.Data))...)
	facts.Advice = c.backupAdvice(lastcopy.Read(lastcopy.File), r.startedAt, now)

	// An archive that is not encrypted gets only a note: a warning would make `status` exit with 1 on every upgraded
	// cluster with such an archive.
	if warning := c.plainArchiveWarning(); warning != "" {
		facts.Notes = []cluster.Warning{{Check: "backup", Detail: warning}}
	}

	r.facts.Store(&facts)
}

// expiryWarnings returns a warning for each certificate or authority that has ended, or ends soon.
func expiryWarnings(ports map[string]*certificates, now time.Time) (warnings []string) {
	for _, port := range portsWithCertificate(ports) {
		first := port.firstOverdue(now)
		if first == nil {
			continue
		}

		// What ends is the port's certificate, the authority with which the node signs that certificate itself, or an
		// authority further up in the certificate's chain.
		subject := "the certificate in"
		if port.signer != nil {
			subject = "the authority in"
		} else if !first.Equal(port.leaf()) {
			subject = fmt.Sprintf("the authority %q that signed", first.Subject.CommonName)
		}
		ends := "ends"
		if now.After(first.NotAfter) {
			ends = "ended"
		}

		warnings = append(warnings, fmt.Sprintf("%s %s %s at %s: replace it, or new connections fail. No restart is needed",
			subject, port.sourceFile(), ends, first.NotAfter.UTC().Format(time.RFC3339)))
	}
	return slices.Compact(warnings) // ports may share a file
}

// archiveID returns a text that is equal for all spellings of a backup address, and does not reveal it.
func archiveID(address string) string {
	if address == "" {
		return ""
	}
	if u, err := url.Parse(address); err == nil {
		address = fmt.Sprintln(u.Scheme, u.Host, path.Join("/", u.Path), u.Query().Get("endpoint"))
	}
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(address)))
}

// backupAdvice returns advice if this node has no backup address (--archive), or if the copies that
// `parterre backup send` makes of its host do not arrive there.
func (c *Config) backupAdvice(lastCopy, started, now time.Time) []cluster.Warning {
	if c.Archive == lastcopy.Declined || c.Role == string(cluster.RoleGateway) {
		return nil
	}

	if c.Archive == "" {
		remedy := "set `archive`"
		if c.Data == serviceData {
			remedy = "run `sudo parterre setup --backup ADDRESS` on each host"
		}
		return []cluster.Warning{{
			Check: "backup", Detail: "no backup address is set: " + remedy + ", or decline with `archive: none`",
		}}
	}

	// A host that should send copies, but never has, counts from the node's start.
	if lastCopy.IsZero() && c.sendsCopies() {
		lastCopy = started
	}
	if lastCopy.IsZero() || now.Sub(lastCopy) < lastcopy.Patience {
		return nil
	}
	return []cluster.Warning{{Check: "copy", Detail: fmt.Sprintf(
		"no copy of this host has reached the backup address since %s: `sudo parterre backup send` there says why",
		lastCopy.UTC().Format(time.RFC3339))}}
}

// sendsCopies reports whether `setup` has given this node's host the key for which copies are encrypted.
func (c *Config) sendsCopies() bool {
	if c.Authority == "" {
		return false
	}
	_, err := os.Stat(filepath.Join(filepath.Dir(c.Authority), recoveryPublicFile))
	return err == nil
}
