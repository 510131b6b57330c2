# Sourced by scenarios.sh and endings.sh. Creates a module in the current directory.
go version | grep -Eq 'go1\.(2[3-9]|[3-9][0-9])' || exit 77
here=$(dirname "$0")
mkdir tla && cp "$here/../tla/tla.go" tla && cp "$here/scenarios_test.go" . || exit
printf 'module trial\n\ngo 1.23\n' >go.mod
