# This script runs before the examples of a page. It wraps raftarium, curl, make and go so that the
# examples can run unattended. The wrappers start the real programs with env, because in bash 3.2, which
# macOS has, a failure of the builtin 'command' can trigger 'set -e' even in a condition.
set -euo pipefail
export RAFTARIUM_ENDPOINTS=$DEFAULT_LISTEN
servers=() # PID, URL and data directory of each server that the page has started

raftarium() {
	case ${1-} in
	run) serve_for_the_page "$@" ;;
	serve) serve_for_the_page "$@" ;;
	attach) attach_for_the_page "$@" ;;
	*)
		settle
		env raftarium "$@"
		;;
	esac
}

# serve_for_the_page starts a server in the background and returns when it responds to requests.
serve_for_the_page() {
	local listen='' data=data log url id='' previous='' peers='' scheme=http arg
	for arg in "$@"; do
		case $previous in
		--config) # a file from 'raftarium init', before any flag that overrides it
			id=$(sed -n 's/^id: //p' "$arg")
			peers=$(sed -n 's/^peers: "\(.*\)"/\1/p' "$arg")
			peers+=,$(sed -n 's/^joined: //p' "$arg")
			data=$(dirname "$arg")/data scheme=https
			;;
		--listen) listen=$arg ;;
		--data) data=$arg ;;
		--id) id=$arg ;;
		--peers | --joined) peers+=,$arg ;;
		--tls-cert) scheme=https ;;
		esac
		previous=$arg
	done
	if [ "$1" = run ] && [ -z "$listen" ]; then
		listen=$DEFAULT_LISTEN
		set -- "$@" --listen "$listen"
	fi
	if [ -z "$listen" ]; then
		listen=$(tr , '\n' <<<"$peers" | sed -n "s/^$id=//p" | tail -1)
	fi
	case $listen in
	127.0.0.1:[1-9]*) ;; # any other address could refer to another machine
	*)
		echo "an example needs an address that is written out, with a port, and not $listen"
		return 1
		;;
	esac
	log=$(mktemp "$LOGS/XXXXXX")
	url=$scheme://$listen
	env raftarium "$@" >"$log" 2>&1 &
	servers+=("$! $url $data")
	until env curl -sk -o /dev/null "$url/healthz"; do
		if ! kill -0 $! 2>/dev/null; then
			cat "$log"
			return 1
		fi
		sleep 0.05
	done
}

# attach_for_the_page runs attach until it has printed its three lines, and then stops it.
attach_for_the_page() {
	local log pid
	settle
	log=$(mktemp "$LOGS/XXXXXX")
	env -u RAFTARIUM_ENDPOINTS raftarium "$@" >"$log" 2>&1 &
	pid=$!
	until [ "$(wc -l <"$log")" -ge 3 ] || ! kill -0 $pid 2>/dev/null; do sleep 0.05; done
	kill $pid 2>/dev/null || true
	wait $pid || { cat "$log"; return 1; }
	head -3 "$log"
}

# settle waits until each running server is ready for clients or reports that it is not a member.
settle() {
	local server pid url data
	for server in ${servers[@]+"${servers[@]}"}; do
		read -r pid url data <<<"$server"
		until ! kill -0 "$pid" 2>/dev/null ||
			env curl -sk "$url/readyz" | grep -qE '"ok":true|"why":"removed"'; do
			sleep 0.05
		done
	done
}

# stop gracefully stops the server that uses the given data directory.
stop() {
	local i pid url data
	for i in "${!servers[@]}"; do
		read -r pid url data <<<"${servers[$i]}"
		if [ "$data" = "$1" ]; then
			kill "$pid" 2>/dev/null || true
			wait "$pid" || true
			unset "servers[$i]"
		fi
	done
}

curl() {
	settle
	env curl -sS --fail-with-body "$@"
}

make() { env make -n -C "$CHECKOUT" "$@" >/dev/null; }

go() {
	local arg
	if [ "$1" = install ]; then
		PATH=$LOGS/bin:$PATH
		GOBIN=$LOGS/bin GOPROXY=off env go -C "$CHECKOUT" "$@"
		return
	fi
	for arg in "$@"; do
		case $arg in
		./*) env go -C "$CHECKOUT" list "$arg" >/dev/null ;;
		esac
	done
}

finish() {
	local status=$? server
	for server in ${servers[@]+"${servers[@]}"}; do kill "${server%% *}" 2>/dev/null || true; done
	wait || true
	exit $status
}
trap finish EXIT
