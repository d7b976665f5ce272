package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/uuid"
)

// writeSBOM writes the inventory as CycloneDX: each program with its checksum, and the components that it contains.
func (r *release) writeSBOM() error {
	own := func(name, purl string, kind cdx.ComponentType) cdx.Component {
		return (&component{
			name: name, version: r.version, purl: purl, licences: []string{"Apache-2.0"},
			source: "https://" + module + "/tree/" + r.commit,
		}).describe(kind)
	}
	whole := own("parterre", "pkg:golang/"+module+"@v"+r.version, cdx.ComponentTypeApplication)
	var components []cdx.Component
	parts := []string{rootsName}
	dependencies := []cdx.Dependency{{Ref: whole.BOMRef, Dependencies: &parts}}
	addPart := func(c cdx.Component) {
		components, parts = append(components, c), append(parts, c.BOMRef)
		if uses := sortedKeys(r.inventory.uses[c.Name]); uses != nil {
			dependencies = append(dependencies, cdx.Dependency{Ref: c.BOMRef, Dependencies: &uses})
		}
	}
	for _, p := range r.platforms {
		for _, name := range sortedKeys(p.programs) {
			c := own(p.path(name), "", cdx.ComponentTypeApplication)
			sum := fmt.Sprintf("%x", sha256.Sum256(p.programs[name].data))
			c.Hashes = &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: sum}}
			addPart(c)
		}
	}
	for _, name := range npmPackages {
		addPart(own("@parterre/"+name, "pkg:npm/%40parterre/"+name+"@"+r.version, cdx.ComponentTypeLibrary))
	}
	for _, name := range sortedKeys(r.inventory.components) {
		c, kind := r.inventory.components[name], cdx.ComponentTypeLibrary
		if c.purl == "" {
			kind = cdx.ComponentTypeData
		}
		components = append(components, c.describe(kind))
	}

	bom := cdx.NewBOM()
	bom.SerialNumber = uuid.NewSHA1(uuid.NameSpaceURL, encode(components)).URN()
	bom.Metadata = &cdx.Metadata{Timestamp: r.date.Format(time.RFC3339), Component: &whole}
	bom.Components, bom.Dependencies = &components, &dependencies
	var out bytes.Buffer
	encoder := cdx.NewBOMEncoder(&out, cdx.BOMFileFormatJSON).SetPretty(true)
	if err := encoder.EncodeVersion(bom, cdx.SpecVersion1_6); err != nil {
		return err
	}
	return r.write(r.name("sbom.cdx.json"), out.Bytes())
}

func (c *component) describe(kind cdx.ComponentType) cdx.Component {
	described := cdx.Component{
		BOMRef: c.name, Type: kind, Name: c.name, Version: c.version, PackageURL: c.purl, Description: c.note,
		ExternalReferences: &[]cdx.ExternalReference{{Type: cdx.ERTypeWebsite, URL: c.source}},
	}
	var licences cdx.Licenses
	for _, id := range c.licences {
		licence := &cdx.License{ID: id}
		if id == "Unicode-3.0" { // readers with an older SPDX list refuse this id
			licence = &cdx.License{Name: id}
		}
		licences = append(licences, cdx.LicenseChoice{License: licence})
		described.Licenses = &licences
	}
	return described
}
