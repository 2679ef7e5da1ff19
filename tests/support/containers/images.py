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
from collections.abc import Iterable, Iterator, Mapping, Sequence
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
Stages = Mapping[str | None, tuple[str, Sequence[Step]]]
Copies = dict[Path, Path]
"""The source file for each path in an image."""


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
    image = _build_stage(context, _stages(text), how.get("target"), arguments)
    tag = _TAGS / name
    tag.parent.mkdir(parents=True, exist_ok=True)
    tag.write_text(json.dumps(asdict(image)))
    return image


def _build_stage(
    context: Path, stages: Stages, target: str | None, arguments: Mapping[str, str]
) -> Image:
    def copied(value: str) -> Copies:
        *sources, place = value.split()
        if not sources[0].startswith("--from="):
            return _copies(context, sources, place)
        if Path(place) == VENV:
            return {}
        stage = _build_stage(context, stages, sources[0].removeprefix("--from="), arguments)
        return _copies(stage.root, [source.lstrip("/") for source in sources[1:]], place)

    steps = list(_steps(stages, target, arguments))
    copies = {value: copied(value) for instruction, value in steps if instruction == "COPY"}
    image = Image(_digest(steps, copies.values()))
    is_new = not image.root.exists()
    if is_new:
        create_minimal_root(image.root)
    for instruction, value in steps:
        if instruction != "COPY":
            _apply(image, instruction, value, arguments, is_new=is_new)
        elif is_new:
            _copy(image, copies[value])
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
    stages: Stages,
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


def _digest(steps: Sequence[Step], copies: Iterable[Copies]) -> str:
    """Return a hash of the image's build steps and of the files that they copy."""
    found = hashlib.sha256(repr(steps).encode())
    for files in copies:
        for place, file in sorted(files.items()):
            found.update(str(place).encode() + file.read_bytes())
    return found.hexdigest()[:16]


def _copies(context: Path, sources: Sequence[str], place: str) -> Copies:
    """Return the files that a COPY instruction copies. Of ``.dockerignore``, only the exceptions are supported."""
    ignore = context / ".dockerignore"
    if sources == ["."] and ignore.exists():
        allowed = [line[1:] for line in ignore.read_text().splitlines() if line.startswith("!")]
        files = (file for name in allowed for file in _files(context / name))
        return {Path(place, file.relative_to(context)): file for file in files}
    found = {}
    for source in (context / name for name in sources):
        if source.is_dir():
            found |= {Path(place, file.relative_to(source)): file for file in _files(source)}
        else:
            found[Path(place, source.name if place.endswith("/") else "")] = source
    return found


def _files(source: Path) -> Iterator[Path]:
    if source.is_file():
        yield source
    for file in source.rglob("*"):
        if file.is_file() and "__pycache__" not in file.parts:
            yield file


def _apply(
    image: Image,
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
        case "RUN" if not is_new:
            pass
        case "RUN":
            _run(image, value, arguments)
        case _:
            raise ComposeError(f"unknown instruction in the Dockerfile: {instruction}")


def _copy(image: Image, copies: Copies) -> None:
    for place, file in copies.items():
        into = image.root / Path(image.folder, place).relative_to("/")
        into.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(file, into)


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
