{{ include "gongyue.hook" (dict
  "root" $ "name" "topology" "weight" 0 "retries" 5
  "image" "suite" "tag" .Values.gateway.tag "args" (list "topology") "secrets" (list "topology")) }}
{{- if not .Values.restore.enabled }}
{{- range $name, $service := .Values.services }}
{{- $job := printf "migrate-%s" $name }}
---
{{ include "gongyue.hook" (dict
  "root" $ "name" $job "weight" 1 "retries" 5
  "image" $name "tag" $service.tag "args" (list "--migrate") "secrets" (list $job)) }}
{{- end }}
{{- else if .Values.restore.file }}
---
{{- $args := list "restore" (printf "/backups/%s" .Values.restore.file) }}
{{- if .Values.restore.nothingLost }}
{{- $args = append $args "--nothing-lost" }}
{{- end }}
{{- /* Each migration's Secret has the administrator's URL. */}}
{{ include "gongyue.hook" (dict
  "root" $ "name" "restore" "weight" 1 "retries" 2
  "image" "suite" "args" $args
  "secrets" (append (keys .Values.services | sortAlpha) "migrate-membership") "claims" (dict "backups" "/backups")) }}
{{- end }}
