{{- $claims := dict "backups" "/backups" }}
{{- if and .Values.signIn.builtIn (not (include "gongyue.hasData" (dict "root" $))) }}
{{- $_ := set $claims "sign-in" "/data" }}
{{- end }}
{{- $secrets := keys .Values.services | sortAlpha }}
{{- if (.Values.recovery).enabled }}
{{- /* A service's broker user can read only its own queue. The last Secret takes precedence. */}}
{{- $secrets = append $secrets "topology" }}
{{- end }}
{{- $commands := dict
  "root" $ "name" "commands"
  "image" "suite" "command" (list "sleep" "infinity") "secrets" $secrets "claims" $claims
  "resources" .Values.jobs.resources "env" (dict "GONGYUE_GATEWAY_URL" (printf "http://%s-gateway:8000" .Release.Name)) }}
{{ include "gongyue.claim" (dict "root" $ "name" "backups" "volume" .Values.backup.volume) }}
---
# An idle pod in which operators run `gongyue` commands, and through which they reach the backup volume.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "gongyue.metadata" $commands | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "gongyue.selector" $commands | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "gongyue.selector" $commands | nindent 8 }}
    spec:
      {{- include "gongyue.pod" $commands | nindent 6 }}
      terminationGracePeriodSeconds: 1
      containers:
        - {{ include "gongyue.container" $commands | indent 10 | trim }}
