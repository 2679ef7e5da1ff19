{{- if .Values.signIn.builtIn }}
{{ include "gongyue.claim" (dict "root" $ "name" "sign-in" "volume" .Values.signIn.volume) }}
{{- if include "gongyue.hasData" (dict "root" $) }}
---
{{- /* One replica: sign-in codes are in its memory, and authenticator apps on its volume. */}}
{{ include "gongyue.server" (dict
  "root" $ "name" "issuer" "stage" "pages"
  "image" "suite" "tag" .Values.signIn.tag "secrets" (list "issuer") "claims" (dict "sign-in" "/data")
  "args" (list "issuer" "--host" "0.0.0.0" "--port" "8000" "--key-file" "/data/keys/issuer.json")
  "replicas" 1 "resources" .Values.signIn.resources "ready" "/readyz") }}
{{- end }}
{{- end }}
