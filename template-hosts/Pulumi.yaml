name: ${PROJECT}
description: ${DESCRIPTION}
runtime:
  name: nodejs
  options:
    packagemanager: npm
template:
  displayName: Application on two hosts
  description: nginx, a web service and PostgreSQL from a Compose file, on two hosts that have only SSH
  quickstart: |
    First install dockernet in this project, from where you have this template:
      npm install --allow-git=all git+https://HOST/OWNER/dockernet.git
      npm install /PATH/OF/dockernet.tgz
    You also need Docker Compose, and your SSH key in the agent: ssh-add
  config:
    user:
      description: SSH user on both hosts; root, or a user with sudo and no password
      default: root
    node1Address:
      description: SSH address of the host for nginx and the web service
    node1PrivateAddress:
      description: That host's IPv4 address in your private network; empty to use the SSH address
    node1HostKey:
      description: That host's key, from /etc/ssh/ssh_host_ed25519_key.pub
    node2Address:
      description: SSH address of the host for the database
    node2PrivateAddress:
      description: That host's IPv4 address in your private network; empty to use the SSH address
    node2HostKey:
      description: That host's key
    port:
      description: Port of the site on the first host; each stack needs its own
      default: "80"
    dbPassword:
      description: Password of the database
      secret: true
