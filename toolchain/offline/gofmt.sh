#!/bin/sh
# Fails and prints a diff if a Go file in FOLDER is not formatted with gofmt. Usage:
#   gofmt.sh FOLDER
set -eu
changes=$(gofmt -d "${1:?usage: gofmt.sh FOLDER}")
[ -z "$changes" ] || {
  echo "$changes"
  exit 1
}
