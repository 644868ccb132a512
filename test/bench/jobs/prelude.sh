# Precedes every script of a job.
cd ~ || exit
exec </dev/null

# Runs a command that never ends, until it has printed a line that matches $1.
until_line() {
  exec 3< <(exec "${@:2}")
  sed "\|$1|q" <&3
  kill $!
}

# Prints the keys, values and leases below a prefix of six bytes. That prefix is left out.
list_keys() {
  etcdctl get "$1" --prefix -w json --command-timeout=60s | tr ',{}[]' '\n' |
    sed -nE 's/^"key":".{8}//p; /^"(value|lease)"/p'
}
