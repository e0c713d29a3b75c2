# Three Raftarium servers in containers on one machine. docs/installing.md says how to start and upgrade them.
# Clients use http://127.0.0.1:7001, or the ports 7002 and 7003, with the token.
name: raftarium

x-server: &server
  image: raftarium
  command: [serve]
  restart: unless-stopped
  stop_grace_period: 15s # SIGTERM transfers leadership before the server ends
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  secrets: [secret, token]
  healthcheck:
    test: [CMD, /raftarium, status]
    interval: 5s
    timeout: 10s
    start_period: 1m

x-settings: &settings
  RAFTARIUM_CLUSTER: 7c1d3f52-94d8-4a26-8f0e-3b1f0f6f2c55
  RAFTARIUM_PEERS: 1=raftarium-1:7001,2=raftarium-2:7001,3=raftarium-3:7001
  RAFTARIUM_LISTEN: ":7001"
  RAFTARIUM_DATA: /data
  RAFTARIUM_SECRET_FILE: /run/secrets/secret
  RAFTARIUM_TOKEN_FILE: /run/secrets/token
  # The servers have no TLS, because their network and their published ports are on this machine only.
  RAFTARIUM_ALLOW_PLAINTEXT: "true"
  RAFTARIUM_ENDPOINTS: 127.0.0.1:7001 # for commands within the container, as 'raftarium status'

services:
  raftarium-1:
    <<: *server
    environment: {<<: *settings, RAFTARIUM_ID: 1}
    ports: ["127.0.0.1:7001:7001"]
    volumes: ["data-1:/data"]
  raftarium-2:
    <<: *server
    environment: {<<: *settings, RAFTARIUM_ID: 2}
    ports: ["127.0.0.1:7002:7001"]
    volumes: ["data-2:/data"]
  raftarium-3:
    <<: *server
    environment: {<<: *settings, RAFTARIUM_ID: 3}
    ports: ["127.0.0.1:7003:7001"]
    volumes: ["data-3:/data"]

# The user of the image, 65532, must be able to read both files.
secrets:
  secret: {file: secret}
  token: {file: token}

volumes:
  data-1:
  data-2:
  data-3:
