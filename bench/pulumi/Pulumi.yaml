name: bench
description: N containers that only sleep, on one bridge network
main: index.ts
runtime:
  name: nodejs
  options:
    typescript: false
config:
  kind:
    type: string
    description: Container or ComposeProject for a component, provider for docker.Container
  id:
    type: string
    description: Value of the label of all objects
  size:
    type: integer
    description: How many containers
  image:
    type: string
    description: Id of their image
  subnet:
    type: string
    description: IPv4 subnet of their network
  file:
    type: string
    description: Path of the same containers as a Compose file
