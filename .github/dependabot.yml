# `make audit` watches the Python packages, because only `make lock` can update their lock files.
version: 2

updates:
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: weekly}
    groups:
      actions: {patterns: ["*"]}

  - package-ecosystem: docker
    directory: /deploy/docker
    schedule: {interval: weekly}
    ignore:
      - dependency-name: python  # a new release line needs a decision
        update-types: ["version-update:semver-major", "version-update:semver-minor"]

  - package-ecosystem: docker-compose
    directory: /
    schedule: {interval: weekly}
    ignore:
      - dependency-name: gongyue-*  # built from this repository
      - dependency-name: postgres  # a major version cannot open the data of an earlier one
        update-types: ["version-update:semver-major"]
