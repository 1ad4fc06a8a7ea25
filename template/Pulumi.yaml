name: ${PROJECT}
description: ${DESCRIPTION}
runtime:
  name: nodejs
  options:
    packagemanager: npm
template:
  displayName: Hit counter
  description: A web application on Docker that counts its visits in redis
  quickstart: |
    First install dockernet in this project, from where you have this template:
      npm install --allow-git=all git+https://HOST/OWNER/dockernet.git
      npm install --allow-git=all git+file:///PATH/OF/dockernet
  config:
    port:
      description: Port on 127.0.0.1
      default: "5000"
    subnet:
      description: Subnet for the containers
      default: 172.30.6.0/24
