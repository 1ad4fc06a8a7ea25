/** How Docker 20.10 to 29 and Podman say that the object `gone` does not exist, with its kind. */
export const ABSENCE_MESSAGES = [
  ["container", "Error: No such container: gone"],
  ["container", "Error response from daemon: No such container: gone"],
  ["container", 'Error: no container with name or ID "gone" found: no such container'],
  ["image", "Error response from daemon: No such image: gone:latest"],
  ["image", "Error: gone: image not known"],
  ["network", "Error: No such network: gone"],
  ["network", "Error response from daemon: network gone not found"],
  ["network", "Error: unable to find network with name or ID gone: network not found"],
  ["node", "Status: Error: No such node: gone, Code: 1"],
  ["node", "Error response from daemon: node gone not found"],
  ["service", "no such service: gone"],
  ["task", "error: no such object: gone"],
  ["volume", "Error: No such volume: gone"],
  ["volume", "Error response from daemon: get gone: no such volume"],
  ["volume", "Error response from daemon: volume gone not found"],
] as const;

/** Errors that say nothing about the existence of the object `gone`, with its kind. */
export const OTHER_ERRORS = [
  ["container", "Error response from daemon: network gone not found"],
  ["container", "dial unix /var/run/docker.sock: connect: no such file or directory"],
  ["node", "Error response from daemon: The swarm does not have a leader"],
  ["volume", 'Error response from daemon: get gone: plugin "nfs" not found'],
] as const;
