name: bench
description: The services of a Compose file on a remote host
main: index.ts
runtime:
  name: nodejs
  options:
    typescript: false
config:
  kind:
    type: string
    description: ComposeProject, or provider for docker.Container
  host:
    type: string
    description: Address, host key and key file of the host, as JSON
  file:
    type: string
    description: Path of the Compose file
