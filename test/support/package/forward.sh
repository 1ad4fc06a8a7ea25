# shellcheck shell=sh
# The host script for the documentation example of HostScript. The script sets a sysctl to 1.
#
# Variables:
#   NAME  the name of the sysctl

check() { :; }

up() { sysctl -w "${NAME:?}=1"; }

down() { :; }
