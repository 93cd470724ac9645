# Shortcuts for the commands in the README and the docs. PYTEST=... selects another pytest.
PYTEST = .venv/bin/pytest

.PHONY: quick check check-core check-ci check-all coverage mutants snapshot bench properties nodes sites check-busy faults matrix table etcnet-check lab lab-check lab-networks lab-list lab-down lab-clean lab-enter lab-start lab-stop lab-reboot \
	lab-shell lab-cut lab-plug lab-unplug lab-put lab-get lab-install lab-rehearse release-check

# The tiers of tests/tiers.py. All but quick need root on Debian 12, and .ci/install.
RUN_TIERS = $(PYTEST) -n auto --dist loadgroup --durations 25 tests
quick:
	$(PYTEST)

# The check before a commit: the quick tests, and the tests of the changed subjects (tests/subjects.toml).
# SINCE=COMMIT takes all changes since then, SUBJECT=firewall names the subject, and WEEKLY=1 adds its weekly tests.
check:
	@$(dir $(PYTEST))python tests/check.py --pytest $(PYTEST) --since "$(SINCE)" --subject "$(SUBJECT)" $(if $(WEEKLY),--weekly)

# The main tests of every subject.
check-core: quick
	$(RUN_TIERS) --tier core

# The tests of .ci/run.
check-ci: quick
	$(RUN_TIERS) --tier core --tier ci

# Every tier. Run it before a release.
check-all: quick
	$(RUN_TIERS) --tier core --tier ci --tier weekly

# The shell commands and Python branches that CI's tests never execute. SUBJECT=firewall takes one subject and its tests,
# and CODE=shell or CODE=python one language. TESTS=PATH runs only those tests, and adds to the last results.
CODE = all
coverage:
	@PYTHONPATH=tests:. $(dir $(PYTEST))python -m code_coverage --subject "$(SUBJECT)" --code "$(CODE)" --tests="$(TESTS)"

# Plants one bug at a time, and lists those that the nearest tests miss (docs/development/README.md). It needs root.
# SINCE=COMMIT, SUBJECT=firewall and FILES=PATH select the code. COUNT=40 SEED=1 draws a sample.
SANDBOX = yes
mutants:
	@PYTHONPATH=tests:. $(dir $(PYTEST))python -m mutants --since "$(SINCE)" --subject "$(SUBJECT)" --files "$(FILES)" --tests "$(TESTS)" \
		--sandbox "$(SANDBOX)" --jobs $(JOBS) --seed $(SEED) $(if $(filter command,$(origin COUNT)),--count $(COUNT))

# Another target in a temporary clone of a commit, so that you can go on editing: make snapshot COMMIT=main TARGET=check-ci.
COMMIT = HEAD
TARGET = check-all
snapshot:
	.ci/snapshot "$(COMMIT)" $(TARGET)

# Benchmarks, as ratios within one run; the property tests with ten times as many examples.
bench:
	$(dir $(PYTEST))python tests/bench/last_release.py
	$(dir $(PYTEST))python tests/bench/run.py
	$(dir $(PYTEST))python tests/bench/fleet.py
properties:
	PVEGEN_PROPERTIES=long $(PYTEST) -q -n auto tests/shell/compose/test_properties.py

# Seeded nodes, whose configuration must survive the scripts. make nodes COUNT=500 SEED=1; or NODE=... for one.
# With PLAN=yes, each node is planned first and applied with --plan.
COUNT = 20
SEED = 1
nodes:
	@PYTHONPATH=tests:. $(dir $(PYTEST))python -m nodes --seed $(SEED) --count $(COUNT) --node "$(NODE)" $(if $(PLAN),--plan)

# Seeded sites without internet, whose first set-up must work. make sites COUNT=50 SEED=1; or SITE=... for one.
JOBS = 2
sites:
	@PYTHONPATH=tests:. $(dir $(PYTEST))python -m sites --seed $(SEED) --count $(COUNT) --jobs $(JOBS) --site "$(SITE)"

# Ten runs of the core tier while two other processes keep the processors busy: none may fail.
check-busy:
	$(dir $(PYTEST))python tests/bench/under_load.py

# Every point of every fault: hours.
faults:
	PVEGEN_EVERY=1 $(PYTEST) -q -n auto tests/faults

# Every target by clusters of one, two and three nodes in dash, bash and busybox, and by joins through the API: hours. The tiers
# have three of them.
matrix:
	PVEGEN_EVERY=1 $(PYTEST) -q -n auto tests/scripts/compose/test_matrix.py tests/scripts/membership/test_join_api_targets.py

# Regenerates the table in docs/development/tested.md.
table:
	$(PYTEST) -q -n auto --renew tests/faults

# Booted nodes: make lab [FILE=examples/depot.toml] brings them up and says how to enter them (docs/development/lab.md).
# Proxmox VE is mocked, unless ROOT=DIR names a root file system in which it is installed.
# Files are named from where make is called, also by `make -C`: a file of the same name may be here, too.
CALLER = $(or $(PWD),$(CURDIR))
ifeq ($(origin ROOT),command line)
export PVEGEN_ROOT = $(if $(filter-out /%,$(firstword $(ROOT))),$(CALLER)/)$(ROOT)
endif
LAB = cd "$(CALLER)" && PYTHONPATH="$(CURDIR)/tests:$(CURDIR)" "$(abspath $(dir $(PYTEST)))/python" -m lab
lab: .venv/bin/pytest
	@$(LAB) up $(if $(FORMED),--formed) $(FILE)
.venv/bin/pytest:
	python3 -m venv .venv && .venv/bin/pip install -q '.[test]'
lab-shell lab-rehearse lab-list lab-down lab-clean:
	@$(LAB) $(@:lab-%=%)
lab-start lab-stop lab-reboot lab-cut lab-install:
	@$(LAB) $(@:lab-%=%) $(NODE)
lab-plug lab-unplug:
	@$(LAB) $(@:lab-%=%) $(NODE) $(NIC)
lab-enter:
	@$(LAB) enter $(NODE)
lab-put:
	@$(LAB) put $(FILE)
lab-get:
	@$(LAB) get $(NODE) $(FILE)

# All scenarios of the lab; the table of what came of each is printed at the end.
# With ROOT: the scenarios of its target and the contract tests, one at a time, because a real cluster needs 4 GB of memory.
lab-check:
ifeq ($(PVEGEN_ROOT),)
	$(PYTEST) -q -n auto --dist loadgroup -m 'lab and not vm' tests
else
	$(PYTEST) -q -m 'not vm' tests/lab $(wildcard tests/contracts)
endif

# The scenarios that each release must pass on real Proxmox VE: make release-check ROOT=DIR.
release-check:
	$(if $(PVEGEN_ROOT),,$(error Give ROOT=DIR, a root file system with Proxmox VE: docs/development/lab.md))
	$(PYTEST) -v --durations 0 --durations-min 10 -m release tests/lab

# The etcnet contracts and the wiki's cluster. ETCNET=DIR names an installed etcnet, which replaces the mock (docs/development/lab.md).
ifeq ($(origin ETCNET),command line)
export PVEGEN_ETCNET = $(if $(filter-out /%,$(firstword $(ETCNET))),$(CALLER)/)$(ETCNET)
endif
etcnet-check:
	$(PYTEST) -q tests/contracts/in_sandbox/test_etcnet.py tests/scripts/compose/test_wiki_cluster.py

# Every network and cluster of the virtual machine (docs/development/lab-vm.md), for changes to bonds and VLANs: hours, in no tier.
lab-networks:
	PVEGEN_EVERY=1 $(PYTEST) -q tests/lab/inside
