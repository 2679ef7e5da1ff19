name: Soak

on:
  schedule:
    - cron: "17 18 * * 6"  # early on Sunday in China
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}  # the tests run earlier releases
      - uses: actions/setup-node@v5
        with: {node-version: 26}
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          micromamba-root-path: /opt/conda
          environment-name: python  # the test servers get a copy of this Python
          create-args: python=3.15
          init-shell: none
      - run: make venv python=/opt/conda/envs/python/bin/python
      - run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring debootstrap systemd-container fonts-noto-cjk
      - run: sudo git config --system --add safe.directory '*'
      - run: sudo --preserve-env=CI env "PATH=$PATH" make soak
