# Gongyue's own settings are in the Secrets that `gongyue make-secrets` prints. See docs/operations/kubernetes.md.

image:
  # Where the images gongyue-suite, gongyue-membership and so on are, as in registry.example/association.
  registry: ""
  # The default for each `tag` below. If empty, the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# A service's tag also applies to its migration.
services:
  membership:
    tag: ""
    api: {replicas: 2, resources: {requests: {cpu: 50m, memory: 128Mi}}}
    worker: {replicas: 1, resources: {requests: {cpu: 50m, memory: 128Mi}}}
  cases:
    tag: ""
    api: {replicas: 2, resources: {requests: {cpu: 50m, memory: 128Mi}}}
    worker: {replicas: 1, resources: {requests: {cpu: 50m, memory: 128Mi}}}
  amendments:
    tag: ""
    api: {replicas: 2, resources: {requests: {cpu: 50m, memory: 128Mi}}}
    worker: {replicas: 1, resources: {requests: {cpu: 50m, memory: 128Mi}}}
  notifications:
    tag: ""
    api: {replicas: 2, resources: {requests: {cpu: 50m, memory: 128Mi}}}
    worker: {replicas: 1, resources: {requests: {cpu: 50m, memory: 128Mi}}}

# The web pages and the API reference.
hub:
  tag: ""
  replicas: 2
  resources: {requests: {cpu: 50m, memory: 256Mi}}

gateway:
  # The release whose routes the gateway knows. It also applies to the broker's topology.
  tag: ""
  image: nginx:1.30.8-trixie
  replicas: 2
  resources: {requests: {cpu: 20m, memory: 32Mi}}
  # The addresses whose X-Forwarded-For is believed. They must include those of the Ingress controller.
  trustedProxies: [10.0.0.0/8, 100.64.0.0/10, 172.16.0.0/12, 192.168.0.0/16]

signIn:
  # Set this to false if GONGYUE_ISSUER names your own OpenID Connect provider.
  builtIn: true
  tag: ""
  resources: {requests: {cpu: 20m, memory: 128Mi}}
  volume: {size: 1Gi, storageClass: ""}

ingress:
  enabled: false
  className: ""
  host: ""
  tlsSecret: ""
  # The controller's access log and error log would expose complainants. These annotations are for ingress-nginx, which
  # also needs `error-log-level: emerg` in its own ConfigMap. See docs/operations/proxies.md.
  annotations:
    nginx.ingress.kubernetes.io/enable-access-log: "false"
    nginx.ingress.kubernetes.io/proxy-body-size: 24m
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"

backup:
  # A cron schedule. If empty, there is no CronJob.
  schedule: "30 2 * * *"
  timeZone: Asia/Shanghai
  # Older backups on the volume are deleted, also those made by hand. The newest three always stay.
  keepDays: 30
  volume: {size: 20Gi, storageClass: ""}

restore:
  # Starts no service until `file` has been restored.
  enabled: false
  # The name of a backup on the backup volume.
  file: ""
  # Nothing was entered after the backup, as in a planned move. Open ballots then go on as usual.
  nothingLost: false

recovery:
  # For `gongyue recover`: stops all APIs and workers, and gives the pod for commands the broker administrator's URL.
  enabled: false

monitoring:
  # Adds a PodMonitor and the alert rules, for the Prometheus operator.
  enabled: false
  labels: {}

# For the migrations, the topology, backups, the restore and the pod for commands.
jobs:
  resources: {requests: {cpu: 50m, memory: 128Mi}}

# Environment variables for all of Gongyue's containers. They take precedence over the Secrets.
env: {}

# A ConfigMap whose key ca.crt has additional CA certificates, for PostgreSQL, RabbitMQ, your sign-in provider or your
# mail server. Create it before you install the chart.
caConfigMap: ""

clusterDomain: cluster.local
nodeSelector: {}
tolerations: []
