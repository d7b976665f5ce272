package main

import (
	"crypto/x509"
	"debug/buildinfo"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/xeipuuv/gojsonschema"
)

var realRelease = flag.String("release", "", "the directory of a release")

// packSmall packs a release with stand-ins for programs and scripts, from a copy of the source that has this umask.
func packSmall(t *testing.T, source, umask string) (dir string) {
	found, err := ofTheSource()
	must(t, err)
	platforms := allPlatforms()
	for i, p := range platforms {
		platforms[i].programs = tree{}
		for _, name := range services {
			platforms[i].programs[name] = file{data: []byte(p.path(name)), mode: 0o755}
		}
	}
	t.Chdir(source)
	defer t.Chdir(source)
	r, err := newRelease("v1.2.3-rc.1", t.TempDir(), platforms, found)
	must(t, err)
	t.Chdir(t.TempDir())
	sh(t, `umask $2; mkdir bin; cp -R "$1/deploy" "$1/LICENSE" .
		mkdir -p package/{dist,web}; touch package/{dist/index,web/seatmap}.js; cp LICENSE package
		for name in tsclient seatmap; do
			cp "$1/httpapi/$name/package.json" package; tar -czf bin/parterre-${name#ts}-0.tgz $(find package -type f)
		done
		find . -exec touch -d "$2 days ago" {} +`, source, umask)
	must(t, r.writeAll())
	return r.out
}

func TestOtherProgramsReadWhatIsPacked(t *testing.T) {
	source := sh(t, "pwd")
	dir := packSmall(t, source, "077")
	all := unpack(t, dir)
	if len(all) != 10 {
		t.Errorf("%d artefacts, and not 4 archives, 4 packages and 2 images", len(all))
	}
	for _, u := range all {
		for _, name := range services {
			contains(t, read(t, u.bin+"/"+name), u.path(name))
		}
	}
	sh(t, `diff "$1/SHA256SUMS" "$2/SHA256SUMS" >&2`, dir, packSmall(t, source, "002"))
}

func TestPackageVersionsRise(t *testing.T) {
	rising := []string{"0.0.9+ab", "1.0.0-beta.2", "1.0.0-rc.1", "1.0.0-rc.1+3+gab", "1.0.0", "1.0.0-2", "1.0.0+3+gab"}
	for i, next := range rising[1:] {
		sh(t, `dpkg --compare-versions "$1" lt "$2"`, versionIn("deb", rising[i]), versionIn("deb", next))
		sh(t, `[[ $2 != *-* && $(rpm --eval "%{lua:print(rpm.vercmp('$1', '$2'))}") = -1 ]]`,
			versionIn("rpm", rising[i]), versionIn("rpm", next))
	}
}

func TestPackingNeedsNoCheckout(t *testing.T) {
	dir := t.TempDir()
	sh(t, `cp -R deploy LICENSE "$1"`, dir)
	t.Chdir(dir)
	r, err := newRelease("1.2.3", "bin", allPlatforms()[:1], newInventory())
	must(t, err)
	must(t, r.writeImage())
	must(t, r.writePackages())
}

func TestMakeImageGivesTheEngineTheCallersTag(t *testing.T) {
	const image = "env -u MAKEFLAGS make image VERSION=v1.2.3 BUILT=none pack=true DOCKER="
	contains(t, sh(t, image+"echo"), "load -i bin/parterre_1.2.3_image.tar\ntag parterre:1.2.3 parterre:v1.2.3")
	sh(t, "! "+image+"false")
}

func TestARealRelease(t *testing.T) {
	if *realRelease == "" {
		t.Skip("make check-release runs it")
	}
	version, notices := versionOf(t, *realRelease), read(t, *realRelease+"/"+noticesFile)
	sbom, sold := sh(t, `cat "$1"/*.cdx.json`, *realRelease), 0
	for _, u := range unpack(t, *realRelease) {
		isNative := u.system == runtime.GOOS && u.arch == runtime.GOARCH
		programs, _ := filepath.Glob(u.bin + "/parterre*")
		for _, program := range programs {
			info, err := buildinfo.ReadFile(program)
			must(t, err)
			contains(t, info.String(), "GOOS="+u.system, "GOARCH="+u.arch, "CGO_ENABLED=0", "vcs.modified=false",
				"hashicorpmetrics")
			for _, m := range info.Deps {
				contains(t, notices, "\n"+m.Path+" "+m.Version+"\n")
				contains(t, sbom, "pkg:golang/"+m.Path+"@")
			}
			contains(t, sbom, sh(t, `sha256sum <"$1"`, program)[:64])
		}
		if isNative {
			saysVersion(t, u.bin, "v"+version, services...)
			t.Run(filepath.Base(u.from), func(t *testing.T) { sellTicket(t, u.bin) })
			sold++
		}
	}
	if sold == 0 {
		t.Error("the release has no programs for this machine")
	}
}

