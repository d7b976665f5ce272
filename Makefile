# Every task for users, operators and CI. Needs Go (the version in go.mod); `make lint` also needs npm.
# `make test` uses the race detector if it finds a C compiler, and warns otherwise.

GO      ?= go
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)

# hashicorpmetrics: without it Raft's own metrics are silently dropped.
# nomsgpack: leaves gin's own msgpack codec out; ours is vmihailenco's.
TAGS    := hashicorpmetrics,nomsgpack
# Without -trimpath, each checkout and each older release would compile all packages again, also those that tests build.
override export GOFLAGS := $(filter-out -trimpath,$(shell $(GO) env GOFLAGS)) -trimpath
# -w omits debug information, a fifth of the binary. Stack traces and profiles do not need it.
LDFLAGS := -w -X github.com/parterre/parterre/cmd/cli.version=$(VERSION)
# One profile for all programs: Go compiles a package once for each profile that it is built with.
BUILD   := -tags $(TAGS) -pgo=cmd/parterre/default.pgo -gcflags=all=-dwarf=false -ldflags "$(LDFLAGS)"
# Otherwise the compiler spends a fifth of its time collecting garbage. This setting takes about a gigabyte.
COMPILE := GOGC=400 $(GO) build $(BUILD)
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
# the oldest version that this one can be upgraded from
OLD       ?= 6faf4ee
RELEASES  ?= 6faf4ee 49a68660 85c52e85
TIMES     ?= 10
DOCKER    ?= docker
ARCH      ?= $(shell $(GO) env GOARCH)

# Packages whose tests start real nodes, as processes. The tests of cluster, raftlog and httpapi already run a node's
# code under the race detector. Here it would take half of all processor time, so only `make test-race` enables it.
# The shop's packages are among them, because its SQLite is written in Go and is slow under the race detector.
PROCESSES := ./cmd/parterre ./cmd/released ./cmd/parterre-bench ./cmd/parterre-shop/...

# Packages without goroutines, and the simulator, whose order of goroutines the race detector would shuffle.
# The others run in reverse order after actors, three at a time: the slowest begin first. Their tests mostly wait for
# elections and disks, so more of them run at once than there may be cores. `make lint` vets.
PURE := ./actors/seatmap/... ./actors/waitroom/... ./actors/command/... ./actors/chart/... ./actors/ops/... \
	./cluster/simulator ./raftlog/rebuild ./httpapi/roompage ./httpapi/seatmap/... ./docs \
	./bench/quality ./bench/report/... ./bench/trace ./bench/venue

# Less garbage collection costs memory, of which tests need little. By default the race detector waits a second at the end
# of each package, for races of remaining goroutines; few packages leave any.
TEST := env GOGC=400 GORACE=atexit_sleep_ms=100 $(GO) test -pgo=off -vet=off -tags $(TAGS) -count=1 -timeout 20m

.PHONY: all build test drill box-office test-concurrent test-processes test-without-race test-pure test-race test-browser test-fonts test-paper bench-browser npm test-proxies test-net-http lint demo run bench bench-long bench-go bench-http test-peers relay-kills load-check restart rejoin pgo chaos chaos-mixed upgrade gateways chaos-long availability simulate mutants model fuzz clean help

all: build

help: ## list the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 14

build: ## build bin/parterre, parterre-bench, parterre-compare, parterre-relay and parterre-faults
	$(call compile,$(PROGRAMS))
	@$(COMPILE) -o bin/$(FAULTS)

# compile builds programs into ./bin, and says so.
define compile
	@echo "Compiling $(notdir $1). The first time, Go fetches the modules and compiles for two or three minutes."
	@tools/with-progress env $(COMPILE) -o bin/ $1
endef

# Programs that are installed elsewhere must not need this machine's C library.
STATIC := CGO_ENABLED=0 GOOS=linux GOARCH=$(ARCH) $(COMPILE) -o bin/static/
# Package versions must increase, and commit hashes do not.
PACKAGE_VERSION ?= $(shell (git describe --tags 2>/dev/null || git log -1 --format=0.0.$$(git rev-list --count HEAD)+%h) | tr - +)

