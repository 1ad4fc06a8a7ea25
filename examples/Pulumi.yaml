name: dockernet-examples
description: The programs of the lessons. The stack's name selects one.
runtime:
  name: nodejs
  options:
    typescript: false
main: main.js