// unpacked is an archive, a package or an image on the disk.
type unpacked struct {
	platform
	from, bin, doc string
}

func versionOf(t *testing.T, dir string) string {
	return sh(t, `jq -r .metadata.component.version "$1"/*.cdx.json`, dir)
}

// unpack reads a release with the programs of its users, and checks all but the contents of its programs.
func unpack(t *testing.T, dir string) (all []unpacked) {
	sh(t, `cd "$1"; sha256sum --check --strict SHA256SUMS; [ $(ls | wc -l) = $(($(wc -l <SHA256SUMS) + 1)) ]`, dir)
	version := versionOf(t, dir)
	prefix := dir + "/parterre_" + version + "_"
	checkSBOM(t, prefix+"sbom.cdx.json")
	contains(t, sh(t, `cd "$1"; echo {} >package.json; npm install --offline --no-audit --no-fund "$2"/*.tgz
		node -e 'import("@parterre/client"); import("@parterre/seatmap")'
		ls node_modules/@parterre/{client,seatmap}/LICENSE; npm ls`, t.TempDir(), dir),
		"@parterre/client@"+version, "@parterre/seatmap@"+version)
	for _, p := range allPlatforms() {
		archive, root := prefix+p.system+"_"+p.arch+".tar.gz", t.TempDir()
		if _, err := os.Stat(archive); err != nil { // PLATFORMS left it out
			continue
		}
		sh(t, `tar -xpzf "$1" -C "$2" --strip-components 1; ls "$2"/deploy/systemd/parterre.service`, archive, root)
		images := sh(t, `grep -h image: "$1"/deploy/*/*.yaml | grep -o 'parterre:[^ }]*' | sort -u`, root)
		if images != "parterre:"+version {
			t.Errorf("the manifests of %s name %q", archive, images)
		}
		all = append(all, unpacked{p, archive, root, root})
		if p.system != "linux" {
			continue
		}
		for ending, open := range map[string]func(t *testing.T, file, version, arch string) string{
			p.arch + ".deb": unpackDeb, p.arch + ".rpm": unpackRPM, "image.tar": unpackImage,
		} {
			root := open(t, prefix+ending, version, p.arch)
			all = append(all, unpacked{p, prefix + ending, root + "/usr/bin", root + "/usr/share/doc/parterre"})
		}
	}
	for _, u := range all {
		sh(t, `cmp "$1/$3" "$2/$3"; cmp LICENSE "$1/LICENSE" || cmp LICENSE "$1/copyright"`, u.doc, dir, noticesFile)
		for _, name := range services {
			contains(t, sh(t, `stat -c %a "$1" "$2"`, u.bin+"/"+name, u.doc+"/"+noticesFile), "755\n644")
		}
	}
	return all
}

func unpackDeb(t *testing.T, file, version, arch string) (root string) {
	root = t.TempDir()
	contains(t, sh(t, `dpkg-deb --extract "$1" "$2"; dpkg-deb --field "$1"`, file, root),
		"Version: "+strings.ReplaceAll(version, "-", "~")+"\n", "Architecture: "+arch, "ca-certificates")
	sh(t, `for unit in deploy/systemd/*.{service,timer}; do ls "$1/usr/lib/systemd/system/${unit##*/}"; done`, root)
	return root
}

func unpackRPM(t *testing.T, file, version, arch string) (root string) {
	root = t.TempDir()
	contains(t, sh(t, `rpm --dbpath "$2/db" --checksig "$1"; rpm2archive - <"$1" | tar -xpz -C "$2"
		rpm --dbpath "$2/db" -qp --queryformat '%{VERSION} %{ARCH} %{BUILDHOST}' "$1"`, file, root),
		"digests OK", fmt.Sprintf("%s %s localhost",
			strings.ReplaceAll(version, "-", "~"), map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[arch]))
	return root
}

