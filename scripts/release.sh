#!/usr/bin/env bash
# Builds the release artifacts in dist/ (see scripts/release/main.go). It needs Go, git, and
# npm for the web UI's code editor.
set -euo pipefail
cd "$(dirname "$0")/.."

# The Go version is pinned so that releases are reproducible and use a patched standard library. The
# go command downloads it if necessary. Update it with each Go security release. A toolchain line
# in go.mod would break offline builds with any other patch release, and 'go install' of a version
# ignores it.
version=go1.27.5

for tool in go git npm; do
	if ! command -v "$tool" >/dev/null; then
		echo "release.sh: $tool is missing: install it and try again" >&2
		exit 1
	fi
done
if ! git rev-parse --verify --quiet HEAD >/dev/null; then
	echo "release.sh: a release takes its version and time from git: run it in a clone" >&2
	exit 1
fi
if [ -n "$(git status --porcelain)" ]; then
	echo "release.sh: some changes are not committed, so the version ends in +dirty" >&2
fi
export GOTOOLCHAIN=$version
if ! go version >/dev/null; then
	echo "release.sh: releases are built with $version, and the go command could not download it" >&2
	exit 1
fi
# Override the user's Go settings, which could change the output.
export CGO_ENABLED=0 GOFLAGS=-buildvcs=auto GOAMD64=v1 GOARM64=v8.0 GOEXPERIMENT= GOFIPS140=off GOWORK=off
exec go run ./scripts/release "$@"
