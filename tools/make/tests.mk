# Tests that `make test` leaves out. Most need more than Go. The Makefile includes this file.

##@ More tests; most need other programs
.PHONY: test-race test-net-http test-peers test-browser test-paper test-fonts test-npm test-proxies test-deploy upgrade
.PHONY: test-api load-check

test-api: ## the exported Go names against those of every release, by apidiff; needs the whole git history
	GO=$(GO) tools/api/check $(RELEASES)

test-race: ## the tests that start real nodes, with nodes that run under the race detector
	$(TEST) -race -parallel 3 $(PROCESSES)

test-net-http: ## the tests of the HTTP API once more, as with --fast-http=false: net/http serves all requests
	$(GO) test -pgo=off -tags $(TAGS) -count=1 ./httpapi -args -net-http

test-peers: ## a short run of every peer that is installed here (PostgreSQL, Redis, etcd), and relay and shop with PostgreSQL and pgbouncer
	$(GO) test -tags $(TAGS),peers -count=1 ./bench/peers/... ./bench/compare/...
	$(GO) test -pgo=off $(RACE) -tags $(TAGS),peers -count=1 ./cmd/parterre-relay/...
	$(GO) test -pgo=off -tags $(TAGS),peers -count=1 ./cmd/parterre-shop/internal/sale ./cmd/parterre-shop/internal/notify \
		./cmd/parterre-shop/internal/reports -args -postgres
	$(GO) test -pgo=off -tags $(TAGS),peers -count=1 ./cmd/parterre-shop -run 'Check|Codes|GiftCards|WaitingList|Staff|Organiser|Letters|Members|Season|Tickets|Portions|Released' -args -postgres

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

OTHERS := tools/js/tests/others/node_modules/.package-lock.json
$(OTHERS): tools/js/tests/others/package-lock.json
	cd tools/js/tests/others && npm ci --no-audit --no-fund

test-npm: npm $(OTHERS) ## both packages in Next.js, Deno, Bun and more; docs/OWN-SHOP.md and CLIENTS.md; needs Chromium and PostgreSQL
	$(call compile,./cmd/parterre ./cmd/parterre-relay)
	node --test --test-concurrency=1 --test-reporter=spec tools/js/tests/*.test.mjs

test-proxies: ## the examples of docs/STREAM.md and BOX-OFFICE.md with curl; streams through nginx and HAProxy
	@for tool in bash curl jq nginx haproxy; do command -v $$tool >/dev/null || \
		{ echo "make test-proxies: no $$tool in PATH (Debian: apt install curl jq nginx-light haproxy)"; exit 1; }; done
	$(GO) test -pgo=off -tags $(TAGS),proxies -count=1 -run 'Proxy|Shell|Terminal' ./httpapi ./cmd/parterre

test-deploy: ## the commands of OPERATIONS.md, alerts, panels and HAProxy with real nodes; needs root, promtool, haproxy, systemd, age
	deploy/check.sh
	$(GO) test -pgo=off -tags $(TAGS),deploy -count=1 -run 'TestDeploy' -v ./cmd/parterre

upgrade: ## three nodes of each release upgraded under load: one by one, back again, and all at once; RELEASES=6faf4ee
	for release in $(RELEASES); do tools/with-old $$release $(GO) test -pgo=off -tags $(TAGS) -count=1 ./cmd/parterre \
		-run 'TestAnUpgrade|TestPromise2_' -v -args -old || exit 1; done

load-check: build ## the scripts of examples/load against three nodes; needs wrk, locust, jmeter and k6, or SKIP="k6 …"
	SKIP="$(SKIP)" examples/load/check.sh
