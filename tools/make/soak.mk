# The rows of `make soak`. The Makefile includes this file.
#
# A new long test gets a row here, and no target, since a release promises each target for good. A row is one variable:
# its name is soak.NAME, and its value is the command. The comment above it is its line in `make help-all`.
# `make soak SOAK=NAME` runs one row.

## all random logs of the released feature levels give the hashes, results and feed of their releases
soak.levels = $(TEST) -timeout 3h -v ./actors/internal/leveltest -args -full

## a hold expires in the first tick beside 99,999 idle events that have old keys to forget
soak.stale = $(TEST) -v ./raftlog -run BesideABacklogOfStaleEvents -args -stale-events 99999

## two replicas agree although, after every entry, the events of one of them fall asleep
soak.sleep = $(TEST) -timeout 1h ./actors/internal/leveltest -run AtTheNewestLevel -args -sleep-every 1

# beside_release runs the test $1 with the flags $2, and gives it the program of release 1.0.0.
beside_release = tools/with-old 1.0.0 $(TEST) -timeout 1h -v ./cmd/parterre-bench -run $1 -args $2 -old

## two nodes of release 1.0.0 keep the hash of a leader that lets idle events forget their keys; needs the git history
soak.idle-follower = $(call beside_release,ForgetsOldKeysWithItsLeader)

## a node with 99,000 idle events: start, memory and longest sale in a snapshot, beside release 1.0.0; needs the git history
soak.idle-events = $(call beside_release,SnapshotOfIdleEvents,-idle-events 99000)

## a node with 100 idle half-sold arenas: start and heap, beside release 1.0.0; needs the git history
soak.idle-arenas = $(call beside_release,StartWithIdleArenas,-idle-arenas 100)

## a stadium sells out through a killed leader, on three nodes with 300,000 small sold events; needs 16 GiB of memory
soak.platform = $(TEST) -timeout 1h -v ./cmd/parterre-bench -run BesideAPlatformsEvents -args -platform-events 300000

## 30,000 members, 19 matches, and a derby's exchange through a killed leader; what a season sync costs; needs PostgreSQL
soak.season = tools/with-postgres $(TEST) -tags $(TAGS),peers -timeout 3h -v ./cmd/parterre-relay -run TestASeasonWithAnExchange \
	-args -season-members 30000 -season-matches 19 -season-offers 3000 -season-idle-runs 50

## a restore of 6,000 objects from a bucket that is 20 ms away, beside release 1.0.0; needs the git history
soak.restore = tools/with-old 1.0.0 $(TEST) -timeout 1h -v ./cmd/parterre -run FarBucket -args -objects 6000 -old

## the shop of release 1.0.0 plans and sells for two organisers at today's node, with new keys; needs the git history
soak.old-shop = WITH_SHOP=yes tools/with-old 1.0.0 $(TEST) -v ./cmd/parterre-shop/internal/tests/e2e/operations \
	-run TestTheReleasedShopWorksWithNewKeys -args -old

## the shop of release 1.0.0 sells, refunds and admits while its tickets are offered for resale; needs the git history
soak.old-shop-offers = WITH_SHOP=yes tools/with-old 1.0.0 $(TEST) -v ./cmd/parterre-shop/internal/tests/e2e/operations \
	-run TestTheReleasedShopWithOffers -args -old

## the relay and `changes verify` of release 1.0.0 follow offers and resales; needs PostgreSQL and the git history
soak.old-relay-offers = WITH_RELAY=yes tools/with-old 1.0.0 $(TEST) -tags $(TAGS),peers -v ./cmd/parterre-relay \
	-run TestReleasedProgramsFollowOffers -args -old

## the seat map of release 1.0.0 holds offered places; needs Chromium and the git history
soak.old-map-offers = tools/with-old 1.0.0 $(TEST) -tags $(TAGS),browser -v ./httpapi \
	-run TestBrowserReleasedSeatMapHoldsOfferedPlaces -args -old

## the time of a restore after a day's sale, from a bucket that is 20 ms away
soak.restore-day = $(TEST) -timeout 1h -v ./cmd/parterre -run FarBucket -args -objects 21600

## a node's processor time for .NET's holds in chunks, against holds with a length; needs .NET
soak.chunks = $(TEST) -tags $(TAGS),proxies -v ./cmd/parterre -run 'TestRealClientsWithTheirDefaults/NET' -args -cost-rounds 9

## a node's peak memory with 262,144 stalled streams of HTTP/2, and with 10,000 holds beside 10,000 live maps
soak.streams = $(TEST) -timeout 1h -parallel 1 -v ./cmd/parterre -run TestMemoryOfManyStreamsIsBounded -args -streams 262144

## each seat of 2,000 random files of tickets is in exactly one line of its preview's count
soak.move-count = $(TEST) -timeout 1h ./cmd/parterre-shop/internal/tests/e2e/backoffice -run CountsEachSeat -args -counted-files 2000

## 100 random houses move into a second shop, and both get the same random changes
soak.twins = $(TEST) -timeout 2h ./cmd/parterre-shop/internal/tests/e2e/backoffice -run TestAMovedHouseBehavesLikeTheOriginal -args -twin-seeds 100

## all systems sell on the emulated cloud, and a stopped run leaves nothing behind; needs root or sudo
soak.cloud = $(TEST) -tags $(TAGS),peers -timeout 30m -v -p 1 -exec '$(AS_ROOT)' \
	./cmd/parterre-compare ./cmd/parterre-bench -run Cloud -args -cloud

# story plays the story of a platform on test hosts, within the time $1, with the flags $2. $3 names further files
# that it needs.
story = $(MAKE) --no-print-directory hosts-package $(STORY_PROGRAMS) $3 && \
	tools/test-env $(call tagged,story) -tags $(TAGS),story,peers -exec '$(AS_ROOT)' -timeout $1 -v -args $2

## a tour, a season, a shop and idle events, through an upgrade from 1.0.0, lost leaders and a restore; needs the git history
soak.story = $(call story,3h,-story-size 20 -story-release 1.0.0,bin/hosts/1.0.0/parterre.deb)

## of test-hosts: the small form of that story, which begins at feature level 7 without release 1.0.0
soak.story-small = $(call story,20m,-story-size 1)

ROWS := $(sort $(patsubst soak.%,%,$(filter soak.%,$(.VARIABLES))))

# tools/run-targets runs targets, so each row is one for it.
.PHONY: $(ROWS:%=soak.%)
$(ROWS:%=soak.%):
	$($@)
