# `make demo` shows the suite, `make test` tests it; `make check` is what every change must pass.

.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
.NOTPARALLEL:
MAKEFLAGS += --no-print-directory

BIN := .venv/bin
PYTHON := $(BIN)/python
INSTALLED := .venv/.installed
compose = docker compose
workers = auto
PYTEST = $(PYTHON) -m pytest --quiet -n $(workers) --max-worker-restart 1 --dist loadfile --no-loadscope-reorder
# All other files in tests/e2e are slow, so `make test` need not even import them.
FAST = tests/unit tests/architecture tests/contract tests/released tests/e2e/test_demo.py tests/integration
step = @printf '%s\n' '── $(1)'

.PHONY: help
help: ## show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-10s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# Images often forbid Python to keep compiled code. Each process that a test starts would compile everything again.
unexport PYTHONDONTWRITEBYTECODE

## Running ---------------------------------------------------------------------------------------

.PHONY: try
try: $(INSTALLED) ## serve an example association here until Ctrl-C (data in .gongyue)
	@$(PYTHON) -m deploy.cli up --demo

.PHONY: try-fresh
try-fresh: $(INSTALLED) ## the same, but delete the example and begin with a new one
	@$(PYTHON) -m deploy.cli up --fresh

.PHONY: demo
demo: $(INSTALLED) ## play the main job on a suite of its own, and end
	@$(PYTHON) -m deploy.cli demo

.PHONY: pictures
pictures: $(INSTALLED) ## take the pictures of the README and of “Help” (needs Chromium)
	@$(PYTHON) -m tests.support.pictures

.PHONY: up
up: $(INSTALLED) ## serve the suite here until Ctrl-C (data in .gongyue)
	@$(PYTHON) -m deploy.cli up

## Checking --------------------------------------------------------------------------------------

.PHONY: check
check: lint types imports test test-slow ## everything that CI runs

.PHONY: lint
lint: $(INSTALLED) ## ruff: rules and format
	$(call step,lint)
	@$(BIN)/ruff check --quiet .
	@$(BIN)/ruff format --check --quiet .

.PHONY: types
types: $(INSTALLED) ## mypy --strict
	$(call step,types)
	@$(BIN)/mypy --no-error-summary

.PHONY: imports
imports: $(INSTALLED) ## who may import whom
	$(call step,imports)
	@report=$$($(BIN)/lint-imports --no-logo 2>&1) || { printf '%s\n' "$$report"; exit 1; }

.PHONY: test
test: rabbitmq-if-possible ## the fast tests; `make test only=tests/e2e/pages workers=1` for some, fast or slow
	$(call step,tests)
	@$(PYTEST) $(if $(only),-m 'not soak' $(only),-m 'not slow and not soak' $(FAST))

.PHONY: test-slow
test-slow: rabbitmq-if-possible ## browser, installer, containers, cluster, crashes and long scenarios
	$(call step,slow tests)
	@$(PYTEST) -m 'slow and not soak' $(only)

.PHONY: soak
soak: rabbitmq ## large sizes, long random runs and old releases; before each release
	$(call step,soak)
	@$(PYTEST) --dist worksteal -m soak $(only)

.PHONY: proof
proof: $(INSTALLED) ## run docker-compose.yml, play the main job on it, break it (needs Docker)
	@$(PYTHON) -m tests.e2e.compose.prove $(compose)

.PHONY: bench
bench: rabbitmq ## how fast it is against peers and limits; `make bench only=relay` for some
	$(call step,bench)
	@$(PYTHON) -m tests.bench $(only)

.PHONY: rabbitmq
rabbitmq: $(INSTALLED)
	$(call step,rabbitmq)
	@sh tests/support/install_rabbitmq.sh

# Without RabbitMQ, pytest skips the tests that need it and says how to get it. In CI, that skip fails.
.PHONY: rabbitmq-if-possible
rabbitmq-if-possible: $(INSTALLED)
	$(call step,rabbitmq)
	@sh tests/support/install_rabbitmq.sh >/dev/null 2>&1 || true

## Writing ---------------------------------------------------------------------------------------

.PHONY: contracts
contracts: $(INSTALLED) ## freeze the shapes of new events
	@$(PYTHON) -m tests.contract.freeze

.PHONY: docs
docs: $(INSTALLED) ## write the documents in docs/ that are made from code, .env.example, and the paths of the gateway
	@$(PYTHON) -m tests.architecture.generate_docs
	@$(PYTHON) -m deploy.gateway.upstreams

.PHONY: migration
migration: $(INSTALLED) ## print the next revision of a service: `make migration service=cases`
	@$(PYTHON) -m tests.support.migrations services.$(service).service $(service)

.PHONY: lock
lock: $(INSTALLED) ## solve the dependencies of pyproject.toml anew, for here and for the images
	@$(BIN)/uv pip compile --quiet --universal --generate-hashes --no-header --extra dev --extra embedded --extra tracing \
	    --python-version 3.11 --output-file requirements.lock $(upgrade) pyproject.toml
	@$(BIN)/uv pip compile --quiet --universal --generate-hashes --no-header --no-annotate \
	    --python-version 3.11 --constraints requirements.lock --extra tracing \
	    --output-file deploy/docker/requirements.lock pyproject.toml

## The virtual environment -----------------------------------------------------------------------

.PHONY: venv
venv: $(INSTALLED) ## make .venv from requirements.lock

$(INSTALLED): requirements.lock
	$(call step,virtual environment)
	@[ -x $(PYTHON) ] || { \
	    for python in python3.11 python3.12 python3.13 python3; do \
	        $$python -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 11))' \
	            2>/dev/null && exec $$python -m venv .venv; \
	    done; \
	    echo 'Python 3.11 or newer, with its venv module, is needed.' >&2; exit 1; }
	@$(PYTHON) -m pip install -qq --disable-pip-version-check --no-input \
	    --require-hashes --only-binary :all: --requirement requirements.lock
	@ln -sf ../../deploy/gongyue $(BIN)/gongyue
	@touch $@
