# `make help` lists the usual targets, and `make help-all` those of tools/make, too.
# Needs Go (see go.mod); `make lint` also needs Node.js 26, npm, ShellCheck and the tools of the one-file clients.
# `make test` uses the race detector if it finds a C compiler, and warns otherwise.

GO      ?= go
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)

# hashicorpmetrics: without it Raft's own metrics are silently dropped.
# nomsgpack: leaves gin's own msgpack codec out; ours is vmihailenco's.
TAGS    := hashicorpmetrics,nomsgpack
# Go compiles a package once for each set of flags, so all builds share these, also those that tests start. Without
# -trimpath, each checkout and each older release would compile all packages again.
SHARED  := -trimpath -gcflags=all=-dwarf=false
override export GOFLAGS := $(filter-out $(SHARED),$(shell $(GO) env GOFLAGS)) $(SHARED)
# -w omits debug information, a fifth of the binary. Stack traces and profiles do not need it.
LDFLAGS := -w -X github.com/parterre/parterre/cmd/cli.version=$(VERSION)
# One profile for all programs: Go compiles a package once for each profile that it is built with.
PROFILE := cmd/parterre/default.pgo
BUILD    = -tags $(TAGS) -pgo=$(PROFILE) -ldflags "$(LDFLAGS)"
# Otherwise the compiler spends a fifth of its time collecting garbage. This setting takes about a gigabyte.
COMPILE  = GOGC=400 $(GO) build $(BUILD)
# Programs that are neither measured nor shipped need no profile, and so share their packages with the tests.
demo shop run npm-tests deploy-programs: PROFILE := off
# The node that chaos breaks: parterre with a disk and a clock that misbehave on purpose.
FAULTS   := parterre-faults -tags $(TAGS),faults ./cmd/parterre
PROGRAMS := ./cmd/parterre ./cmd/parterre-bench ./cmd/parterre-compare ./cmd/parterre-relay

# The race detector needs cgo, hence a C compiler.
HAVE_CC := $(shell command -v $${CC:-cc} >/dev/null 2>&1 && echo yes)
ifeq ($(HAVE_CC),yes)
RACE := -race
else
export CGO_ENABLED := 0
endif

FUZZTIME  ?= 20s
BENCHTIME ?= 3s
DATA      ?= data
BENCHOUT  ?= bench-report
ROUNDS    ?= 5
CHAOSOUT  ?= chaos-report
# OLD, RELEASES, BESIDE and RUSHBUILD take a release's number or a commit.
NUMBERS   := $(shell awk '/^[0-9]/ { print $$1 }' tools/releases.txt)
OLD       ?= $(firstword $(NUMBERS))
RELEASES  ?= $(NUMBERS)
TIMES     ?= 10
DOCKER    ?= docker
ARCH      ?= $(shell $(GO) env GOARCH)

# Packages whose tests start real nodes, as processes. The tests of cluster, raftlog and httpapi already run a node's
# code under the race detector. Here it would take half of all processor time, so only `make test-race` enables it.
# The shop's packages are among them, because its SQLite is written in Go and is slow under the race detector.
PROCESSES := ./cmd/parterre $(addprefix ./cmd/parterre/internal/,node ctl setup) ./cmd/released ./cmd/parterre-bench \
	./cmd/parterre-shop/...

# Packages without goroutines, and the simulator, whose order of goroutines the race detector would shuffle.
PURE := ./actors/seatmap/... ./actors/waitroom/... ./actors/command/... ./actors/chart/... ./actors/ops/... \
	./actors/internal/leveltest ./actors/pages ./cluster/simulator ./raftlog/rebuild ./httpapi/roompage ./httpapi/seatmap/... ./docs \
	./bench/quality ./bench/report/... ./bench/trace ./bench/venue

# Less garbage collection costs memory, of which tests need little. By default the race detector waits a second at the end
# of each package, for races of remaining goroutines; few packages leave any. Compiler and linker give way to running tests.
# `make lint` vets.
GOTEST := env GOGC=400 GORACE=atexit_sleep_ms=100 $(GO) test -toolexec nice -pgo=off -vet=off -tags $(TAGS) -timeout 20m
# TEST always runs its tests. CACHED repeats a package's last result if its inputs are the same, unless AFRESH=yes.
TEST   := $(GOTEST) -count=1
CACHED := $(if $(AFRESH),$(TEST),$(GOTEST))

all: build
.PHONY: all

##@ Every day
.PHONY: build test lint demo run shop

build: ## all programs, into ./bin
	$(call compile,$(PROGRAMS) ./cmd/parterre-shop)
	@$(COMPILE) -o $(INTO)/$(FAULTS)

# compile builds programs into ./bin, and says so.
INTO := bin
define compile
	@echo "Compiling $(notdir $1). The first time, Go fetches the modules and compiles for two or three minutes."
	@tools/with-progress env $(COMPILE) -o $(INTO)/ $1