func unpackImage(t *testing.T, file, version, arch string) (root string) {
	dir := t.TempDir()
	contains(t, sh(t, `cd "$1"; skopeo --override-arch $4 copy --quiet "oci-archive:$2:$3" oci:one:it
		umoci unpack --rootless --image one:it bundle; skopeo inspect --config oci:one:it | jq -c .
		skopeo inspect --config "docker-archive:$2:parterre:$3" >/dev/null
		tar --numeric-owner -tvzf one/blobs/sha256/$(skopeo inspect oci:one:it | jq -r '.Layers[0][7:]') |
			awk '{ print $1, $2, $6 }'`, dir, file, version, arch),
		`"architecture":"`+arch, `"User":"65532:65532"`, `"Entrypoint":["/usr/bin/parterre"],"Cmd":["serve"]`,
		"drwx------ 65532/65532 data/", "drwxrwxrwt 0/0 tmp/")
	root = dir + "/bundle/rootfs"
	if !x509.NewCertPool().AppendCertsFromPEM([]byte(read(t, root+"/etc/ssl/certs/ca-certificates.crt"))) {
		t.Error("the image has no root certificates")
	}
	return root
}

// checkSBOM validates an SBOM against the standard's schema, and checks that its references lead somewhere.
func checkSBOM(t *testing.T, path string) {
	dir := sh(t, `go list -C tools -f '{{.Dir}}' github.com/CycloneDX/cyclonedx-go`) + "/schema/"
	load := func(path string) gojsonschema.JSONLoader { return gojsonschema.NewStringLoader(read(t, path)) }
	schemas := gojsonschema.NewSchemaLoader()
	must(t, schemas.AddSchemas(load(dir+"spdx.schema.json"), load(dir+"jsf-0.82.schemax.json")))
	schema, err := schemas.Compile(load(dir + "bom-1.6.schema.json"))
	must(t, err)
	result, err := schema.Validate(load(path))
	must(t, err)
	for _, fault := range result.Errors() {
		t.Errorf("SBOM: %.300s", fault)
	}
	sh(t, `jq -e '([.dependencies[].dependsOn[]] - [.components[]."bom-ref"]) == []' "$1"`, path)
}

func TestABadReleaseIsRefused(t *testing.T) {
	source := sh(t, "pwd")
	for _, c := range []struct{ before, args, want string }{
		{"", "", `VERSION is ""`},
		{"", "VERSION=1.0", `VERSION is "1.0". Give three numbers`},
		{"", "VERSION=01.0.0", "Give three numbers"},
		{"", "VERSION=1.0.0+5", "Give three numbers"},
		{"", `VERSION=1.0.0"`, "Give three numbers"},
		{"", "VERSION=1.0.0 PLATFORMS=windows/amd64", "PLATFORMS needs"},
		{"echo >>Makefile", "VERSION=1.0.0", "changes:\n M Makefile"},
		{"git config status.showUntrackedFiles no; touch new.go", "VERSION=v1.0.0-rc.1", "changes:\n?? new.go"},
		{"git update-ref refs/tags/v1.0.0 HEAD; commit", "VERSION=1.0.0", "v1.0.0 names another commit"},
		{"mkdir -p bin/release; touch bin/release/old", "VERSION=1.0.0", "bin/release is not empty"},
		{"rm -rf .git", "VERSION=1.0.0", "no git checkout"},
	} {
		t.Chdir(t.TempDir())
		sh(t, `tar -c -C "$1" Makefile .gitignore tools/{make,release,releases.txt} | tar -x; git init; git add .
			commit() { git -c user.name=Test -c user.email=a@b.test commit --no-gpg-sign --allow-empty -m Test; }
			commit; `+c.before, source)
		const list = "find . -name .git -prune -o -print | sort"
		before := sh(t, list)
		args := strings.Fields("-u VERSION -u MAKEFLAGS make release " + c.args)
		if _, err := output(exec.Command("env", args...)); err == nil || sh(t, list) != before {
			t.Errorf("%+v: it was accepted, or left files", c)
		} else {
			contains(t, err.Error(), c.want)
		}
	}
}
