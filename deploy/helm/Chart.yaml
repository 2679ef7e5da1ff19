apiVersion: v2
name: gongyue
description: The back office of a self-regulated industry
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.30.0-0"  # for the preStop action `sleep`