endef

test: ## the tests that need only Go; concurrent packages run under the race detector; AFRESH=yes reuses no result
ifneq ($(HAVE_CC),yes)
	@echo "make test: no C compiler, so the race detector is OFF in this run"
endif
	@tools/test-env $(MAKE) --no-print-directory -j 4 test-concurrent test-processes test-without-race test-pure
	@echo "make test passed. Left to make test-all: PostgreSQL, browsers, npm, paper, fonts, proxies, deploy files," \
		"packages, Stripe, older releases' programs and Go names, races, storms and kills in the shop." \
		"Left to make soak: long runs."

# Every build tag that a file names, but those of systems. The tools are pinned in tools/go.mod.
ALLTAGS = $(TAGS)$(shell git grep -h --untracked '^//go:build ' '*.go' | cut -d' ' -f2- | grep -oE '[a-z0-9_]+' | sort -u | \
	grep -vxE 'linux|unix|darwin|freebsd|windows|race|ignore' | sed 's/^/,/' | tr -d '\n')
UNFOLD = git ls-files '*.go' ':!*/testdata/*' | sed 's|^|../|' | xargs $(GO) run -C tools ./unfold
lint: lint-js lint-oldest lint-shell ## formatting, folded statements, unchecked errors, the documents' width, vet and staticcheck with every build tag, the scripts and the one-file clients
	@unformatted=$$(git ls-files '*.go' | xargs $(GO) tool -modfile=tools/go.mod gofumpt -l) || exit 1; \
		if [ -n "$$unformatted" ]; then echo "not gofumpt-ed:"; echo "$$unformatted"; exit 1; fi
	$(UNFOLD)
	tools/line-width
	@! git grep -nE '\b[tb]b?\.Skip(f|Now)?\(' '*.go' | grep -vE 'make [a-z]|root|kernel|net/http' || \
		{ echo "A test fails if it lacks a tool. It may skip if it names its make target, or needs root or a kernel."; exit 1; }
	GOGC=400 $(GO) vet -pgo=off -tags $(ALLTAGS) ./...
	GOGC=200 $(GO) tool -modfile=tools/go.mod staticcheck -tags $(ALLTAGS) ./...
	cd tools && $(GO) vet ./release ./unfold && $(GO) tool staticcheck ./release ./unfold && $(GO) test ./unfold
	$(GO) mod verify >/dev/null
	@for patch in tools/planted/*.patch cmd/parterre/testdata/*.patch; do git apply --check $$patch || exit 1; done
	tools/js/tests/clients/lint

demo: ## three nodes, an arena sold out by 200 buyers, the leader killed half-way, the audit printed; DEMOFLAGS=--watch
	$(call compile,./cmd/parterre ./cmd/parterre-bench)
	./bin/parterre-bench demo $(DEMOFLAGS)

run: ## three nodes on loopback with an example event, data kept in ./data, until Ctrl-C
	$(call compile,./cmd/parterre)
	./bin/parterre dev --example --data $(DATA)

shop: ## a shop to try: nodes, a season on sale, a payment page and a mailbox, until Ctrl-C; SHOPFLAGS="--seats 2000"
	$(call compile,./cmd/parterre ./cmd/parterre-shop)
	./bin/parterre-shop demo $(SHOPFLAGS)

##@ Now and then
.PHONY: test-all soak reference docs format clean help help-all lint-js lint-oldest lint-shell
.PHONY: test-concurrent test-processes test-without-race test-pure

# With more parts at a time, each test takes longer, and meanwhile its shop and nodes use processor time for polling.
test-all: ## the tests that need more than Go, two parts at a time; .ci/install installs what they need
	@MAKE=$(MAKE) tools/test-env tools/run-targets 2 90m $(PARTS)

soak: ## before a release: all checks and long tests, for several hours; SOAK="fuzz model" runs only those
	@MAKE=$(MAKE) AFRESH=yes tools/run-targets 1 4h $(foreach name,$(SOAK),$(if $(filter $(name),$(ROWS)),soak.)$(name))

# One package at a time, since several write into one page.
reference: ## rewrite the manual's commands, settings, metrics, limits, tables and errors from the code
	$(TEST) -p 1 -run '^TestReferenceOf' $$(git grep -l --untracked '^func TestReferenceOf' '*_test.go' | \
		sed 's|^|./|; s|/[^/]*$$||' | sort -u) -args -write-reference

SITE := tools/site/node_modules/.package-lock.json
$(SITE): tools/site/package-lock.json
	$(need_npm)
	cd tools/site && npm ci --no-audit --no-fund --ignore-scripts

docs: $(SITE) ## the manual as a site with search, into bin/docs; needs npm; DOCSBASE=/manual/ if it is served below a path
	cd tools/site && node_modules/.bin/vitepress build --base $(DOCSBASE:%/=%)/
	@echo "To read it: python3 -m http.server --bind 127.0.0.1 --directory bin/docs"

format: ## format the Go files, and give each statement a line of its own
	$(UNFOLD) -w
	git ls-files '*.go' | xargs $(GO) tool -modfile=tools/go.mod gofumpt -w

clean: ## remove build output
	rm -rf bin

# list_targets prints the targets of some files, in their groups.
list_targets = @awk -F ':.*\#\# ' '/^\#\#@ / { printf "\n%s\n", substr($$0, 5) } \
	/^[a-z0-9-]+:.*\#\# / { printf "  %-16s %s\n", $$1, $$2 }' $1

help: ## the usual targets
	$(call list_targets,$(firstword $(MAKEFILE_LIST)))

help-all: ## all targets: also releases, the parts of test-all, long tests and measurements
	$(call list_targets,$(MAKEFILE_LIST))
	@printf '\nMore long tests, for make soak SOAK=name\n'
	@awk '/^## / { help = substr($$0, 4) } /^soak\./ { printf "  %-16s %s\n", substr($$1, 6), help }' tools/make/soak.mk

# Only the lint of JavaScript needs ESLint and TypeScript.
LINTERS := tools/js/node_modules/.package-lock.json
$(LINTERS): tools/js/package-lock.json
	$(need_npm)
	cd tools/js && npm ci --no-audit --no-fund

lint-js: $(LINTERS) $(SITE) ## ESLint and the type checker for all TypeScript, and JavaScript that begins with // @ts-check; needs npm
	tools/js/lint

lint-oldest: $(LINTERS) ## all served scripts, styles and pages against the features of iOS 15; needs npm
	node --test tools/js/oldest/oldest.test.mjs

# Scripts from before ShellCheck.
UNCHECKED := deploy/check.sh deploy/packages docs/contributing/model examples/load tools/chaos-long tools/js/lint \
	tools/mutants tools/test-env tools/with-old tools/with-progress
lint-shell: ## ShellCheck for shell scripts, and actionlint for GitHub's workflow
	@command -v shellcheck >/dev/null || { echo "no shellcheck in PATH (Debian: apt install shellcheck)"; exit 1; }
	git grep -nE --untracked '^#!.*[/ ](ba)?sh$$' -- $(UNCHECKED:%=:!%) | sed -n 's/:1:#!.*//p' | xargs shellcheck
	$(GO) tool -modfile=tools/go.mod actionlint