.PHONY: packages image test-deploy
packages: ## .deb and .rpm in ./bin, with the systemd unit; ARCH=arm64 for another processor
	$(STATIC) $(PROGRAMS)
	$(STATIC)$(FAULTS)
	@for format in deb rpm; do ARCH=$(ARCH) PACKAGE_VERSION=$(PACKAGE_VERSION) \
		$(GO) tool -modfile=tools/go.mod nfpm package -f deploy/packages/nfpm.yaml -p $$format -t bin/ || exit 1; done

image: ## the container image parterre:VERSION; needs Docker or something like it (DOCKER=podman)
	$(STATIC) ./cmd/parterre ./cmd/parterre-bench ./cmd/parterre-compare
	$(STATIC)$(FAULTS)
	$(DOCKER) build -f deploy/Dockerfile -t parterre:$(VERSION) .

test-deploy: ## the commands of OPERATIONS.md, alerts, panels and HAProxy with real nodes; needs root, promtool, haproxy, systemd, age
	deploy/check.sh
	$(GO) test -pgo=off -tags $(TAGS),deploy -count=1 -run 'TestDeploy' -v ./cmd/parterre

test: ## run all tests; concurrent packages run under the race detector
ifneq ($(HAVE_CC),yes)
	@echo "make test: no C compiler, so the race detector is OFF in this run"
endif
	@tools/test-env $(MAKE) --no-print-directory -j 4 test-concurrent test-processes test-without-race test-pure

test-concurrent:
	$(TEST) $(RACE) -p 3 -parallel 3 ./actors \
		$$($(GO) list -tags $(TAGS) ./... | grep -vxF "$$($(GO) list -tags $(TAGS) $(PURE) $(PROCESSES))" | sort -r)

test-processes:
	$(TEST) $(PROCESSES)

# These tests fail under the race detector: Raft reads a member's address while it changes, and a sync.Pool drops
# items at random.
test-without-race:
	$(TEST) -run 'MemberMoves|MembersMove|AllocatesNothing|AllocateNothing' ./cluster ./cluster/access ./bench/history

# CPU-bound tests run at low priority, so that they do not starve tests that wait for heartbeats.
test-pure:
	nice -n 19 $(TEST) $(PURE)

test-race: ## the tests that start real nodes, with nodes that run under the race detector
	$(TEST) -race -parallel 3 $(PROCESSES)

# Only the tests in browsers need axe-core.
MODULES := httpapi/seatmap/node_modules/.package-lock.json
$(MODULES): httpapi/seatmap/package-lock.json
	cd httpapi/seatmap && npm ci --no-audit --no-fund

test-browser: $(MODULES) ## the buyers' pages in headless Chromium; SHOTS=dir saves screenshots; needs npm, too
	@command -v chromium >/dev/null || command -v chromium-browser >/dev/null || command -v google-chrome >/dev/null || \
		{ echo "make test-browser: no Chromium in PATH (Debian: apt install chromium)"; exit 1; }
	node --test cmd/parterre-shop/internal/staff/decide_test.mjs
	SHOTS=$(SHOTS) $(GO) test -pgo=off -tags $(TAGS),browser -count=1 -timeout 20m -run Browser ./httpapi ./cmd/parterre-shop

MAILCHECK := tools/mail/node_modules/.package-lock.json
$(MAILCHECK): tools/mail/package-lock.json
	cd tools/mail && npm ci --no-audit --no-fund

test-paper: $(MAILCHECK) ## mails against caniemail's data, printed codes against a scanner; needs npm, poppler-utils, zbar-tools; SHOTS=dir
	SHOTS=$(SHOTS) $(GO) test -pgo=off -tags $(TAGS),paper -count=1 -run TestOtherPrograms ./cmd/parterre-shop

test-fonts: ## tickets in many scripts; needs fonts-noto-core, fonts-noto-cjk and poppler-utils; SHOTS=dir keeps the PDF
	SHOTS=$(SHOTS) $(GO) test -pgo=off -tags $(TAGS),fonts -count=1 ./cmd/parterre-shop/internal/pdf

