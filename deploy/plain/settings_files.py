"""Implements ``gongyue make-settings``: writes the environment files that the systemd units read."""

import json
from pathlib import Path

from deploy.files import format_env, write_atomically
from deploy.gateway.settings import COMPONENTS, ROLES
from deploy.production_settings import by_component, complete_for_production
from deploy.settings_folder import OPERATOR_SETTINGS_FILE, build_from
from services.signin.signer import JWKS_PATH
from shared.settings import SERVICE_NAMES

GENERATED = "generated"
FIRST_PORT = 8002

_ON_ONE_MACHINE = {
    "GONGYUE_GATEWAY_LISTEN": "127.0.0.1:8000",
    "GONGYUE_GATEWAY_INTERNAL_LISTEN": "127.0.0.1:8001",
    "GONGYUE_GATEWAY_RESOLVER": "",
    "GONGYUE_GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
    "GONGYUE_GATEWAY_TEMPORARY_FOLDER": "/var/cache/gongyue-gateway",
    "GONGYUE_PEERS": json.dumps(
        {name: f"127.0.0.1:{port}" for port, name in enumerate(COMPONENTS, FIRST_PORT)}
    ),
}
_HEADER = f"# Written by `gongyue make-settings`. Do not edit; change ../{OPERATOR_SETTINGS_FILE} instead.\n"


def write_settings(folder: Path) -> list[str]:
    """Write a file for each component, and return their names. On invalid settings, exit and write nothing."""
    files = build_from(folder, _settings_by_file, "docs/operations/without-containers.md")

    (folder / GENERATED).mkdir(mode=0o700, exist_ok=True)
    for name, settings in files.items():
        write_atomically(folder / GENERATED / f"{name}.env", _HEADER + format_env(settings), 0o600)
    if "issuer" not in files:  # its unit starts only if the file exists
        (folder / GENERATED / "issuer.env").unlink(missing_ok=True)
    return [f"{GENERATED}/{name}.env" for name in files]


def _settings_by_file(operator_settings: dict[str, str]) -> dict[str, dict[str, str]]:
    """Return the complete settings of each component, with the addresses of a single machine as defaults."""
    operator_settings = {**_ON_ONE_MACHINE, **operator_settings}
    peers = json.loads(_ON_ONE_MACHINE["GONGYUE_PEERS"])
    try:
        peers |= json.loads(operator_settings["GONGYUE_PEERS"])
    except ValueError, TypeError:
        raise ValueError("GONGYUE_PEERS must be a JSON object") from None

    internal = operator_settings["GONGYUE_GATEWAY_INTERNAL_LISTEN"]
    internal_address = internal if ":" in internal else f"127.0.0.1:{internal}"
    derived = {
        "GONGYUE_INTERNAL_URL": f"http://{internal_address}",
        "GONGYUE_JWKS_URL": f"http://{peers['issuer']}{JWKS_PATH}",
    }
    settings = complete_for_production(
        {**derived, **operator_settings, "GONGYUE_PEERS": json.dumps(peers)}
    )

    files = by_component(settings)
    files["commands"]["GONGYUE_GATEWAY_URL"] = settings["GONGYUE_INTERNAL_URL"]
    for name in files.keys() & {"hub", "issuer"}:
        files[name] |= _host_and_port_settings("", peers[name])
    for name in SERVICE_NAMES:
        for role in ROLES:
            files[name] |= _host_and_port_settings(f"{role.upper()}_", peers[f"{name}-{role}"])
    return files


def _host_and_port_settings(prefix: str, address: str) -> dict[str, str]:
    host, _, port = address.rpartition(":")
    return {f"{prefix}HOST": host.strip("[]"), f"{prefix}PORT": port}