# These tests of httpapi go through large tables or bodies. Under the race detector they take ten times as long, and
# stall the other tests' nodes.
TABLES := ContractIsValid|ExamplesOfTheContract|EveryRouteNeedsIts|UnpaidPlacesTakeABounded|TheOrderOfFieldsNever|ChartOf17MiB

# The slowest packages begin first. Their tests mostly wait for elections and disks, so more of them run at once than
# there may be cores.
test-concurrent:
	$(CACHED) $(RACE) -p 3 -parallel 4 -skip '$(TABLES)' ./cluster ./raftlog ./httpapi ./httpapi/client ./bench/many \
		$$($(GO) list -tags $(TAGS) ./... | grep -vxF "$$($(GO) list -tags $(TAGS) $(PURE) $(PROCESSES))")

# The slowest tests of the shop's packages sale, recovery and notices. test-postgres runs them on both databases.
STORM_NAMES := KilledAtEveryCall|TheBooksOfAStorm|The(Database|Cluster)OfLastNight
STORMS      := ^Test($(STORM_NAMES))$$

# This test walks the whole repository. It runs apart, so that a change elsewhere leaves its package's result cached.
READS_ALL := ^TestCommandsInTheDocumentsAreThere$$

# The slowest packages begin first.
test-processes:
	$(CACHED) -p 3 -parallel 4 -skip '$(STORMS)|$(READS_ALL)' ./cmd/parterre ./cmd/parterre-bench \
		./$(SHOP)/internal/tests/endurance $(WHOLE_SHOP:%=./%/...) $(PROCESSES)

# The other tests here fail under the race detector: Raft reads a member's address while it changes, and a sync.Pool
# drops items at random.
test-without-race:
	$(CACHED) -run 'MemberMoves|MembersMove|AllocatesNothing|AllocateNothing|AllocatesLittle|$(TABLES)' \
		./httpapi ./cluster ./cluster/access ./bench/history ./bench/replay

# CPU-bound tests run at low priority, so that they do not starve tests that wait for heartbeats. At the lowest, they
# would time out on a busy machine. With -exec nice, Go would cache no result.
test-pure:
	nice $(CACHED) -toolexec '' $(PURE)
	$(CACHED) -run '$(READS_ALL)' ./cmd/parterre

include $(addprefix tools/make/,release.mk tests.mk long.mk soak.mk measure.mk)
