# Functions for demos, to be sourced by bash. PATIENCE is how many seconds a step may take.

step() { printf '\n%s\n' "$1"; }

# show TEXT COMMAND repeats the command until it prints the text, and shows both.
show() {
  local want=$1 end=$((SECONDS + ${PATIENCE:-120})) out
  shift
  echo "  \$ $*"
  until out=$("$@" 2>&1) && [[ $out == *"$want"* ]]; do
    ((SECONDS < end)) || { printf 'it does not print "%s", but:\n%s\n' "$want" "$out" >&2 && exit 1; }
    sleep 0.3
  done
  sed 's/^/  /' <<<"$out"
}
