# Tests that `make test` leaves out. Most need more than Go. The Makefile includes this file.

# The parts of `make test-all`, the longest first.
PARTS := test-postgres test-shop-race test-browser test-npm upgrade test-deploy test-hosts chaos-short test-ledger \
	test-net-http test-proxies test-paper test-api test-release test-site test-other-peers test-fonts test-stripe \
	test-build

##@ The parts of test-all; .ci/install installs what they need
.PHONY: $(PARTS) npm-tests test-peers deploy-programs deploy-image test-compose test-kubernetes test-grow

SHOP := cmd/parterre-shop
# The folders whose tests run a whole shop.
WHOLE_SHOP := $(addprefix $(SHOP)/internal/,tests/e2e commands app)

# tagged runs the tests of the files with a build tag, and no others. A second argument limits it to some folders.
tagged        = $(TEST) -tags $(TAGS),$1 $$(tools/tagged-tests $1 $2)
tagged_cached = $(CACHED) -tags $(TAGS),$1 $$(tools/tagged-tests $1 $2)

# unless_unchanged stands before a check of the core. Its argument names further packages that the check reads.
unless_unchanged = $(if $(SHOTS),,GO=$(GO) TAGS=$(ALLTAGS) tools/unless-unchanged \
	$$($(GO) list -tags $(ALLTAGS) ./... | grep -vE '/$(SHOP)|/docs$$') $1 --)

# With the profile, all packages would be compiled once more. make soak and releases do that.
test-build: ## make build without the profile, unless it has passed with the same core
	$(call unless_unchanged) $(MAKE) --no-print-directory build PROFILE=off INTO=bin/test-build

test-site: ## make docs, unless it has passed with the same files
	$(call unless_unchanged,./docs) $(MAKE) --no-print-directory docs

test-api: ## the exported Go names against those of every release, and the reasons for new names and targets; needs the whole git history
	$(call unless_unchanged) env GO=$(GO) tools/api/check $(RELEASES)

test-release: ## the notices of all that is linked or embedded, and the packing; needs npm, jq, dpkg, rpm, skopeo, umoci
	$(need_npm)
	$(call need,jq dpkg-deb rpm skopeo umoci,jq dpkg rpm skopeo umoci)
	$(RELEASETEST)

# The shop's other packages.
SHOP_PARTS = $(shell $(GO) list -tags $(TAGS),peers ./$(SHOP)/internal/... | grep -v $(WHOLE_SHOP:%=-e %))
# Those of them whose tests open a database.
STORETEST := github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest
STORING    = $(shell $(GO) list -tags $(TAGS),peers -test -f '{{.ImportPath}} {{.Deps}}' $(SHOP_PARTS) | \
	sed -n 's|\.test .*$(STORETEST).*||p')
# The other packages that import sync, or guard for their goroutines. Of the rest, some take minutes under the detector.
CONCURRENT = $(filter-out $(STORING),$(shell $(GO) list -tags $(TAGS) -f '{{.ImportPath}} {{.Imports}}' \
	$(SHOP_PARTS) | grep -E '[[ ]sync[]/ ]|/guard[] ]' | cut -d' ' -f1))

# These end-to-end tests have buyers, gates or shops that act at once, or keep the background loops busy.
RACING := TestABuyersEvening TestTheLineGetsAllPlacesInOrder TestTwoGatesOfWhichOneIsOffline TestACodeInARush \
	TestBuyersBuyWhileTheShopCopiesWhatOthersSold TestLettersAndTheirReaders TestOrganisersSeeNothingOfEachOther \
	TestAnEventIsCancelledTwice TestMembersHavePricesAndPlaces TestOtherSitesCanReadTheEvents \
	TestAnotherProcessFollowsWhileBothSell TestOnlyANewKeyRepeatsTheDailyReadsOfStripe TestTeamACodeHasFiveTries

# folders_with returns the folders of WHOLE_SHOP that have a test whose name matches. It stops make if there is none.
folders_with = $(or $(sort $(patsubst %/,./%,$(dir $(shell git grep -lE --untracked '^func ($1)' $(WHOLE_SHOP))))), \
	$(error the shop has no test $1; correct its name in tools/make))

# shoptests gives the arguments that run some tests of the whole shop. shoptests_like takes the beginning of their names.
shoptests      = $(sort $(foreach name,$1,$(call folders_with,$(name)[^[:alnum:]_]))) \
	-run '^($(subst $() ,|,$(strip $1)))$$'
shoptests_like = $(call folders_with,$1) -run '^($1)'

ON_POSTGRES := PARTERRE_TEST_DATABASE=postgres tools/with-postgres $(CACHED) -tags $(TAGS),peers -parallel 3