bench-browser: ## frames a second of a stadium's seat map on a slow phone, and pages' time to first paint; needs a quiet machine
	$(GO) test -pgo=off -tags $(TAGS),browser -count=1 -run TestFramesOfAStadium -v ./httpapi -args -rounds 5
	$(GO) test -pgo=off -tags $(TAGS),browser -count=1 -run TestFirstPaint -v ./cmd/parterre-shop -args -rounds 9

drill: ## lose two disks and recover, lose all and restore the archive, restore a large cluster: 20,000 orders, 1,000 events
	$(TEST) -run TestDrill -v ./cmd/parterre -args -orders 20000 -large 1000

box-office: ## a large day at the box office, leaders killed meanwhile: 20,000 tickets at two gates, 1,000 carts, 5,000 moves
	$(GO) test -pgo=off -tags $(TAGS) -count=1 ./cmd/parterre -run 'TestTwoGates|TestCarts|TestAMovedEvent' -v -args -box-office

test-proxies: ## the examples of docs/STREAM.md and BOX-OFFICE.md with curl; streams through nginx and HAProxy
	@for tool in bash curl jq nginx haproxy; do command -v $$tool >/dev/null || \
		{ echo "make test-proxies: no $$tool in PATH (Debian: apt install curl jq nginx-light haproxy)"; exit 1; }; done
	$(GO) test -pgo=off -tags $(TAGS),proxies -count=1 -run 'Proxy|Shell|Terminal' ./httpapi ./cmd/parterre

test-net-http: ## the tests of the HTTP API once more, as with --fast-http=false: net/http serves all requests
	$(GO) test -pgo=off -tags $(TAGS) -count=1 ./httpapi -args -net-http

# Only the lint of JavaScript needs ESLint and TypeScript.
LINTERS := tools/js/node_modules/.package-lock.json
$(LINTERS): tools/js/package-lock.json
	@command -v npm >/dev/null || { echo "no npm in PATH (Debian: apt install npm)"; exit 1; }
	cd tools/js && npm ci --no-audit --no-fund

.PHONY: lint-js
lint-js: $(LINTERS) ## ESLint and the type checker for all TypeScript, and JavaScript that begins with // @ts-check; needs npm
	tools/js/lint

OTHERS := tools/js/tests/others/node_modules/.package-lock.json
$(OTHERS): tools/js/tests/others/package-lock.json
	cd tools/js/tests/others && npm ci --no-audit --no-fund

npm: $(LINTERS) ## pack @parterre/seatmap and @parterre/client into ./bin
	mkdir -p bin && rm -f bin/parterre-*.tgz
	for package in seatmap tsclient; do (cd httpapi/$$package && npm pack --silent --pack-destination ../../bin) || exit 1; done

