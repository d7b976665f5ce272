# The rows of `make soak`. The Makefile includes this file.
#
# A new long test gets a row here, and no target, since a release promises each target for good. A row is one variable:
# its name is soak.NAME, and its value is the command. The comment above it is its line in `make help-all`.
# `make soak SOAK=NAME` runs one row.

## all random logs of the released feature levels give the hashes, results and feed of their releases
soak.levels = $(TEST) -timeout 3h -v ./actors/internal/leveltest -args -full

ROWS := $(sort $(patsubst soak.%,%,$(filter soak.%,$(.VARIABLES))))

# tools/run-targets runs targets, so each row is one for it.
.PHONY: $(ROWS:%=soak.%)
$(ROWS:%=soak.%):
	$($@)