# On PostgreSQL, the services' tests run under the race detector; SQLite in Go is too slow for it. WHOLE_SHOP and these
# packages and tests run without the detector: they are slow, too, and most do one thing at a time.
UNRACED_PACKAGES = $(filter %/demodata %/queryplans,$(STORING))
UNRACED_TESTS   := $(STORM_NAMES)|KilledWhile|PhotographOfAPhone|NoProfileCostsMuch
SERVICES         = $(filter-out $(UNRACED_PACKAGES),$(STORING))

# having returns the folders of those services that have tests with some names.
having = $(filter $(patsubst %/,\%/%,$(dir $(shell git grep -lE --untracked '^func Test\w*($1)' $(SHOP)))),$(SERVICES))

test-shop-race: ## the shop's services on PostgreSQL, and its other concurrent parts, under the race detector
	$(ON_POSTGRES) -race $(call shoptests,$(RACING))
	$(ON_POSTGRES) -race -timeout 35m -skip '$(UNRACED_TESTS)' $(SERVICES)
	$(CACHED) -race -tags $(TAGS),peers $(CONCURRENT) ./cmd/parterre-shop/internal/base/store \
		./cmd/parterre-shop/internal/base/jobs

test-net-http: ## the tests of the HTTP API once more, as with --fast-http=false: net/http serves all requests
	PARTERRE_TEST_NET_HTTP=yes $(call unless_unchanged,./docs) $(CACHED) -parallel 4 ./httpapi

test-postgres: ## relay and shop on PostgreSQL, but for what test-shop-race runs; the shop's kills and storms on SQLite; needs PgBouncer, too
	tools/with-postgres $(call tagged_cached,peers,cmd/parterre-relay) $(RACE) -parallel 6
	$(ON_POSTGRES) -p 2 -timeout 45m $(WHOLE_SHOP:%=./%/...) $(UNRACED_PACKAGES)
	$(ON_POSTGRES) -run '$(UNRACED_TESTS)' $(call having,$(UNRACED_TESTS))
	$(CACHED) -tags $(TAGS),peers -parallel 4 $(call shoptests,TestMoneyAndTicketsAgreeWhateverIsKilled TestACodeInARush \
		TestARushIsMeasured TestOrdersOutliveTheirEvents TestAnEventWithOpenMoneyStays TestDrill TestMoveInOutlivesAKill \
		TestABallotLeadsFromTheStaffsFormToATicket TestABallotForMembersOpensFillsAndLosesItsDates)
	$(CACHED) -parallel 4 -run '$(STORMS)' $(call having,$(STORM_NAMES))
	$(call tagged_cached,peers,$(SHOP)/internal ':!*postgres_test.go' $(WHOLE_SHOP:%=':!%')) -parallel 4

test-other-peers: ## a short run of each system in the comparison; needs PostgreSQL, Redis, etcd and Node.js
	$(call unless_unchanged) $(call tagged,peers,bench cmd/parterre-bench)

test-peers: test-other-peers test-postgres test-shop-race ## test-postgres, test-shop-race and test-other-peers

# Only the tests in browsers need axe-core.
MODULES := httpapi/seatmap/node_modules/.package-lock.json
$(MODULES): httpapi/seatmap/package-lock.json
	cd httpapi/seatmap && npm ci --no-audit --no-fund

