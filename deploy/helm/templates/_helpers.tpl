{{/* Each helper takes a dict with `root`, the chart's context, and the other keys that its comment names. */}}

{{/* The labels that select the pods of the component `name`. */}}
{{- define "gongyue.selector" -}}
app.kubernetes.io/name: gongyue
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .name }}
{{- end }}

{{/* The name and labels of an object of the component `name`. `stage` is its step in an upgrade, if it has one. */}}
{{- define "gongyue.metadata" -}}
name: {{ .root.Release.Name }}-{{ .name }}
labels:
  {{- include "gongyue.selector" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
  helm.sh/chart: {{ .root.Chart.Name }}-{{ .root.Chart.Version }}
  {{- with .stage }}
  gongyue/stage: {{ . }}
  {{- end }}
{{- end }}

{{/* "true" unless the installation is waiting for the file to restore. */}}
{{- define "gongyue.hasData" -}}
{{- if or (not .root.Values.restore.enabled) .root.Values.restore.file }}true{{ end }}
{{- end }}

{{/* The fields that all pods have. `claims` is optional, and names the claims that the pod mounts. */}}
{{- define "gongyue.pod" -}}
{{- $values := .root.Values -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with $values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with $values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
volumes:
  - {name: tmp, emptyDir: {}}
  {{- with $values.caConfigMap }}
  - {name: ca, configMap: {name: {{ . }}}}
  {{- end }}
  {{- range $claim, $path := .claims }}
  - name: {{ $claim }}
    persistentVolumeClaim: {claimName: {{ $.root.Release.Name }}-{{ $claim }}}
  {{- end }}
{{- end }}

{{- define "gongyue.restrictions" -}}
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/*
A container with one of Gongyue's images: `image` (suite, or a service), `tag`, `secrets` and `resources`.
Optional: `args` or `command`, `env`, and `claims`, which maps claims to their mount paths.
*/}}
{{- define "gongyue.container" -}}
{{- $values := .root.Values -}}
{{- $release := .root.Release -}}
{{- $tag := .tag | default $values.image.tag | default .root.Chart.AppVersion -}}
name: gongyue
image: {{ list $values.image.registry (printf "gongyue-%s:%s" .image $tag) | compact | join "/" | quote }}
{{ include "gongyue.restrictions" . }}
{{- with .command }}
command: {{ toJson . }}
{{- end }}
{{- with .args }}
args: {{ toJson . }}
{{- end }}
resources: {{ toJson .resources }}
envFrom:
  {{- range .secrets }}
  - secretRef: {name: {{ $release.Name }}-{{ . }}}
  {{- end }}
{{- /* nginx ignores search domains, so the components have full names. */}}
{{- $env := dict
  "GONGYUE_PEER_PATTERN" (printf "%s-{name}.%s.svc.%s:8000" $release.Name $release.Namespace $values.clusterDomain)
  "GONGYUE_INTERNAL_URL" (printf "http://%s-gateway-internal:8001" $release.Name) }}
{{- if $values.signIn.builtIn }}
{{- $_ := set $env "GONGYUE_JWKS_URL" (printf "http://%s-issuer:8000/.well-known/jwks.json" $release.Name) }}
{{- end }}
{{- if $values.caConfigMap }}
{{- $_ := set $env "GONGYUE_CA_FILE" "/etc/gongyue/ca.crt" }}
{{- end }}
env:
  {{- range $name, $value := mergeOverwrite $env (.env | default dict) $values.env }}
  - {name: {{ $name }}, value: {{ quote $value }}}
  {{- end }}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  {{- if $values.caConfigMap }}
  - {name: ca, mountPath: /etc/gongyue, readOnly: true}
  {{- end }}
  {{- range $claim, $path := .claims }}
  - {name: {{ $claim }}, mountPath: {{ $path }}}
  {{- end }}
{{- end }}

{{/* The port and probes of a server. `ready` is the path of its readiness probe. */}}
{{- define "gongyue.probes" -}}
ports:
  - {name: http, containerPort: 8000}
startupProbe:
  httpGet: {path: /livez, port: http}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 150
livenessProbe:
  httpGet: {path: /livez, port: http}
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: {{ .ready }}, port: http}
  periodSeconds: 5
  timeoutSeconds: 5
{{- end }}

{{/* Prefers a different node for each replica of the component `name`. */}}
{{- define "gongyue.spread" -}}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "gongyue.selector" . | nindent 8 }}
{{- end }}

{{/* The Service of the component `name`, and its disruption budget if it has several `replicas`. */}}
{{- define "gongyue.service" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "gongyue.metadata" . | nindent 2 }}
spec:
  selector:
    {{- include "gongyue.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 8000, targetPort: http}
{{- if gt (int .replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "gongyue.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "gongyue.selector" . | nindent 6 }}
{{- end }}
{{- end }}

{{/* A Deployment with its Service. Takes the keys of the helpers above. */}}
{{- define "gongyue.server" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "gongyue.metadata" . | nindent 2 }}
spec:
  replicas: {{ .replicas }}
  strategy: {{ if .claims }}{type: Recreate}{{ else }}{rollingUpdate: {maxUnavailable: 0}}{{ end }}
  selector:
    matchLabels:
      {{- include "gongyue.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "gongyue.selector" . | nindent 8 }}
        gongyue/metrics: "true"
    spec:
      {{- include "gongyue.pod" . | nindent 6 }}
      {{- include "gongyue.spread" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      containers:
        - {{ include "gongyue.container" . | indent 10 | trim }}
          {{- include "gongyue.probes" . | nindent 10 }}
          {{- if not .claims }}
          # Requests still arrive for a moment after the pod has been removed from its Service.
          lifecycle: {preStop: {sleep: {seconds: 5}}}
          {{- end }}
---
{{ include "gongyue.service" . }}
{{- end }}

{{/* The spec of a Job. A Job with `claims` runs beside the pod for commands, which has mounted the backup volume. */}}
{{- define "gongyue.job" -}}
backoffLimit: {{ .retries }}
template:
  metadata:
    labels:
      {{- include "gongyue.selector" . | nindent 6 }}
  spec:
    restartPolicy: Never
    {{- include "gongyue.pod" . | nindent 4 }}
    {{- if .claims }}
    affinity:
      podAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                {{- include "gongyue.selector" (dict "root" .root "name" "commands") | nindent 16 }}
    {{- end }}
    containers:
      - {{ include "gongyue.container" (set . "resources" .root.Values.jobs.resources) | indent 8 | trim }}
{{- end }}

{{/* A Job that must succeed before an installation or upgrade goes on. Hooks run in the order of their `weight`. */}}
{{- define "gongyue.hook" -}}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "gongyue.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: {{ quote .weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "gongyue.job" . | nindent 2 }}
{{- end }}

{{/* The claim `name`, with the size and class in `volume`. */}}
{{- define "gongyue.claim" -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "gongyue.metadata" . | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: {{ .volume.size }}}}
  {{- with .volume.storageClass }}
  storageClassName: {{ . }}
  {{- end }}
{{- end }}