.PHONY: test-npm
test-npm: npm $(OTHERS) ## both packages in Next.js, Deno, Bun and more; docs/OWN-SHOP.md and CLIENTS.md; needs Chromium and PostgreSQL
	$(call compile,./cmd/parterre ./cmd/parterre-relay)
	node --test --test-concurrency=1 --test-reporter=spec tools/js/tests/*.test.mjs

lint: lint-js ## formatting, vet, staticcheck (tools pinned in tools/go.mod), and lint-js
	@unformatted=$$(git ls-files '*.go' | xargs $(GO) tool -modfile=tools/go.mod gofumpt -l); \
		if [ -n "$$unformatted" ]; then echo "not gofumpt-ed:"; echo "$$unformatted"; exit 1; fi
	$(GO) vet -tags $(TAGS) ./...
	$(GO) tool -modfile=tools/go.mod staticcheck -tags $(TAGS) ./...
	$(GO) mod verify >/dev/null
	@for patch in tools/planted/*.patch cmd/parterre/testdata/*.patch; do git apply --check $$patch || exit 1; done

demo: ## three nodes, an arena sold out by 200 buyers, the leader killed half-way, the audit printed; DEMOFLAGS=--watch
	$(call compile,./cmd/parterre ./cmd/parterre-bench)
	./bin/parterre-bench demo $(DEMOFLAGS)

run: ## three nodes on loopback, data kept in ./data, until Ctrl-C
	$(call compile,./cmd/parterre)
	./bin/parterre dev --data $(DATA)

.PHONY: shop shop-kills shop-gates reports-agree reports-speed
shop: ## a shop to try: nodes, a season on sale, a payment page and a mailbox, until Ctrl-C; SHOPFLAGS="--seats 2000"
	$(call compile,./cmd/parterre ./cmd/parterre-shop)
	./bin/parterre-shop demo $(SHOPFLAGS)

shop-kills: ## 2,000 purchases while shop, nodes and database are killed, on SQLite and on PostgreSQL; about ten minutes
	for database in "" -postgres; do nice $(GO) test -pgo=off -tags $(TAGS),peers -count=1 -timeout 3h ./cmd/parterre-shop \
		-run TestMoney -v -args -purchases 2000 $$database || exit 1; done

.PHONY: shop-codes shop-waiting
shop-codes: ## 1,000 carts want a code of 100 uses at two shops, one of which is killed; both databases
	for database in "" -postgres; do $(GO) test -pgo=off -tags $(TAGS),peers -count=1 ./cmd/parterre-shop \
		-run TestACodeInARush -v -args -carts 1000 $$database || exit 1; done

COMEBACK ?= 10m
shop-waiting: ## 5,000 people join a waiting list at once, and 200 places come back within COMEBACK while programs hunt
	$(GO) test -pgo=off -tags $(TAGS) -count=1 -timeout 3h ./cmd/parterre-shop -run TestTheLineGets -v -args -come-back $(COMEBACK)

.PHONY: shop-copying shop-database
COPYING := $(GO) test -pgo=off -tags $(TAGS),peers -count=1 -timeout 3h ./cmd/parterre-shop -run WhileTheShopCopies -v -args
shop-copying: ## how long purchases take while 100,000 places are sold elsewhere, and in a new shop on a million; both databases
	for database in "" -postgres; do $(COPYING) -sold-elsewhere 100000 $$database && \
		$(COPYING) -sold-elsewhere 1000000 -sold-before $$database || exit 1; done

shop-database: ## how long purchases stop when PostgreSQL falls silent or fails over, or another shop vanishes; needs pgbouncer
	$(GO) test -pgo=off -tags $(TAGS),peers -count=1 ./cmd/parterre-shop -run 'BuyersBuyAgain|OtherShopsGoOn' -v

shop-gates: ## two gates scan the same 20,000 tickets through the shop, one of them offline, while nodes are killed
	$(GO) test -pgo=off -tags $(TAGS),peers -count=1 -timeout 1h ./cmd/parterre-shop -run TestTwoGatesWhile -v -args -gate-tickets 20000

reports-agree: ## 10,000 purchases, returned, exchanged and passed on while prices change: the money agrees to the cent
	nice $(GO) test -pgo=off -tags $(TAGS) -count=1 -timeout 3h ./cmd/parterre-shop/internal/reports \
		-run TestTheMoneyAgrees -v -args -purchases 10000

reports-speed: ## how long reports over 5 million orders take on PostgreSQL; needs a quiet machine
	$(GO) test -pgo=off -tags $(TAGS),peers -count=1 -timeout 3h ./cmd/parterre-shop/internal/reports \
		-run TestReportsOverManyOrders -v -args -sold 5000000

.PHONY: record compare
record: ## the on-sale of 15 November 2022 to scale, on a live page; about eleven minutes; RECORDFLAGS="--scale 25"
	$(call compile,./cmd/parterre ./cmd/parterre-bench)
	./bin/parterre-bench tour bench/tour/2022-11-15.yaml $(RECORDFLAGS)

compare: ## the headline table on this machine beside the published one, with a page; BESIDE=49a68660 adds that version
	$(call compile,./cmd/parterre ./cmd/parterre-compare)
	$(if $(BESIDE),PGO=auto tools/with-old $(BESIDE) )./bin/parterre-compare --headline --report $(BENCHOUT) \
		$(COMPAREFLAGS) $(if $(BESIDE),--old-binary)

bench: build ## Parterre beside the usual alternatives in under 10 minutes, with a page in ./bench-report
	./bin/parterre-bench compare --short --report $(BENCHOUT)

bench-long: build ## the long comparison: an on-sale replayed, then all peers and the version BESIDE in ROUNDS rounds of 5 s; over an hour
	./bin/parterre-bench trace --venue arena --seats 30000 --users-per-ticket 20 --seed 7 --out $(BENCHOUT).trace
	./bin/parterre-bench replay --trace $(BENCHOUT).trace --speed 1 --until 5m --report $(BENCHOUT)/opening
	./bin/parterre-bench replay --trace $(BENCHOUT).trace --speed 10 --report $(BENCHOUT)/replay
	PGO=auto tools/with-old $(or $(BESIDE),49a68660) ./bin/parterre-bench compare --rounds $(ROUNDS) --report $(BENCHOUT)/compare --old-binary
	./bin/parterre-bench report --in $(BENCHOUT)/opening/run.json --in $(BENCHOUT)/replay/run.json --in $(BENCHOUT)/compare/run.json \
		--out $(BENCHOUT)

bench-go: ## Go benchmarks of the seat map, the codec, the actors and the core pipeline
	$(GO) test -tags $(TAGS) -run '^$$' -bench . -benchmem -benchtime $(BENCHTIME) \
		./actors/... ./raftlog/... ./cluster/... ./httpapi/...

bench-http: build ## orders/s over HTTP on three processes, 64 and 256 connections, both log stores
	./bin/parterre-bench orders

test-peers: ## a short run of every peer that is installed here (PostgreSQL, Redis, etcd), and relay and shop with PostgreSQL and pgbouncer
	$(GO) test -tags $(TAGS),peers -count=1 ./bench/peers/... ./bench/compare/...
	$(GO) test -pgo=off $(RACE) -tags $(TAGS),peers -count=1 ./cmd/parterre-relay/...
	$(GO) test -pgo=off -tags $(TAGS),peers -count=1 ./cmd/parterre-shop/internal/sale ./cmd/parterre-shop/internal/notify \
		./cmd/parterre-shop/internal/reports -args -postgres
	$(GO) test -pgo=off -tags $(TAGS),peers -count=1 ./cmd/parterre-shop -run 'Check|Codes|GiftCards|WaitingList|Staff|Organiser|Letters|Members|Season|Tickets|Portions|Released' -args -postgres

relay-kills: ## the relay killed 400 times while it copies 200,000 orders, nodes and PostgreSQL killed, too; about half an hour
	nice $(GO) test -pgo=off -tags $(TAGS),peers -count=1 -timeout 3h ./cmd/parterre-relay \
		-run TestARelayThatIsKilled -v -args -orders 200000 -kills 400

load-check: build ## the scripts of examples/load against three nodes; needs wrk, locust, jmeter and k6, or SKIP="k6 …"
	SKIP="$(SKIP)" examples/load/check.sh

restart: build ## all three nodes killed and started again with 1,000 events of 30,000 seats; time until all are ready
	./bin/parterre-bench restart $(RESTARTFLAGS)

rejoin: build ## replace a lost node under load: p99 before and meanwhile, time to catch up
	./bin/parterre-bench rejoin $(REJOINFLAGS)

pgo: build ## profile the nodes under load and keep the profile that `make build` uses for PGO
	rm -rf bin/profiles && mkdir -p bin/profiles
	./bin/parterre-bench orders --rounds 1 --audit=false --profiles bin/profiles
	./bin/parterre-bench orders --by msgpack:4096 --rounds 1 --profiles bin/profiles
	./bin/parterre-bench orders --by stream:64 --rounds 1 --log-store wal --profiles bin/profiles
	$(GO) tool pprof -proto bin/profiles/*.pprof > cmd/parterre/default.pgo

chaos: build ## ten minutes of faults on three real processes, checked; CHAOSFLAGS="--seed 7 --minutes 60"
	./bin/parterre-bench chaos --minutes 10 $(CHAOSFLAGS)

chaos-mixed: build ## the same on two versions: most nodes start on the commit OLD and are upgraded half-way
	tools/with-old $(OLD) ./bin/parterre-bench chaos --minutes 10 $(CHAOSFLAGS) --old-binary

.PHONY: endurance
endurance: ## unreliable clients against node, shop and relay, with the real timeouts; up to 25 minutes
	@[ "$$(uname)" = Linux ] || { echo "make endurance: it needs Linux"; exit 1; }
	$(TEST) -timeout 1h -v ./cmd/parterre-shop/internal/endurance -args -real-timeouts

.PHONY: freeze
freeze: ## one of three nodes frozen for 20 s under load, 20 times, then all for a minute: the longest wait; about ten minutes
	$(GO) test -pgo=off -tags $(TAGS) -count=1 -timeout 1h ./cmd/parterre -run TestAFrozenNode -v -args -freezes 20

upgrade: ## three nodes of each release upgraded under load: one by one, back again, and all at once; RELEASES=6faf4ee
	for release in $(RELEASES); do tools/with-old $$release $(GO) test -pgo=off -tags $(TAGS) -count=1 ./cmd/parterre \
		-run 'TestAnUpgrade|TestPromise2_' -v -args -old || exit 1; done

.PHONY: release-fixtures
RECORD = $(GO) test -pgo=off -count=1 -timeout 30m -run '^TestRecordRelease'
RECORDED = -args -record $(RELEASE) -programs $(CURDIR)/bin -source $(CURDIR)
release-fixtures: build ## at a release: record its answers and stored data as fixtures; RELEASE=name; needs PostgreSQL and Chromium
	@[ -n "$(RELEASE)" ] || { echo "make release-fixtures: name the release, as RELEASE=v1.0.0"; exit 1; }
	$(GO) build $(BUILD) -o bin/ ./cmd/parterre-shop
	$(RECORD) -tags $(TAGS),peers,browser ./cmd/parterre ./cmd/parterre-relay ./cmd/parterre-shop $(RECORDED)
	$(RECORD)Shop -tags $(TAGS),peers ./cmd/parterre-shop $(RECORDED) -postgres
	$(RECORD) -tags $(TAGS) ./cmd/released $(RECORDED)
	$(GO) test -pgo=off -count=1 -run TestListFrozenFiles -tags $(TAGS) ./cmd/released $(RECORDED)

.PHONY: clocks
clocks: ## one clock steps, drifts or boots in another year, 50 times each on the leader and on a follower; five minutes
	$(TEST) -parallel 10 -run TestOneWrongClock -v ./cmd/parterre -args -clock-tries 50

gateways: ## five gateways join and leave by themselves while seats are sold
	$(GO) test -pgo=off -tags $(TAGS) -count=1 ./cmd/parterre -run TestGatewaysCome -v -args -gateways 5

chaos-long: build ## the long run: ten times ten minutes, both log stores, three and five nodes; sums in CHAOSOUT
	tools/chaos-long $(CHAOSOUT)

availability: build ## each kind of fault alone, TIMES times: the gap, and the requests that failed; AVAILABILITYFLAGS="--faults kill-leader"
	./bin/parterre-bench chaos --availability $(TIMES) --faults all $(AVAILABILITYFLAGS)

simulate: ## a thousand simulated runs of a cluster, each from its seed, in two processes; long random runs of the seat map
	$(GO) test -pgo=off -tags $(TAGS) -count=1 ./cluster/simulator -run 'TestSimulate$$' -v -seeds 1000 -duration 2m -processes 2 -timeout 3h
	$(GO) test -pgo=off -tags $(TAGS) -count=1 ./cluster/simulator -run TestASeedGivesTheSameRun -repeat-seeds 40 -timeout 3h
	$(GO) test -pgo=off -tags $(TAGS) -count=1 ./actors/seatmap -run 'Optimum|RandomHistories' -times 40 -timeout 3h

mutants: build ## builds with planted bugs, each of which the check must find
	tools/mutants

model: ## the protocol's state-space model, checked exhaustively, and its mutants; needs spin and a C compiler
	docs/model/run.sh

fuzz: ## every decoder that faces a network or a disk, FUZZTIME each
	@for package in $$($(GO) list -tags $(TAGS) ./...); do \
		for target in $$($(GO) test -tags $(TAGS) -list '^Fuzz' $$package | grep '^Fuzz'); do \
			echo "== $$package $$target"; \
			$(GO) test -tags $(TAGS) -run '^$$' -fuzz "^$$target$$" -fuzztime $(FUZZTIME) $$package || exit 1; \
		done; \
	done

clean: ## remove build output
	rm -rf bin
