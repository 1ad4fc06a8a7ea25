# Prints the variable TEXT, so that Pulumi records the text in its state as this script's output.

check() { :; }
up() { echo "${TEXT:?}"; }
down() { :; }
