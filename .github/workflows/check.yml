# Runs .ci/run on Debian, and 'make test' on Ubuntu and macOS.
name: Check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # scripts/prerequisites.sh installs Debian's packages if it runs as root. Some tests create network
    # and mount namespaces, which an unprivileged container forbids.
    container:
      image: golang:1.27-bookworm
      options: --privileged --init --shm-size=1g
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the linters and the tests of earlier releases need the history
      - name: Let git use the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run
      - name: Keep the screenshots of failed browser tests
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: screenshots
          path: _shots
          if-no-files-found: ignore

  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - run: make test
      - run: make test FULL=1
