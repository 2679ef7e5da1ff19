"""Implements ``gongyue make-secrets``: the Kubernetes Secrets that the Helm chart reads."""

import json
from base64 import b64encode
from pathlib import Path

from deploy.gateway.settings import GatewaySettings, PeerSettings
from deploy.production_settings import by_component, complete_for_production, names_of
from deploy.settings_folder import build_from

_SET_BY_THE_CHART = {*names_of(PeerSettings, GatewaySettings), "GONGYUE_CA_FILE"}


def secrets_manifest(folder: Path, release: str) -> str:
    """Return a Secret for each component, as a JSON list for ``kubectl apply``. On invalid settings, exit."""
    components = build_from(folder, _settings_by_component, "docs/operations/kubernetes.md")
    labels = {"app.kubernetes.io/name": "gongyue", "app.kubernetes.io/instance": release}
    secrets = [
        {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {"name": f"{release}-{name}", "labels": labels},
            # With `stringData`, applying the Secret again would not remove a deleted setting.
            "data": {key: b64encode(value.encode()).decode() for key, value in settings.items()},
        }
        for name, settings in components.items()
    ]
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": secrets}, indent=2)


def _settings_by_component(operator_settings: dict[str, str]) -> dict[str, dict[str, str]]:
    if misplaced := sorted(operator_settings.keys() & _SET_BY_THE_CHART):
        raise ValueError("\n".join(f"{name} is set by the chart's values" for name in misplaced))
    components = by_component(complete_for_production(operator_settings))
    del components["gateway"], components["commands"]  # the latter has the administrators' URLs
    return components
