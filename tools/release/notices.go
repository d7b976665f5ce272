package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/licensecheck"
)

// allowed lists the licences whose conditions the notices meet.
var allowed = []string{
	"0BSD", "Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "CC0-1.0", "ISC", "MIT", "MPL-2.0", "Unlicense", "Zlib",
}

var (
	// noticeName matches the files that are passed on, and licenceName those among them that must be a known licence.
	noticeName  = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying|copyright|notice|patents|third.party)`)
	licenceName = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying)([.-](mit|apache|bsd))?(\.md|\.txt)?$`)
	comment     = regexp.MustCompile(`(?m)(^[ \t]*//.*\n)+|^/\*(?s:.*?)\*/`)
	// grants begin the licences that source files carry when their code came from another project.
	grants = []string{"Permission is hereby granted", "Redistribution and use in source", "Permission to use, copy"}
)

// readDirectory adds the licence and NOTICE files of a directory below top.
func (c *component) readDirectory(top, dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name, path := entry.Name(), filepath.Join(dir, entry.Name())
		if entry.IsDir() || !noticeName.MatchString(name) || filepath.Ext(name) == ".go" {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		c.texts[path[len(top)+1:]] = string(text)
		if licenceName.MatchString(name) {
			if err := c.identify(text); err != nil {
				return fmt.Errorf("%s: %w: use another library, or see tools/release/notices.go", path, err)
			}
		}
	}
	return nil
}

// identify adds the licences that a text grants.
func (c *component) identify(text []byte) error {
	matches := licensecheck.Scan(text).Match
	if len(matches) == 0 {
		return fmt.Errorf("%s has an unknown licence", c.name)
	}
	for _, m := range matches {
		if !slices.Contains(allowed, m.ID) {
			return fmt.Errorf("%s has the licence %s, which is not allowed", c.name, m.ID)
		}
		c.licences = append(c.licences, m.ID)
	}
	slices.Sort(c.licences)
	c.licences = slices.Compact(c.licences)
	return nil
}

// readComments adds the licences in the comments of a source file below top.
func (c *component) readComments(top, path string) error {
	source, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if !hasGrant(source) {
		return nil
	}
	name := path[len(top)+1:]
	for _, text := range comment.FindAll(source, -1) {
		isNotice := hasGrant(text) || bytes.Contains(text, []byte("Copyright"))
		if isNotice && !c.comments[string(text)] {
			c.comments[string(text)] = true
			c.texts[name] += string(text) + "\n"
		}
	}
	return nil
}

func hasGrant(text []byte) bool {
	return slices.ContainsFunc(grants, func(grant string) bool { return bytes.Contains(text, []byte(grant)) })
}

const preface = `Notices of other people's work in Parterre

Parterre itself is under the Apache License 2.0. Its programs and its container
image contain the works below. Not every program contains every work.

Each entry says where its source is. Go modules are used unchanged, and
"go mod download NAME@VERSION" fetches their exact source.

An entry's line "Licence" follows its licence files. Notices in its source files
are printed once, under the first file that has them. For modernc.org/libc, most
of them come from the C headers of glibc and macOS, whose constants and types
that module has translated.
`

// notices returns the text that accompanies the programs. A text that several files share is printed once.
func (in *inventory) notices() []byte {
	out, printed := bytes.NewBufferString(preface), map[string]string{}
	for _, name := range sortedKeys(in.components) {
		c := in.components[name]
		fmt.Fprintf(out, "\n%s\n%s\n", strings.Repeat("=", 80), strings.TrimSpace(name+" "+c.version))
		if c.note != "" {
			fmt.Fprintln(out, c.note)
		}
		if len(c.licences) > 0 {
			fmt.Fprintln(out, "Licence:", strings.Join(c.licences, ", "))
		}
		fmt.Fprintln(out, "Source:", c.source)
		if slices.Contains(c.licences, "MPL-2.0") {
			fmt.Fprintln(out, "You may get and use that source under the terms at https://mozilla.org/MPL/2.0/.")
		}
		for _, path := range sortedKeys(c.texts) {
			text := strings.Trim(strings.ReplaceAll(c.texts[path], "\r\n", "\n"), "\n")
			if first := printed[text]; first != "" {
				fmt.Fprintf(out, "\n--- %s: the same text as %s, above\n", path, first)
				continue
			}
			printed[text] = path + " of " + name
			fmt.Fprintf(out, "\n--- %s\n\n%s\n", path, text)
		}
	}
	return out.Bytes()
}
