{{- if include "gongyue.hasData" (dict "root" $) }}
{{- range $name, $service := .Values.services }}
{{- range $role, $parts := dict "api" "api" "worker" "relay,consumer,timers,workers" }}
{{- $process := get $service $role }}
{{- $replicas := $process.replicas }}
{{- if ($.Values.recovery).enabled }}
{{- $replicas = 0 }}
{{- end }}
---
{{ include "gongyue.server" (dict
  "root" $ "name" (printf "%s-%s" $name $role) "stage" "services"
  "image" $name "tag" $service.tag "args" (list "--parts" $parts) "secrets" (list $name)
  "replicas" $replicas "resources" $process.resources "ready" "/readyz") }}
{{- end }}
{{- end }}
{{- end }}
