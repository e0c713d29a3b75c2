# This script runs after prelude.sh on a page that builds Go programs from a clone.

# The page's go commands run as they are written. The dependencies are downloaded first, and the
# proxy is then turned off, so that a command fails if it needs Raftarium to be published.
unset -f go
proxy=$(go env GOPROXY)
download() {
	local dir
	for dir in "$@"; do
		GOPROXY=$proxy go -C "$CHECKOUT/$dir" mod graph >/dev/null
		GOPROXY=$proxy go -C "$CHECKOUT/$dir" list -deps ./... >/dev/null
	done
}
download . server/example
export GOPROXY=off

# raftarium leaves 'attach' running in the background, and returns when it has printed its URL.
raftarium() {
	if [ "$1" != attach ]; then
		env raftarium "$@"
		return
	fi
	env raftarium "$@" --listen "$DEFAULT_LISTEN" >"$LOGS/attach" 2>&1 &
	until grep -qs "http://$DEFAULT_LISTEN" "$LOGS/attach"; do
		kill -0 $!
		sleep 0.05
	done
}

# kill waits after 'kill -9 PID', so that the shell's notice does not appear in a block's output.
kill() {
	{
		builtin kill "$@" || return
		if [ "$1" = -9 ]; then wait "$2" || true; fi
	} 2>/dev/null
}

finish() {
	local status=$?
	kill $(jobs -p) || true
	wait || true
	cp ./*.log "$LOGS" 2>/dev/null || true
	exit $status
}
