# A Maelstrom program for which there is no shim. The argument is how long it needs to start.
send() { printf '{"src":"n0","dest":"c1","body":{"type":"%s","value":%s}}\n' "$1" "${2:-null}"; }
sleep "${1:-0}"
while read -r line; do
	case $line in
	*'"init"'*) send init_ok ;;
	*'"ping"'*) echo "a print" && send pong ;;
	*'"child"'*) sleep 600 & send "$$ $!" ;;
	*'"exit"'*) echo "giving up" >&2 && exit 3 ;;
	*'"flood"'*) yes "$line$line$line$line" >&2 ;;
	esac
done
sleep 600 # it does not end by itself when the lab does
