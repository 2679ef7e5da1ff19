{{- if and .Values.backup.schedule (include "gongyue.hasData" (dict "root" $)) }}
{{- $script := printf "exec python -m deploy.cli backup /backups/$(date -u +%%FT%%H%%M%%SZ).zip --keep-days %d" (int .Values.backup.keepDays) }}
{{- $backup := dict
  "root" $ "name" "backup" "retries" 2
  "image" "suite" "command" (list "sh" "-c" $script)
  "secrets" (keys .Values.services | sortAlpha) "claims" (dict "backups" "/backups") }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "gongyue.metadata" $backup | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: {{ .Values.backup.timeZone }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      {{- include "gongyue.job" $backup | nindent 6 }}
{{- end }}