test-browser: $(MODULES) $(LINTERS) ## all pages in Chromium, a purchase in WebKit and Firefox; needs their drivers, xvfb, npm, fonts-dejavu-core, poppler-utils, zbar-tools; SHOTS=dir
	node --test cmd/parterre-shop/internal/pages/staff/decide_test.mjs httpapi/seatmap/editor/*_test.mjs
	node --test cmd/parterre-shop/internal/pages/offline_test.mjs
	SHOTS=$(SHOTS) $(call tagged,browser,$(SHOP)) -parallel 3 -timeout 35m
	SHOTS=$(SHOTS) $(call unless_unchanged) $(call tagged,browser,':!$(SHOP)') -parallel 3 -timeout 35m

MAILCHECK := tools/mail/node_modules/.package-lock.json
$(MAILCHECK): tools/mail/package-lock.json
	cd tools/mail && npm ci --no-audit --no-fund --omit=optional --ignore-scripts

test-paper: $(MAILCHECK) ## mails, PDF files and e-invoices, read by other programs; needs npm, poppler-utils, zbar-tools, qpdf, libxml2-utils; SHOTS=dir
	SHOTS=$(SHOTS) $(call tagged,paper)

test-fonts: ## tickets in many scripts; needs fonts-noto-core, fonts-noto-cjk and poppler-utils; SHOTS=dir keeps the PDF
	SHOTS=$(SHOTS) $(call tagged,fonts)

test-ledger: ## ledger files, also of a short storm, read by hledger
	$(call tagged,ledger)

# All tests of the package run, since each holds its requests against the document.
STRIPE_MOCKS_COPY = $$($(GO) list -modfile=tools/go.mod -f '{{.Dir}}' github.com/stripe/stripe-mock)/embedded/openapi/spec3.json
test-stripe: ## the shop's calls against stripe-mock and its OpenAPI document; STRIPE_OPENAPI=spec3.json takes a newer one
	STRIPE_OPENAPI="$(or $(abspath $(STRIPE_OPENAPI)),$(STRIPE_MOCKS_COPY))" \
		$(TEST) -tags $(TAGS),stripe ./cmd/parterre-shop/internal/selling/pay/stripe

OTHERS := $(foreach folder,others next,tools/js/tests/$(folder)/node_modules/.package-lock.json)
$(OTHERS): %/node_modules/.package-lock.json: %/package-lock.json
	cd $* && npm ci --no-audit --no-fund

# The programs have a folder of their own, since other parts may be running those in ./bin.
NPMTEST = $(COMPILE) -o bin/test-npm/ ./cmd/parterre ./cmd/parterre-relay && node --test
test-npm: ## both packages in Next.js, Deno, Bun and more; the manual's own shop; the one-file clients; needs Node.js 26, Chromium, PostgreSQL, openssl, PHP with curl and SQLite, Python, Java with Jackson, .NET
	$(call unless_unchanged,./docs) $(MAKE) --no-print-directory npm-tests

npm-tests: npm $(OTHERS)
	$(NPMTEST) --test-concurrency=2 tools/js/tests/*.test.mjs

# need fails unless the programs are in PATH, and names their Debian packages.
need = @for tool in $1; do command -v $$tool >/dev/null || \
	{ echo "make $@: no $$tool in PATH (Debian: apt install $(strip $2))"; exit 1; }; done
# Debian's npm comes with a Node.js that is too old.
need_npm = @command -v npm >/dev/null || { echo "make: no npm in PATH (install Node.js 26)"; exit 1; }

# Debian keeps nginx and HAProxy where only root's PATH looks.
test-proxies test-deploy test-compose test-kubernetes: export PATH := $(PATH):/usr/sbin:/sbin

test-proxies: ## the shell examples of the API's guides; streams through proxies; the default clients of Java and .NET; needs curl, jq, nginx, HAProxy, Java, .NET
	$(call need,bash curl jq nginx haproxy javac,curl jq nginx-light haproxy default-jdk-headless)
	@command -v dotnet >/dev/null || \
		{ echo "make $@: no dotnet in PATH (install dotnet-sdk 8 or later, from Microsoft or conda-forge)"; exit 1; }
	$(call unless_unchanged,./docs $$(tools/tagged-tests proxies | tail -n +2)) $(call tagged,proxies)

deploy-programs:
	$(COMPILE) -o bin/test-deploy/ ./cmd/parterre ./cmd/parterre-shop ./cmd/parterre-relay
	$(GO) build -C tools/collector -o ../../bin/test-deploy/ .

deploy-image: deploy-programs
	$(GO) run -C tools ./release -version test image bin/test-deploy
	mv bin/parterre_test_image.tar bin/test-deploy/image.tar

# Only the test programs get root, so that no file of root's lands in the user's build cache. sudo would replace PATH.
AS_ROOT = $(if $(filter 0,$(shell id -u)),,sudo -n --preserve-env=TMPDIR,GOGC env "PATH=$(PATH)")
test-deploy: deploy-image ## the operators' guides, alerts, panels, traces and HAProxy with real programs; needs root or sudo
	$(call need,prometheus promtool haproxy systemd-analyze pebble age-keygen curl openssl ip unshare nsenter fallocate mount,\
		prometheus haproxy systemd pebble age curl openssl iproute2 util-linux mount)
	@$(AS_ROOT) true || { echo "make test-deploy: it needs root, or sudo without a password"; exit 1; }
	deploy/check.sh
	$(call tagged,deploy,$(SHOP)) -parallel 8 -exec '$(AS_ROOT)'
	$(call unless_unchanged,./docs) $(call tagged,deploy,':!$(SHOP)') -parallel 8 -exec '$(AS_ROOT)'

deployed = $(TEST) -tags $(TAGS),deploy -exec '$(AS_ROOT)' $(call shoptests,$1)
test-compose: deploy-image ## of test-deploy: check the compose file, and run its services; needs docker-compose, PostgreSQL
	$(call deployed,TestDeployWithCompose)

test-kubernetes: deploy-image ## of test-deploy: validate the manifests, and run their pods; needs Kubernetes' programs, etcd, PostgreSQL
	$(call deployed,TestDeployInKubernetes TestDeployInKubernetesWithTLS)

test-grow: ## of test-hosts: one server grows to three nodes while it sells
	$(MAKE) test-hosts RUN=TestAShopGrows

.PHONY: hosts-package
# Go leaves an unchanged program alone, since it carries no version.
hosts-package:
	$(call need,dpkg systemd-sysusers pebble curl openssl unshare nsenter setpriv,dpkg systemd pebble curl openssl util-linux)
	@command -v minio >/dev/null || { echo "make $@: no minio in PATH (conda-forge: minio-server)"; exit 1; }
	GOGC=400 $(GO) build -pgo=$(HOSTSPROFILE) -buildvcs=false -tags $(TAGS) -ldflags '-s -w' -o bin/hosts/ \
		./cmd/parterre ./cmd/parterre-shop ./cmd/parterre-relay ./internal/testing/testhosts/systemd
	$(GO) run -C tools ./release -version 1.0.0 -out bin/hosts test-deb bin/hosts
	mv bin/hosts/parterre_1.0.0_*.deb bin/hosts/parterre.deb

bin/hosts/%/parterre:
	GO=$(GO) tools/with-old $* install -D -t $(@D)

# A release's own package, and its relay.
bin/hosts/%/parterre.deb:
	work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && GO=$(GO) tools/old-tree $* "$$work/tree" && \
		GOTOOLCHAIN=$$(tools/old-go "$$work/tree") $(MAKE) -C "$$work/tree" hosts-package && cd "$$work/tree/bin/hosts" && \
		install -D -t $(abspath $(@D)) parterre-relay parterre.deb

# The story of a platform needs a node that can stay at an older feature level, and the clients of other languages.
DRIVERS        := tools/js/tests/clients
STORY_PROGRAMS := $(addprefix bin/hosts/story/,parterre-faults java dotnet typescript)
bin/hosts/story/parterre-faults: hosts-package
	GOGC=400 $(GO) build -pgo=off -buildvcs=false -ldflags '-s -w' -o $(@D)/$(FAULTS)
bin/hosts/story/%: $(LINTERS) $(wildcard $(DRIVERS)/* examples/clients/* httpapi/tsclient/src/*)
	rm -rf $@ && mkdir -p $@ && $(DRIVERS)/compile $* $(abspath $@) || { rm -rf $@; exit 1; }

HOSTSPROFILE := off
# on_hosts runs the tests with a build tag, or only those whose names begin with RUN.
on_hosts = $(call tagged,$1,$(if $(RUN),$$(git grep -lE --untracked '^func ($(RUN))'))) $(if $(RUN),-run '^($(RUN))') \
	-exec '$(AS_ROOT)'
test-hosts: hosts-package bin/hosts/0.4.0/parterre ## the .deb on hosts in namespaces: setup, backups, restores, and the small story; needs root or sudo, Pebble, MinIO, and for the story what test-npm needs; RUN=TestName
	tools/test-env $(call on_hosts,hosts) -parallel 4 $(HOSTSFLAGS)
	$(if $(RUN),,$(soak.story-small))

upgrade: ## nodes of each release upgraded under load, and back; requests between two versions; needs the git history; RELEASES=0.1.0
	for release in $(RELEASES); do $(call unless_unchanged) tools/with-old $$release \
		$(TEST) -parallel 5 ./cmd/parterre -run 'TestAnUpgrade|TestPromise2_' -args -old || exit 1; done
ifneq ($(filter 0.3.0,$(RELEASES)),)
	WITH_SHOP=yes tools/with-old 0.3.0 $(TEST) -tags $(TAGS),peers $(call shoptests_like,TestAnUpgrade) -args -old
endif

# It builds programs of its own, because other parts run those in ./bin meanwhile. `make chaos-mixed` tries other seeds.
chaos-short: ## a minute of chaos-mixed with the newest release; needs the git history
	$(GO) build -pgo=off -tags $(TAGS),faults -ldflags '-s -w' -o bin/chaos-short/ ./cmd/parterre ./cmd/parterre-bench
	$(call unless_unchanged) tools/with-old $(lastword $(RELEASES)) bin/chaos-short/parterre-bench chaos --seed 7 \
		--minutes 1 --round 6s --think 60ms $(CHAOSFLAGS) --old-binary
