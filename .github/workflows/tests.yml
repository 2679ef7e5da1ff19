name: Tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: debian:12  # the tests install Debian's packages, as root
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates curl git make procps
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}  # the tests run earlier releases
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      - run: git config --global --add safe.directory "$PWD" && .ci/run

  deploy:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - {debian: trixie, only: ""}
          - {debian: bookworm, only: tests/e2e/small}
    env:
      TEST_DEBIAN_SUITE: ${{ matrix.debian }}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}
      - uses: mamba-org/setup-micromamba@v3  # the test servers get a copy of this Python
        with: {environment-name: python, create-args: python=3.15, init-shell: none, micromamba-root-path: /opt/conda}
      - run: make venv python=/opt/conda/envs/python/bin/python
      - run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring debootstrap systemd-container
      - run: sudo git config --system --add safe.directory '*'
      - run: sudo --preserve-env=CI,TEST_DEBIAN_SUITE make test-deploy only=${{ matrix.only }}

  proof:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with: {python-version-file: .python-version}
      - run: make proof
