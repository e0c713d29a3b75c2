# Runs .ci/run on Linux with Go 1.26, and 'make test' with Go 1.27 and on macOS.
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
      image: golang:1.26-bookworm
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
        include:
          - { os: ubuntu-latest, go: "1.27" }
          - { os: macos-latest, go: "1.26" }
          - { os: macos-latest, go: "1.27" }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ matrix.go }}
      - run: make test
      - run: make test FULL=1
