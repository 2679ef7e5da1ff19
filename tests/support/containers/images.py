"""Build emulated images from a Dockerfile. An image is a directory of files plus default container settings.

Python packages are not installed: where the Dockerfile copies them from another stage, containers use those of
``.venv``.
"""

import hashlib
import json
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from string import Template
from typing import Any

from tests.support.containers.compose_file import ComposeError
from tests.support.containers.isolation import (
    PATH,
    STATE,
    VENV,
    create_minimal_root,
    isolated_command,
)

IMAGES = STATE / "images"
SERVERS = Path(__file__).parent / "servers"
_TAGS = STATE / "tags"
_IGNORED_INSTRUCTIONS = {"ARG", "EXPOSE", "HEALTHCHECK"}
"""Dockerfile instructions that are ignored. The compose file defines its own health checks."""

Step = tuple[str, str]


@dataclass(slots=True)
class Image:
    """An image's settings, as ``docker inspect`` would show them. ``digest`` is the name of its directory."""

    digest: str
    environment: dict[str, str] = field(default_factory=lambda: {"PATH": PATH})
    entrypoint: list[str] = field(default_factory=list)
    user: str = "0:0"
    folder: str = "/"
    stop_signal: str = "SIGTERM"

    @property
    def root(self) -> Path:
        """The root directory of the image's file system."""
        return IMAGES / self.digest / "root"


def find(name: str) -> Image | None:
    """Return the image with this name, or None if it has not been built."""
    tag = _TAGS / name
    return Image(**json.loads(tag.read_text())) if tag.exists() else None


def build(name: str, context: Path, how: Mapping[str, Any] | None) -> Image:
    """Build the image ``name`` from ``how``, the ``build`` section of a Compose service.

    If ``how`` is None, build the local substitute for an official image, such as PostgreSQL's.
    """
    if how is None:
        context = SERVERS / name.partition(":")[0]
        how = {"dockerfile": "Dockerfile"}
    arguments = dict(argument.split("=") for argument in how.get("args", []) if "=" in argument)
    text = (context / how["dockerfile"]).read_text(encoding="utf-8")
    steps = list(_steps(_stages(text), how.get("target"), arguments))
    image = Image(_digest(context, steps))
    is_new = not image.root.exists()
    if is_new:
        create_minimal_root(image.root)
    for instruction, value in steps:
        _apply(image, context, instruction, value, arguments, is_new=is_new)
    tag = _TAGS / name
    tag.parent.mkdir(parents=True, exist_ok=True)
    tag.write_text(json.dumps(asdict(image)))
    return image


def _stages(text: str) -> dict[str | None, tuple[str, list[Step]]]:
    """Parse a Dockerfile into ``(base image, steps)`` by stage name. The last stage is also stored under the key
    None.
    """
    stages: dict[str | None, tuple[str, list[Step]]] = {}
    for line in re.sub(r"\\\n|^#.*\n", "", text, flags=re.M).splitlines():
        instruction, _, value = line.strip().partition(" ")
        if instruction == "FROM":
            base, _, name = value.partition(" AS ")
            stages[name] = stages[None] = (base, [])
        elif instruction:
            stages[None][1].append((instruction, value.strip()))
    return stages


def _steps(
    stages: Mapping[str | None, tuple[str, Sequence[Step]]],
    target: str | None,
    arguments: Mapping[str, str],
) -> Iterator[Step]:
    base, steps = stages[target]
    if base in stages:
        yield from _steps(stages, base, arguments)
    for instruction, value in steps:
        if instruction not in _IGNORED_INSTRUCTIONS:
            is_filled = (
                instruction == "COPY"
            )  # RUN is expanded by the shell, and ENV later, when earlier variables are known
            yield instruction, Template(value).substitute(arguments) if is_filled else value


def _digest(context: Path, steps: Sequence[Step]) -> str:
    """Return a hash of the image's build steps and of the files that they copy."""
    found = hashlib.sha256(repr(steps).encode())
    for instruction, value in steps:
        if instruction == "COPY" and not value.startswith("--from"):
            for source in value.split()[:-1]:
                for file in sorted(_files(context / source)):
                    found.update(str(file.relative_to(context)).encode() + file.read_bytes())
    return found.hexdigest()[:16]


def _files(source: Path) -> Iterator[Path]:
    if source.is_file():
        yield source
    for file in source.rglob("*"):
        if file.is_file() and "__pycache__" not in file.parts:
            yield file


def _apply(
    image: Image,
    context: Path,
    instruction: str,
    value: str,
    arguments: Mapping[str, str],
    *,
    is_new: bool,
) -> None:
    match instruction:
        case "ENV":
            for setting in shlex.split(value):
                name, _, text = setting.partition("=")
                known = {**arguments, **image.environment}
                image.environment[name] = Template(text).substitute(known)
        case "WORKDIR":
            image.folder = value
            (image.root / value.lstrip("/")).mkdir(parents=True, exist_ok=True)
        case "USER":
            image.user = value
        case "ENTRYPOINT":
            image.entrypoint = json.loads(value)
        case "STOPSIGNAL":
            image.stop_signal = value
        case "COPY" | "RUN" if not is_new:
            pass
        case "COPY":
            _copy(image, context, value.split())
        case "RUN":
            _run(image, value, arguments)
        case _:
            raise ComposeError(f"unknown instruction in the Dockerfile: {instruction}")


def _copy(image: Image, context: Path, words: list[str]) -> None:
    *sources, target = words
    if sources[0].startswith("--from="):
        if Path(target) != VENV:
            raise ComposeError(f"only packages come from another stage, and not {target}")
        return
    place = image.root / Path(image.folder, target).relative_to("/")
    for source in sources:
        if (context / source).is_dir():
            ignored = shutil.ignore_patterns("__pycache__")
            shutil.copytree(context / source, place, ignore=ignored, dirs_exist_ok=True)
        else:
            into = place / Path(source).name if target.endswith("/") else place
            into.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(context / source, into)


def _run(image: Image, command: str, arguments: Mapping[str, str]) -> None:
    done = subprocess.run(
        isolated_command(
            ["sh", "-ec", command],
            root=["mount", "--bind", str(image.root), str(image.root)],
            at=image.root,
            user="0:0",
            folder=image.folder,
        ),
        env={**arguments, **image.environment},
        stdin=subprocess.DEVNULL,
        check=False,
    )
    if done.returncode:
        shutil.rmtree(image.root)
        raise ComposeError(f"failed to build: {command}")
