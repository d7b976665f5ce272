package main

import (
	"bytes"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// services are the programs that every artefact must have.
var services = []string{"parterre", "parterre-shop", "parterre-relay"}

// platform holds the programs for one system and processor.
type platform struct {
	system, arch string
	programs     tree
}

// path returns the name of a program in inventory and SBOM.
func (p platform) path(program string) string { return p.system + "_" + p.arch + "/" + program }

// readPlatform reads the programs of a directory, and adds what they contain to the inventory.
func readPlatform(dir string, found *inventory) (platform, error) {
	p := platform{programs: tree{}}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return p, err
	}
	for _, entry := range entries {
		// Packages may lie beside the programs.
		if name := entry.Name(); strings.HasPrefix(name, "parterre") && filepath.Ext(name) == "" {
			if err := p.read(dir, name, found); err != nil {
				return p, fmt.Errorf("%s: %w", filepath.Join(dir, name), err)
			}
		}
	}
	for _, name := range services {
		if _, has := p.programs[name]; !has {
			return p, fmt.Errorf("%s has no %s: compile it into that directory", dir, name)
		}
	}
	return p, nil
}

func (p *platform) read(dir, name string, found *inventory) error {
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		return err
	}
	info, err := buildinfo.Read(bytes.NewReader(data))
	if err != nil {
		return err
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	if p.system != "" && (p.system != settings["GOOS"] || p.arch != settings["GOARCH"]) {
		return fmt.Errorf("it is not for %s/%s like the programs beside it: compile them all again", p.system, p.arch)
	}
	p.system, p.arch = settings["GOOS"], settings["GOARCH"]
	p.programs[name] = file{data: data, mode: 0o755}
	if err := found.add(p.path(name), info.Path, settings); err != nil {
		return err
	}
	for _, linked := range info.Deps {
		if c := found.components[linked.Path]; c == nil || c.version != linked.Version || linked.Replace != nil {
			return fmt.Errorf("it links %s %s, whose notices this source does not give: compile it again, and "+
				"replace no module", linked.Path, linked.Version)
		}
	}
	return nil
}

// linux returns the platforms that get packages and an image.
func (r *release) linux() ([]platform, error) {
	list := slices.DeleteFunc(slices.Clone(r.platforms), func(p platform) bool { return p.system != "linux" })
	if len(list) == 0 {
		return nil, errors.New("packages and image need programs for Linux: compile them with GOOS=linux")
	}
	return list, nil
}
