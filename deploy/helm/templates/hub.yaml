{{- if include "gongyue.hasData" (dict "root" $) }}
{{- /* The hub's /readyz covers all services. As a probe, it would take the pages down with any worker. */}}
{{ include "gongyue.server" (dict
  "root" $ "name" "hub" "stage" "pages"
  "image" "suite" "tag" .Values.hub.tag "args" (list "hub" "--host" "0.0.0.0" "--port" "8000") "secrets" (list "hub")
  "replicas" .Values.hub.replicas "resources" .Values.hub.resources "ready" "/livez") }}
{{- end }}
