# Three nodes of the example, with HTTP on ports 8081 to 8083. From the repository root, after "mvn package":
#   export CLUSTER_SECRET=$(openssl rand -base64 32)
#   docker compose -f config/deploy/compose.yaml up --build
name: muster

x-cluster: &cluster
  JDK_JAVA_OPTIONS: -Xmx718m # 70 % of mem_limit
  MUSTER_PEERS: n1=n1:9993,n2=n2:9993,n3=n3:9993
  MUSTER_RELEASE: auto # lets a deployment change or delete a write
  MUSTER_NODE_HOST: 0.0.0.0
  MUSTER_AUTH_SECRET_FILE: /run/secrets/cluster
  MUSTER_MANAGEMENT_ADMIN_TOKEN: # taken from your shell; without it the management API stays closed

x-node: &node
  build:
    context: ../../muster-helidon-example/target
    dockerfile: ../../config/deploy/Dockerfile
  secrets: [cluster]
  mem_limit: 1g # change -Xmx with it
  restart: unless-stopped
  stop_grace_period: 40s # muster.shutdown.grace + muster.shutdown.timeout + 15 s

services:
  n1:
    <<: *node
    environment:
      <<: *cluster
      MUSTER_NODE_ID: n1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/data"]

  n2:
    <<: *node
    environment:
      <<: *cluster
      MUSTER_NODE_ID: n2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/data"]

  n3:
    <<: *node
    environment:
      <<: *cluster
      MUSTER_NODE_ID: n3
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/data"]

secrets:
  cluster:
    environment: CLUSTER_SECRET

volumes:
  n1:
  n2:
  n3:
