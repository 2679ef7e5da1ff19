# The servers of docs/operations/cluster.md, for test_cluster.py. Compose runs them, too.

x-postgres: &postgres
  image: postgres:18.6-bookworm
  command: [postgres]
  environment: {POSTGRES_PASSWORD: PASSWORD}
  networks: [servers]
  healthcheck: {test: [CMD, pg_isready, --host=127.0.0.1], interval: 5s, timeout: 5s, retries: 6, start_period: 60s}

x-rabbitmq: &rabbitmq
  image: rabbitmq:4.2.9
  environment: {RABBITMQ_DEFAULT_USER: administrator, RABBITMQ_DEFAULT_PASS: administrator}
  networks: [servers]
  healthcheck: {test: [CMD, rabbitmq-diagnostics, --quiet, check_port_connectivity], interval: 10s, timeout: 15s, retries: 6, start_period: 120s}

services:
  db1: {<<: *postgres, volumes: ["db1:/var/lib/postgresql"]}
  db2: {<<: *postgres, volumes: ["db2:/var/lib/postgresql"]}
  mq1: {<<: *rabbitmq, volumes: ["mq1:/var/lib/rabbitmq", "./cookie:/var/lib/rabbitmq/.erlang.cookie"]}
  mq2: {<<: *rabbitmq, volumes: ["mq2:/var/lib/rabbitmq", "./cookie:/var/lib/rabbitmq/.erlang.cookie"]}
  mq3: {<<: *rabbitmq, volumes: ["mq3:/var/lib/rabbitmq", "./cookie:/var/lib/rabbitmq/.erlang.cookie"]}

  balancer:
    image: haproxy:3.2-bookworm
    networks: [servers]
    command: [haproxy, -f, /etc/haproxy.cfg]
    volumes: ["./haproxy.cfg:/etc/haproxy.cfg:ro"]

  suite:  # has the settings of all services; its own command only keeps it running
    image: gongyue-suite:cluster
    build: {context: ., dockerfile: deploy/docker/Dockerfile, target: suite}
    command: [issuer, --host, 0.0.0.0, --key-file, /data/issuer.json]
    networks: [servers]
    environment:
      GONGYUE_BROKER_URL: amqp://administrator:administrator@balancer/
      GONGYUE_JWKS_URL: http://127.0.0.1:8900/.well-known/jwks.json
      GONGYUE_DATABASE_ADMINISTRATOR_URL:
      MEMBERSHIP_DATABASE_URL:
      CASES_DATABASE_URL:
      AMENDMENTS_DATABASE_URL:
      NOTIFICATIONS_DATABASE_URL:

networks:
  servers: {}

volumes: {db1: {}, db2: {}, mq1: {}, mq2: {}, mq3: {}}
