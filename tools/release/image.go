package main

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"regexp"
	"time"

	"github.com/opencontainers/go-digest"
	"github.com/opencontainers/image-spec/specs-go"
	oci "github.com/opencontainers/image-spec/specs-go/v1"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// nonroot is the image's user and group. Kubernetes checks runAsNonRoot by the number.
const nonroot = 65532

var (
	schema2  = specs.Versioned{SchemaVersion: 2}
	imageTag = regexp.MustCompile(`^\w[\w.-]{0,127}$`)
)

// writeImage writes an OCI archive with an image for each processor.
func (r *release) writeImage() error {
	if !imageTag.MatchString(r.version) {
		return fmt.Errorf("an image cannot have the tag %q: give one like VERSION=1.0.0", r.version)
	}
	platforms, err := r.linux()
	if err != nil {
		return err
	}
	name := "parterre:" + r.version
	layout := tree{oci.ImageLayoutFile: plain(encode(oci.ImageLayout{Version: oci.ImageLayoutVersion}))}
	index := oci.Index{Versioned: schema2, MediaType: oci.MediaTypeImageIndex}
	for i, p := range platforms {
		root, err := r.imageRoot(p).tar(r.date)
		if err != nil {
			return err
		}
		image := r.imageConfig(p, digest.FromBytes(root))
		config := layout.addBlob(oci.MediaTypeImageConfig, encode(image))
		layer := layout.addBlob(oci.MediaTypeImageLayerGzip, compress(root))
		manifest := layout.addBlob(oci.MediaTypeImageManifest, encode(oci.Manifest{
			Versioned: schema2, MediaType: oci.MediaTypeImageManifest, Config: config, Layers: []oci.Descriptor{layer},
		}))
		manifest.Platform = &image.Platform
		index.Manifests = append(index.Manifests, manifest)
		if i == 0 { // Docker's classic image store reads only this file, and has one processor for a name
			layout["manifest.json"] = plain(encode([]map[string]any{{
				"RepoTags": []string{name}, "Config": blobPath(config), "Layers": []string{blobPath(layer)},
			}}))
		}
	}
	all := layout.addBlob(oci.MediaTypeImageIndex, encode(index))
	all.Annotations = map[string]string{
		oci.AnnotationRefName: r.version, "io.containerd.image.name": "docker.io/library/" + name,
	}
	index.Manifests = []oci.Descriptor{all}
	layout[oci.ImageIndexFile] = plain(encode(index))
	data, err := layout.withParents().tar(r.date)
	if err != nil {
		return err
	}
	return r.write(r.name("image.tar"), data)
}

// imageRoot returns the image's files. Time zones and the tickets' font are inside the programs.
func (r *release) imageRoot(p platform) tree {
	const users = "root:x:0:0::/:/sbin/nologin\nnonroot:x:%d:%[1]d::/home/nonroot:/sbin/nologin\n"
	root := tree{
		"etc/passwd":    plain(fmt.Appendf(nil, users, nonroot)),
		"etc/group":     plain(fmt.Appendf(nil, "root:x:0:\nnonroot:x:%d:\n", nonroot)),
		"home/nonroot/": {mode: 0o700, owner: nonroot},
		"data/":         {mode: 0o700, owner: nonroot}, // a new volume takes its owner from here
		"tmp/":          {mode: 0o1777},

		"etc/ssl/certs/ca-certificates.crt": plain(rootCertificates()),
	}
	root.put("usr/bin", p.programs)
	root.put("usr/share/doc/parterre", r.legal)
	return root.withParents()
}

// rootCertificates returns Mozilla's roots. It omits those with limited trust, since PEM cannot express the limit.
func rootCertificates() (text []byte) {
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return text
}

func (r *release) imageConfig(p platform, root digest.Digest) oci.Image {
	return oci.Image{
		Created:  &r.date,
		Platform: oci.Platform{OS: p.system, Architecture: p.arch},
		RootFS:   oci.RootFS{Type: "layers", DiffIDs: []digest.Digest{root}},
		History:  []oci.History{{Created: &r.date, CreatedBy: "tools/release"}},
		Config: oci.ImageConfig{
			User: fmt.Sprintf("%d:%[1]d", nonroot), WorkingDir: "/home/nonroot", Env: []string{"PATH=/usr/bin"},
			Entrypoint: []string{"/usr/bin/parterre"}, Cmd: []string{"serve"},
			Labels: map[string]string{
				oci.AnnotationTitle: "Parterre", oci.AnnotationSource: "https://" + module,
				oci.AnnotationVersion: r.version, oci.AnnotationRevision: r.commit,
				oci.AnnotationCreated: r.date.Format(time.RFC3339), oci.AnnotationLicenses: "Apache-2.0",
			},
		},
	}
}

// addBlob stores data under its digest.
func (t tree) addBlob(mediaType string, data []byte) oci.Descriptor {
	d := oci.Descriptor{MediaType: mediaType, Digest: digest.FromBytes(data), Size: int64(len(data))}
	t[blobPath(d)] = plain(data)
	return d
}

func blobPath(d oci.Descriptor) string { return "blobs/sha256/" + d.Digest.Encoded() }

// encode returns the JSON of a value that has only texts, numbers and dates.
func encode(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return data
}
