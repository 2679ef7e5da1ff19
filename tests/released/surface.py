"""The operator-facing interface: command-line options and arguments, settings and environment variables.

Each command or configuration file is described like a request body, as fields with types, limits and defaults. A field
without a default is required.
"""

import re
from collections.abc import Iterator, Mapping
from enum import Enum, EnumType
from pathlib import Path
from typing import Any, get_args, get_origin

import typer
import yaml
from pydantic import SecretStr
from pydantic_core import to_jsonable_python

from deploy.cli import app
from deploy.small.cli import app as server_app
from shared.serve import parse_options
from tests.architecture.generate_docs import settings_classes
from tests.architecture.source_code import ROOT
from tests.released.schemas import Comparison, Schema

Fields = dict[str, dict[str, Any]]

TYPES = {int: "integer", float: "number", bool: "boolean"}
VARIABLE = re.compile(r"(?=\$\{([A-Z_]+):?([-?])((?:[^{}]|\{[^{}]*\})*)\})")
"""Matches ``${NAME:-default}`` and ``${NAME:?error}``. The lookahead also finds variables nested in a default."""

PASSED_ON = re.compile(r"^ +([A-Z_]+):$|args: .*\b([A-Z_]+)\]", re.MULTILINE)
ANNOTATION_KEYWORDS = ("title", "description", "format", "writeOnly")


def surface_breaks(old: Mapping[str, Fields], new: Mapping[str, Fields]) -> Iterator[str]:
    """Yield a message for each breaking change from ``old`` to ``new``."""
    for name, fields in old.items():
        if name in new:
            found = Comparison({}, {}).breaks(_body(fields), _body(new[name]))
            yield from (f"{name}: {sentence}" for sentence in found)
        else:
            yield f"{name} is gone"


def _body(fields: Fields) -> Schema:
    required = [name for name, field in fields.items() if "default" not in field]
    return {"type": "object", "properties": fields, "required": required}


def surface() -> dict[str, Fields]:
    """Return the fields that each current command and configuration file accepts, keyed by its name."""
    services = sorted(file.parent.name for file in ROOT.glob("services/*/__main__.py"))
    return {
        **dict(_commands(typer.main.get_command(app), "gongyue")),
        **dict(_commands(typer.main.get_command(server_app), "gongyue-server")),
        **{f"python -m services.{service}": _service_options() for service in services},
        "settings": dict(_settings()),
        "docker-compose.yml": _compose_file(),
        "make-env": _variables(ROOT / "deploy" / "docker" / "make-env"),
    }


def _commands(command: Any, name: str) -> Iterator[tuple[str, Fields]]:
    """Yield the name and the options and arguments of ``command``, or of each of its subcommands."""
    for word, below in getattr(command, "commands", {}).items():
        yield from _commands(below, f"{name} {word}")
    if not hasattr(command, "commands"):
        options = [p for p in command.params if p.opts[0].startswith("--")]
        arguments = [p for p in command.params if p not in options]
        yield (
            name,
            {
                **{f"argument {n}": _parameter(p) for n, p in enumerate(arguments, start=1)},
                **{
                    spelling: _parameter(p)
                    for p in options
                    for spelling in (*p.opts, *p.secondary_opts, *filter(None, [p.envvar]))
                },
            },
        )


def _parameter(parameter: Any) -> dict[str, Any]:
    described = _type(parameter.type_descriptor.annotation)
    return described if parameter.required else {**described, "default": _plain(parameter.default)}


def _type(annotation: Any) -> dict[str, Any]:
    if get_origin(annotation) is list:
        return {"type": "array", "items": _type(get_args(annotation)[0])}
    if isinstance(annotation, EnumType):
        choices: list[Enum] = list(annotation)
        return {"enum": [choice.value for choice in choices]}
    return {"type": TYPES.get(annotation, "string")}


def _service_options() -> Fields:
    """Return a service's command-line options.

    The default of ``--parts`` is omitted, because it lists all parts and a release may add more.
    """
    defaults = vars(parse_options([]))
    parts = sorted(defaults.pop("parts").split(","))
    named = {f"--{name}": {"default": default} for name, default in defaults.items()}
    return {**named, "--parts": {"enum": parts, "default": None}}


def _settings() -> Iterator[tuple[str, dict[str, Any]]]:
    for settings in settings_classes():
        described = settings.model_json_schema()["properties"]
        for name, field in settings.model_fields.items():
            limits = {
                word: v for word, v in described[name].items() if word not in ANNOTATION_KEYWORDS
            }
            if not field.is_required():
                limits["default"] = _plain(field.get_default(call_default_factory=True))
            yield f"{settings.model_config['env_prefix']}{name}".upper(), limits


def _compose_file() -> Fields:
    """Return the variables and volumes of ``docker-compose.yml``. Renaming a volume would orphan its data."""
    file = ROOT / "docker-compose.yml"
    content = yaml.safe_load(file.read_text(encoding="utf-8"))
    mounts = [
        mount.split(":")
        for container in content["services"].values()
        for mount in container.get("volumes", ())
    ]
    volumes = {
        f"volume {content['name']}_{mount[0]}": {"default": mount[1]}
        for mount in mounts
        if mount[0] in content["volumes"]
    }
    return {**_variables(file), **volumes}


def _variables(file: Path) -> Fields:
    """Return the variables that ``file`` reads. Required variables get their value from ``make-env``."""
    text = file.read_text(encoding="utf-8")
    return {
        **{name or other: {"default": None} for name, other in PASSED_ON.findall(text)},
        **{
            name: {"default": text if sign == "-" else "from make-env"}
            for name, sign, text in VARIABLE.findall(text)
        },
    }


def _plain(default: Any) -> Any:
    """Convert a default to a JSON value. Sets become sorted lists."""
    if isinstance(default, SecretStr):
        return default.get_secret_value()
    plain = to_jsonable_python(default)
    return sorted(plain) if isinstance(default, frozenset) else plain
