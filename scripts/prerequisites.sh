#!/usr/bin/env bash
# Checks for the named programs before any time is spent on building, and installs those that are
# missing where it can: Debian's packages as root, and conda-forge's into bin/tools if micromamba is
# installed. It fails if a program is still missing.
#
# usage: prerequisites.sh PROGRAM... [--optional PROGRAM...]
# A missing optional program is only reported: the checks that need it are skipped.
set -euo pipefail
tools=$(cd "$(dirname "$0")/.." && pwd)/bin/tools
PATH=$tools/bin:$PATH:/usr/sbin

# at_least reads a version from standard input, and succeeds if it is at least the given version.
at_least() { sed 's/^v//' | { read -r is && printf '%s\n' "$1" "$is" | sort -VC; }; }

# have succeeds if a program is installed in a usable version. For gcc it also checks for the C
# library's headers, which the race detector needs.
have() {
	case $1 in
	chromium) command -v chromium || command -v chromium-browser || command -v google-chrome ;;
	cjk-font) [ "$(uname)" != Linux ] || fc-list :lang=zh | grep . ;;
	compose) { docker compose version --short || docker-compose version --short; } | at_least 2.21 ;;
	firefox) command -v firefox-esr || command -v firefox ;;
	gcc) echo '#include <stdlib.h>' | "$(go env CC)" -E -x c - ;;
	mypy) mypy --version | cut -d' ' -f2 | at_least 1.15 ;;
	python3) python3 --version | cut -d' ' -f2 | at_least 3.8 ;;
	ruff) ruff --version | cut -d' ' -f2 | at_least 0.9 ;;
	node) node --version | at_least 26 ;;
	*) command -v "$1" ;;
	esac >/dev/null 2>&1
}

# packages prints the names of the Debian packages that provide the given programs.
packages() {
	for program in "$@"; do
		case $program in
		cjk-font) echo fontconfig fonts-wqy-microhei ;;
		compose) echo docker-compose ;;
		firefox) echo firefox-esr libegl1 libgl1 libgl1-mesa-dri ;;
		WebKitWebDriver) echo webkit2gtk-driver libegl1 libgles2 libgl1-mesa-dri ;;
		Xvfb) echo xvfb ;;
		gcc) echo gcc libc6-dev ;;
		ip) echo iproute2 ;;
		kubectl) echo kubernetes-client ;;
		nginx) echo nginx-light ;;
		node) echo nodejs ;;
		actionlint | geckodriver | mypy | ruff) ;; # from conda-forge only
		promtool) echo prometheus ;;
		script) echo bsdutils ;;
		systemd-analyze) echo systemd ;;
		wine) echo wine wine64 ;;
		x86_64-w64-mingw32-ld) echo binutils-mingw-w64-x86-64 ;;
		*) echo "$program" ;;
		esac
	done | xargs
}

# advise prints instructions for installing the given programs.
advise() {
	[ -z "$(packages "$@")" ] || echo "On Debian: sudo apt-get install $(packages "$@")"
	case " $* " in
	*" actionlint "* | *" geckodriver "* | *" mypy "* | *" ruff "*)
		echo "For actionlint, geckodriver, mypy and ruff: install micromamba, or put them on the PATH."
		;;
	esac
}

# missing prints the arguments that are not installed.
missing() {
	for program in "$@"; do have "$program" || printf '%s ' "$program"; done
}

# from_conda installs, from conda-forge, the given programs that Debian 12 lacks or has in too old a
# version.
from_conda() {
	local program names=()
	for program in "$@"; do
		case $program in
		actionlint | geckodriver) names+=("$program") ;;
		compose) names+=(docker-compose) ;;
		kubectl) names+=(kubernetes-client) ;;
		mypy) names+=('mypy=2.3') ;;
		node) names+=('nodejs>=26') ;;
		ruff) names+=('ruff=0.16') ;;
		esac
	done
	if [ ${#names[@]} = 0 ] || ! command -v micromamba >/dev/null; then return 0; fi
	echo "installing ${names[*]} from conda-forge in $tools"
	# The directory may already hold other programs, such as etcd. micromamba accepts an existing
	# directory only if it contains conda-meta.
	mkdir -p "$tools/conda-meta"
	micromamba install -q -y -p "$tools" -c conda-forge "${names[@]}" >/dev/null
}

# unpack_promtool extracts promtool from its Debian package without installing the package, because
# that would start a Prometheus server. Debian 13 has a separate promtool package.
unpack_promtool() (
	echo "unpacking promtool in $tools"
	dir=$(mktemp -d) && trap 'rm -rf "$dir"' EXIT && cd "$dir" || exit
	{ apt-get download -qq promtool || apt-get download -qq prometheus; } 2>/dev/null || exit
	dpkg-deb -x ./*.deb . && mkdir -p "$tools/bin" && mv usr/bin/promtool "$tools/bin/"
)

# from_debian installs programs, if it runs as root on Debian.
from_debian() {
	if [ $# = 0 ] || [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then return 0; fi
	local program whole=()
	export DEBIAN_FRONTEND=noninteractive
	apt-get update -qq >/dev/null || return
	for program in "$@"; do
		if [ "$program" = promtool ]; then unpack_promtool || return; else whole+=("$program"); fi
	done
	[ -n "$(packages ${whole[*]-})" ] || return 0
	echo "installing $(packages "${whole[@]}")"
	apt-get install -y -qq --no-install-recommends $(packages "${whole[@]}") >/dev/null
}

required=() optional=()
while [ $# -gt 0 ] && [ "$1" != --optional ]; do required+=("$1") && shift; done
optional=("${@:2}")

wanted=$(missing ${required[*]-} ${optional[*]-})
from_conda $wanted || echo "the installation from conda-forge failed" >&2
from_debian $(missing $wanted) || echo "the installation from Debian's packages failed" >&2

wanted=$(missing ${optional[*]-})
if [ -n "$wanted" ]; then
	echo "missing or too old: ${wanted% }. The checks that need these are skipped."
	advise $wanted
fi
wanted=$(missing ${required[*]-})
if [ -n "$wanted" ]; then
	echo "missing or too old, but required: ${wanted% }." >&2
	advise $wanted >&2
	echo "internal/testenv/README.md lists the versions. TESTING.md says how to test without these programs." >&2
	exit 1
fi
