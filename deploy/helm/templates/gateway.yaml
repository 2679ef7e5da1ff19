{{- if include "gongyue.hasData" (dict "root" $) }}
{{- $values := .Values.gateway }}
{{- $gateway := dict
  "root" $ "name" "gateway" "stage" "gateway"
  "image" "suite" "tag" $values.tag "args" (list "gateway-config" "/tmp/configuration")
  "replicas" $values.replicas "resources" .Values.jobs.resources "ready" "/livez"
  "env" (dict
    "GONGYUE_GATEWAY_RESOLVER" "system"
    "GONGYUE_GATEWAY_INTERNAL_LISTEN" "8001"
    "GONGYUE_GATEWAY_TRUSTED_PROXIES" (join " " $values.trustedProxies)) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "gongyue.metadata" $gateway | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  strategy: {rollingUpdate: {maxUnavailable: 0}}
  selector:
    matchLabels:
      {{- include "gongyue.selector" $gateway | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "gongyue.selector" $gateway | nindent 8 }}
    spec:
      {{- include "gongyue.pod" $gateway | nindent 6 }}
      {{- include "gongyue.spread" $gateway | nindent 6 }}
      terminationGracePeriodSeconds: 60
      initContainers:
        - {{ include "gongyue.container" $gateway | indent 10 | trim }}
      containers:
        - name: nginx
          image: {{ $values.image }}
          {{- include "gongyue.restrictions" $gateway | nindent 10 }}
          command: [nginx, -e, stderr, -c, /tmp/configuration/nginx.conf, -g, "daemon off;"]
          resources: {{ toJson $values.resources }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
          {{- include "gongyue.probes" $gateway | nindent 10 }}
          # SIGQUIT lets nginx finish its requests, and SIGTERM would not. The hook ends with the container.
          lifecycle:
            preStop:
              exec:
                command: [sh, -c, "sleep 5; kill -QUIT 1; while [ -e /tmp/nginx.pid ]; do sleep 1; done"]
---
{{ include "gongyue.service" $gateway }}
---
# For the pages and sign-in. This port has no rate limit, so never expose it.
apiVersion: v1
kind: Service
metadata:
  {{- include "gongyue.metadata" (dict "root" $ "name" "gateway-internal") | nindent 2 }}
spec:
  selector:
    {{- include "gongyue.selector" $gateway | nindent 4 }}
  ports:
    - {name: http, port: 8001}
{{- end }}
