name: etcd-on-hcloud
description: A two-node etcd cluster on servers of Hetzner Cloud
runtime: nodejs
