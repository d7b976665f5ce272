# Packages, and what a release needs. The Makefile includes this file.

##@ Packages and releases
.PHONY: packages image npm test-en16931 release-fixtures pgo

# Programs that are installed elsewhere must not need this machine's C library.
STATIC := CGO_ENABLED=0 GOOS=linux GOARCH=$(ARCH) $(COMPILE) -o bin/static/
# Package versions must increase, and commit hashes do not.
PACKAGE_VERSION ?= $(shell (git describe --tags 2>/dev/null || git log -1 --format=0.0.$$(git rev-list --count HEAD)+%h) | tr - +)

packages: ## .deb and .rpm in ./bin, with the systemd units; ARCH=arm64; BUILT=dir packs the programs there
ifndef BUILT
	$(STATIC) $(PROGRAMS) ./cmd/parterre-shop
	$(STATIC)$(FAULTS)
endif
	@mkdir -p bin
	@for format in deb rpm; do BUILT=$(or $(BUILT),bin/static) ARCH=$(ARCH) PACKAGE_VERSION=$(PACKAGE_VERSION) \
		$(GO) tool -modfile=tools/go.mod nfpm package -f deploy/packages/nfpm.yaml -p $$format -t bin/ || exit 1; done

image: ## the container image parterre:VERSION; needs Docker or something like it (DOCKER=podman)
	$(STATIC) ./cmd/parterre ./cmd/parterre-bench ./cmd/parterre-compare
	$(STATIC)$(FAULTS)
	$(DOCKER) build -f deploy/Dockerfile -t parterre:$(VERSION) .

npm: $(LINTERS) ## pack @parterre/seatmap and @parterre/client into ./bin
	mkdir -p bin && rm -f bin/parterre-*.tgz
	for package in seatmap tsclient; do (cd httpapi/$$package && npm pack --silent --pack-destination ../../bin) || exit 1; done

# No package has the standard's rules, so make test-all checks a schema and the rules that the tests restate.
test-en16931: ## e-invoices against the standard's own schema and rules; EN16931=a copy of ConnectingEurope/eInvoicing-EN16931; needs libxml2-utils, libsaxonhe-java
	EN16931="$(abspath $(EN16931))" $(call tagged,en16931)

RECORD = $(GO) test -pgo=off -count=1 -timeout 30m -run '^TestRecordRelease'
RECORDED = -args -record $(RELEASE) -programs $(CURDIR)/bin -source $(CURDIR)
release-fixtures: build ## at a release: record its answers and stored data as fixtures; RELEASE=commit; needs PostgreSQL and Chromium
	@[ -n "$(RELEASE)" ] || { echo "make release-fixtures: give RELEASE=commit, as tools/releases.txt writes it"; exit 1; }
	$(RECORD) -tags $(TAGS),peers,browser ./cmd/parterre ./cmd/parterre-relay ./cmd/parterre-shop $(RECORDED)
	$(RECORD)Shop -tags $(TAGS),peers ./cmd/parterre-shop $(RECORDED) -postgres
	$(RECORD) -tags $(TAGS) ./cmd/released $(RECORDED)
	$(GO) test -pgo=off -count=1 -run TestListFrozenFiles -tags $(TAGS) ./cmd/released $(RECORDED)

pgo: build ## profile the nodes under load and keep the profile that `make build` uses for PGO
	rm -rf bin/profiles && mkdir -p bin/profiles
	./bin/parterre-bench orders --rounds 1 --audit=false --profiles bin/profiles
	./bin/parterre-bench orders --by msgpack:4096 --rounds 1 --profiles bin/profiles
	./bin/parterre-bench orders --by stream:64 --rounds 1 --log-store wal --profiles bin/profiles
	$(GO) tool pprof -proto bin/profiles/*.pprof > cmd/parterre/default.pgo
