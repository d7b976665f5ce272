package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

// inventory lists other people's work in the programs.
type inventory struct {
	components map[string]*component      // by name
	uses       map[string]map[string]bool // the components' names, by program
	read       map[string]bool            // files and directories that were searched for notices
}

// component is a module, Go itself, or a font, script or data set.
type component struct {
	name, version string
	purl          string            // its package URL, if it has one
	source        string            // where recipients get the source
	note          string            // who made it, or where it is used
	licences      []string          // SPDX ids
	texts         map[string]string // by the file that has them
	comments      map[string]bool   // those in texts
}

// goPackage is what `go list` says about a package.
type goPackage struct {
	ImportPath, Dir, Root       string
	GoFiles, SFiles, EmbedFiles []string
	Module                      *struct { // nil in the standard library
		Path, Version string
		Dir           string
		Main          bool
	}
}

func newInventory() *inventory {
	roots := mozillaRoots()
	return &inventory{
		components: map[string]*component{roots.name: roots},
		uses:       map[string]map[string]bool{}, read: map[string]bool{},
	}
}

// add lists all that a main package links or embeds with these build settings. It fails if a notice is missing.
func (in *inventory) add(program, mainPackage string, settings map[string]string) error {
	list := exec.Command("go", "list", "-deps", "-pgo=off", "-buildvcs=false", "-tags="+settings["-tags"],
		"-json=ImportPath,Dir,Root,GoFiles,SFiles,EmbedFiles,Module", mainPackage)
	for _, name := range []string{"GOOS", "GOARCH", "CGO_ENABLED"} {
		list.Env = append(list.Environ(), name+"="+settings[name])
	}
	out, err := output(list)
	if err != nil {
		return err
	}
	in.uses[program] = map[string]bool{}
	for packages := json.NewDecoder(strings.NewReader(out)); packages.More(); {
		var p goPackage
		if err := packages.Decode(&p); err != nil {
			return err
		}
		err = errors.Join(err, in.addModule(program, p), in.addBundled(program, p), checkEmbedded(p))
	}
	return err
}

// use records that a program contains a component, and returns the inventory's copy.
func (in *inventory) use(program string, c component) *component {
	in.uses[program][c.name] = true
	if in.components[c.name] == nil {
		c.texts, c.comments = map[string]string{}, map[string]bool{}
		in.components[c.name] = &c
	}
	return in.components[c.name]
}

// addModule adds a package's module, with the notices in its source files, its directory and the directories above.
func (in *inventory) addModule(program string, p goPackage) (err error) {
	var c *component
	top := p.Root
	switch m := p.Module; {
	case m == nil:
		version := strings.TrimPrefix(runtime.Version(), "go")
		c = in.use(program, component{
			name: "Go", version: version, purl: "pkg:golang/stdlib@" + version, source: "https://go.dev/dl/",
			note: "The runtime and the standard library.", licences: []string{"BSD-3-Clause"},
		})
	case m.Main:
		return nil
	default:
		top = m.Dir
		c = in.use(program, component{
			name: m.Path, version: m.Version, source: "https://pkg.go.dev/" + m.Path + "@" + m.Version,
			purl: "pkg:golang/" + m.Path + "@" + strings.ReplaceAll(m.Version, "+", "%2B"),
		})
	}
	for dir := p.Dir; len(dir) >= len(top) && in.isNew(dir); dir = filepath.Dir(dir) {
		// Only GOEXPERIMENT=boringcrypto links the code that this directory's licence is about.
		if dir != filepath.Join(top, "src/crypto/internal/boring") {
			err = errors.Join(err, c.readDirectory(top, dir))
		}
	}
	for _, name := range append(p.GoFiles, p.SFiles...) {
		if path := filepath.Join(p.Dir, name); in.isNew(path) {
			err = errors.Join(err, c.readComments(top, path))
		}
	}
	if err == nil && len(c.licences) == 0 {
		return fmt.Errorf("%s has no licence file, so nobody may pass it on: use another library", p.ImportPath)
	}
	return err
}

// isNew reports whether it is called with this path for the first time.
func (in *inventory) isNew(path string) bool {
	isNew := !in.read[path]
	in.read[path] = true
	return isNew
}

// addBundled adds the fonts, scripts and data that a package holds.
func (in *inventory) addBundled(program string, p goPackage) error {
	for _, b := range bundled {
		if b.inPackage != p.ImportPath {
			continue
		}
		if c := in.use(program, b.component); b.licenceFile != "" {
			text, err := os.ReadFile(filepath.Join(p.Dir, b.licenceFile))
			if err != nil {
				return fmt.Errorf("the licence of %s: %w", b.name, err)
			}
			c.texts[filepath.Base(b.licenceFile)] = string(text)
		}
	}
	return nil
}
