"""Build container configurations from the compose file and the image."""

import os
import re
import shlex
import subprocess
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from tests.support.containers.compose_file import ComposeError, ComposeFile
from tests.support.containers.container import Container
from tests.support.containers.images import Image
from tests.support.containers.isolation import STATE, environment

VOLUMES = STATE / "volumes"

_HANDLED_ELSEWHERE = ("build", "depends_on", "image", "profiles")
_IGNORED_KEYS = (
    "logging",
    "security_opt",
    "shm_size",
)  # without capabilities, no process can gain new ones
_SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600}


def container_for_service(file: ComposeFile, name: str, image: Image) -> Container:
    """Build the container configuration for the service ``name``. Raise ``ComposeError`` for unsupported Compose
    keys.
    """
    left = {**file.services[name]}
    for known in (*_HANDLED_ELSEWHERE, *_IGNORED_KEYS):
        left.pop(known, None)
    user = str(left.pop("user", image.user))
    volumes = [_volume(file, image, name, volume) for volume in left.pop("volumes", [])]
    container = Container(
        name=name,
        digest=image.digest,
        command=[*image.entrypoint, *_words(left.pop("command", []))],
        environment=environment({**image.environment, **left.pop("environment")}, image.root, user),
        user=user,
        folder=image.folder,
        mounts=[*volumes, *(("tmpfs", place, "mode=1777") for place in left.pop("tmpfs", []))],
        networks=_networks(left.pop("networks", ["default"]), name),
        hostname=left.pop("hostname", name),
        ports=[_port(port) for port in left.pop("ports", [])],
        read_only=left.pop("read_only", False),
        has_rights=not left.pop("cap_drop", []),
        files=left.pop("ulimits", {}).get("nofile"),
        restarts=left.pop("restart", "no") != "no",
        stop_signal=image.stop_signal,
        stop_seconds=_seconds(left.pop("stop_grace_period", "10s")),
        health=_health(left.pop("healthcheck", None)),
    )
    if left:
        raise ComposeError(f"the stand-in does not know {', '.join(left)} of {name}")
    return container


def one_off_container(
    like: Container,
    image: Image,
    command: Sequence[str],
    user: str | None,
    volumes: Sequence[str],
) -> Container:
    """Derive a one-off container for ``docker compose run``, without restarts, health checks, ports or DNS names."""
    return replace(
        like,
        name=f"{like.name}-run-{os.getpid()}",
        command=[*image.entrypoint, *command] if command else like.command,
        user=user or like.user,
        mounts=[*like.mounts, *(_bind_mount(Path.cwd(), volume) for volume in volumes)],
        networks=dict.fromkeys(like.networks, ()),
        ports=(),
        restarts=False,
        health=None,
    )


def _bind_mount(folder: Path, volume: str) -> tuple[str, str, str]:
    source, place, *options = volume.split(":")
    path = folder / source
    if not path.exists():  # Docker creates a missing source as a directory
        path.mkdir(parents=True)
    return str(path), place, options[0] if options else "rw"


def _volume(file: ComposeFile, image: Image, name: str, volume: str) -> tuple[str, str, str]:
    if ":" not in volume:  # anonymous volume
        volume = f"{name}{volume.replace('/', '-')}:{volume}"
    elif volume.startswith((".", "/")):
        return _bind_mount(file.folder, volume)
    source, place, *_ = volume.split(":")
    if not (VOLUMES / source).exists():  # a new volume starts with the image's files at that path
        given = image.root / place.lstrip("/")
        for folder in (given, VOLUMES):
            folder.mkdir(parents=True, exist_ok=True)
        subprocess.run(["cp", "--archive", given, VOLUMES / source], check=True)
    return _bind_mount(VOLUMES, volume)


def _networks(given: Any, name: str) -> dict[str, list[str]]:
    found = dict.fromkeys(given) if isinstance(given, list) else given
    return {network: [name, *(how or {}).get("aliases", [])] for network, how in found.items()}


def _port(port: str) -> tuple[str, int, int]:
    *host, outside, within = port.split(":")
    return host[0] if host else "0.0.0.0", int(outside), int(within)


def _health(given: dict[str, Any] | None) -> dict[str, Any] | None:
    if given is None:
        return None
    kind, *test = given["test"]
    times = {name: _seconds(given[name]) for name in ("interval", "timeout", "start_period")}
    command = ["sh", "-c", *test] if kind == "CMD-SHELL" else test
    return {**times, "retries": given["retries"], "command": command}


def _seconds(duration: str) -> float:
    return sum(float(n) * _SECONDS[unit] for n, unit in re.findall(r"([\d.]+)([a-z]+)", duration))


def _words(given: str | list[str]) -> list[str]:
    return shlex.split(given) if isinstance(given, str) else given
