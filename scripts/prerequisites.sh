#!/usr/bin/env bash
# Checks for the named programs before any time is spent on building. As root on Debian it installs
# those that are missing; otherwise it fails, and prints the command that installs them.
#
# usage: prerequisites.sh PROGRAM... [--optional PROGRAM...]
# A missing optional program is only reported: the checks that need it are left out.
set -euo pipefail
PATH=$PATH:/usr/sbin

# have reports whether a program works. The race detector needs the C library's headers beside gcc.
have() {
	case $1 in
	chromium) command -v chromium || command -v chromium-browser || command -v google-chrome ;;
	gcc) echo '#include <stdlib.h>' | "$(go env CC)" -E -x c - ;;
	*) command -v "$1" ;;
	esac >/dev/null 2>&1
}

# packages prints the Debian packages of programs.
packages() {
	for program in "$@"; do
		case $program in
		gcc) echo gcc libc6-dev ;;
		ip) echo iproute2 ;;
		nginx) echo nginx-light ;;
		node) echo nodejs ;;
		*) echo "$program" ;;
		esac
	done | xargs
}

# missing prints those of the programs that are missing.
missing() {
	for program in "$@"; do have "$program" || printf '%s ' "$program"; done
}

required=() optional=()
while [ $# -gt 0 ] && [ "$1" != --optional ]; do required+=("$1") && shift; done
optional=("${@:2}")

wanted=$(missing ${required[*]-} ${optional[*]-})
if [ -n "$wanted" ] && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
	echo "installing $(packages $wanted)"
	export DEBIAN_FRONTEND=noninteractive
	{ apt-get update -qq && apt-get install -y -qq --no-install-recommends $(packages $wanted); } \
		>/dev/null || echo "the installation failed" >&2
fi

wanted=$(missing ${optional[*]-})
if [ -n "$wanted" ]; then
	echo "not installed: ${wanted% }. The checks that need these are left out."
	echo "On Debian: sudo apt-get install $(packages $wanted)"
fi
wanted=$(missing ${required[*]-})
if [ -n "$wanted" ]; then
	echo "not installed, but required: ${wanted% }." >&2
	echo "On Debian: sudo apt-get install $(packages $wanted)" >&2
	exit 1
fi
