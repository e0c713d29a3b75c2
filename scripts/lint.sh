#!/usr/bin/env bash
# Lints the files that were added after release 0.1: Go with staticcheck, the analyzers of go fix
# and scripts/internal/readability, JavaScript with ESLint and the TypeScript compiler, which checks
# its JSDoc types, and Python with ruff and mypy. actionlint checks the GitHub workflows.
# Findings in older files are ignored, but a linter that does not finish fails the script.
# prerequisites.sh installs ruff, mypy and actionlint.
# This script downloads the other linters, at the versions below, into the user's cache directory.
#
# usage: lint.sh [go] [js] [python] [workflows]
set -euo pipefail
cd -P "$(dirname "$0")/.."
staticcheck=honnef.co/go/tools/cmd/staticcheck@v0.8.2
# stringsbuilder makes the code for short strings longer. inline has to analyze every dependency,
# and staticcheck already reports calls of deprecated functions.
fix_flags="-stringsbuilder=false -inline=false"
npm=(eslint@10.17.0 @eslint/js@10.0.1 globals@17.16.0 typescript@7.1.2 @types/node@26.6.13)
PATH=$PWD/bin/tools/bin:$PATH

tools=${XDG_CACHE_HOME:-$HOME/.cache}/raftarium/lint
mkdir -p "$tools"

# skipped reports a check that cannot run here, and fails unless ALLOW_SKIPS is set.
skipped() {
	echo "skipped $*" >&2
	[ -n "${ALLOW_SKIPS:-}" ] || { echo "Install what is missing, or set ALLOW_SKIPS=1." >&2 && exit 1; }
}

if ! git rev-parse --git-dir >/dev/null 2>&1; then
	skipped "the linters: this directory is not a git checkout, so they cannot list its files"
	exit 0
fi

# added lists the files that match a pattern, except for those of release 0.1. If you move one of
# those, change its line in scripts/lint/exempt.txt.
added() {
	git ls-files --cached --others --exclude-standard -- "$1" | sort -u |
		{ grep -Fxvf scripts/lint/exempt.txt || [ $? -eq 1 ]; } |
		while read -r file; do [ ! -e "$file" ] || echo "$file"; done
}

# run_filtered runs a linter that also reports on older files, and fails if it has findings in the
# given files. A linter exits with 1 or 2 both for findings and for some crashes, so after such an
# exit its output must consist of findings: "FILE:LINE:COLUMN: text" or "FILE(LINE,COLUMN): text",
# with indented details. staticcheck does not analyze a package for which it reports "(compile)".
run_filtered() { # linter, files, command...
	local linter=$1 files=$2 out status=0 found
	local finding='^[^[:space:]]+(:[0-9]+:[0-9]+|\([0-9]+,[0-9]+\)): '
	shift 2
	out=$("$@" 2>&1) || status=$?
	[ "$status" -ne 0 ] || return 0
	if [ "$status" -gt 2 ] || ! grep -Eq "$finding" <<<"$out" ||
		grep -Evq "$finding|^[[:space:]]" <<<"$out" || grep -Eq '\((compile|config)\)$' <<<"$out"; then
		printf '%s did not finish (exit status %d):\n%s\n' "$linter" "$status" "$out" >&2
		exit 1
	fi
	found=$(grep -F -f <(sed 's/$/:/;p;s/:$/(/' <<<"$files") <<<"$out" | sort -u) || [ $? -eq 1 ]
	if [ -n "$found" ]; then
		printf '%s:\n%s\n' "$linter" "$found" >&2
		exit 1
	fi
}

# directories prints the directories of the given files, as arguments for the go command.
directories() { xargs dirname <<<"$1" | sort -u | sed 's|^|./|'; }

# built prints those of the given files that are compiled for the current GOOS and GOARCH.
built() { # files
	local names='{{range .GoFiles}}{{$.Dir}}/{{.}} {{end}}'
	go list -e -f "$names${names/GoFiles/TestGoFiles}${names/GoFiles/XTestGoFiles}" $(directories "$1") |
		tr ' ' '\n' | sed "s|^$PWD/||" | { grep -Fx "$1" || [ $? -eq 1 ]; }
}

# lint_built lints those of the given files that are compiled for the current GOOS and GOARCH.
lint_built() { # files
	local files
	[ -n "$1" ] || return 0
	files=$(built "$1")
	[ -n "$files" ] || return 0
	run_filtered "staticcheck in $PWD" "$files" "$tools/staticcheck" $(directories "$files")
	# go vet prints the findings of go fix, which would otherwise also change the older files.
	run_filtered "go fix in $PWD" "$files" go vet -vettool="$fix" $fix_flags $(directories "$files")
}

# lint_module lints files of the module in the current directory: for this machine, and for
# WebAssembly if their build tag or their name asks for it.
lint_module() { # files
	local tagged
	[ ! -e checks.work ] || local -x GOWORK=$PWD/checks.work
	lint_built "$1"
	tagged=$(awk '/^\/\/go:build.*[ (](js|wasm)([ )]|$)/ || FNR == 1 && FILENAME ~ /_(js|wasm)[._]/ {
		print FILENAME }' $1)
	GOOS=js GOARCH=wasm GOFLAGS="${GOFLAGS:-} ${WASM_FLAGS:-}" lint_built "$tagged"
}

lint_go() {
	local files root own fix
	# The programs in testdata contain deliberate bugs, and import packages that only the lab
	# provides.
	files=$(added '*.go' | grep -v /testdata/)
	go run ./scripts/internal/readability $(grep -v '_test\.go$' <<<"$files")

	GOBIN=$tools go install "$staticcheck"
	fix=$(go tool -n fix)
	# The longest path comes first, so that a file is assigned to the innermost module.
	for root in $(git ls-files '*/go.mod' | sed 's|go\.mod$||' | LC_ALL=C sort -r) ""; do
		own=$(sed -n "s|^$root||p" <<<"$files")
		if [ -n "$own" ]; then (cd "./$root"; lint_module "$own"); fi
		files=$(sed "\|^$root|d" <<<"$files")
	done
}

lint_js() {
	local files
	files=$(added 'static/*.js')
	[ -n "$files" ] || return 0
	if ! node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null; then
		skipped "the linters of the page's modules: they need Node.js 26 or later"
		return 0
	fi
	if [ "$(cat "$tools/installed" 2>/dev/null)" != "${npm[*]}" ]; then
		if ! command -v npm >/dev/null; then
			skipped "the linters of the page's modules: there is no npm to fetch ESLint"
			return 0
		fi
		npm install --prefix "$tools" --no-save --no-package-lock --silent --no-audit "${npm[@]}"
		echo "${npm[*]}" >"$tools/installed"
	fi
	cp scripts/lint/* "$tools/"
	"$tools/node_modules/.bin/eslint" -c "$tools/eslint.config.js" --max-warnings 0 $files
	# tsc also reports findings in the older modules that the new ones import.
	run_filtered tsc "$files" "$tools/node_modules/.bin/tsc" --noEmit --allowJs --checkJs --strict \
		--target es2023 --module esnext --moduleResolution bundler \
		--lib es2023,dom,dom.iterable,webworker --skipLibCheck --types "" $files
	"$tools/node_modules/.bin/eslint" -c "$tools/eslint.config.js" scripts/e2e/*.js
	lint_node
	lint_prelude
	lint_codemirror
}

# lint_codemirror checks the sources of the CodeMirror bundle against the types of the locked packages.
lint_codemirror() {
	local from=scripts/internal/codemirror to=$tools/codemirror files
	files=$(added "$from/*.js")
	if ! cmp -s "$from/package-lock.json" "$to/installed"; then
		mkdir -p "$to" && cp "$from"/package*.json "$to/"
		(cd "$to" && npm ci --ignore-scripts --omit=dev --silent --no-audit)
		cp "$from/package-lock.json" "$to/installed"
	fi
	"$tools/node_modules/.bin/eslint" -c "$tools/eslint.config.js" $files
	cat >"$to/tsconfig.json" <<-EOF
		{"include": ["$PWD/$from/*.js"], "compilerOptions": {"noEmit": true, "checkJs": true,
		"allowJs": true, "strict": true, "target": "es2023", "module": "esnext", "skipLibCheck": true,
		"moduleResolution": "bundler", "types": [], "paths": {"*": ["./node_modules/*"]}}}
	EOF
	run_filtered tsc "$files" "$tools/node_modules/.bin/tsc" -p "$to"
}

# lint_node checks the JavaScript that runs in Node.js: the lab's shim and its skeleton program.
lint_node() {
	local files
	files=$(added 'internal/lab/runner/*.[cm]js' | grep -v /testdata/)
	"$tools/node_modules/.bin/eslint" -c "$tools/eslint.config.js" $files
	"$tools/node_modules/.bin/tsc" --noEmit --allowJs --checkJs --strict --target es2023 \
		--module nodenext --lib es2023 --skipLibCheck --typeRoots "$tools/node_modules/@types" \
		--types node $files
}

# lint_prelude checks the JavaScript that runs in QuickJS before a visitor's Raft. Its files share
# one scope, so they are joined as in prelude.go, and the findings name lines of that copy.
lint_prelude() {
	local dir=internal/lab/jsraft joined=bin/prelude.js name
	mkdir -p bin
	echo 'export const { limits, program } = /** @type {any} */ ({});' >"$joined"
	for name in $(sed -n '/^var preludeOrder/,/^$/p' "$dir/prelude.go" | grep -o '"[a-z]*"' | tr -d '"'); do
		cat "$dir/prelude/$name.js" >>"$joined"
	done
	"$tools/node_modules/.bin/eslint" -c "$tools/eslint.config.js" "$joined"
	"$tools/node_modules/.bin/tsc" --noEmit --allowJs --checkJs --strict false \
		--target es2023 --lib es2023 --types "" "$joined"
}

lint_python() {
	local files
	files=$(added '*.py' | grep -v /testdata/)
	if ! command -v ruff >/dev/null || ! command -v mypy >/dev/null; then
		skipped "the linters of Python: ruff or mypy is missing"
		return 0
	fi
	ruff check --quiet --no-cache --config scripts/lint/ruff.toml $files
	ruff format --quiet --no-cache --config scripts/lint/ruff.toml --diff $files
	mypy --strict --no-error-summary --cache-dir "$tools/mypy" $files
}

lint_workflows() {
	if command -v actionlint >/dev/null; then
		actionlint .github/workflows/*.yml docs/examples/grade-workflow.yaml
	else
		skipped "the linter of the workflows: actionlint is missing"
	fi
}

[ $# -gt 0 ] || set -- go js python workflows
for language in "$@"; do "lint_$language"; done
