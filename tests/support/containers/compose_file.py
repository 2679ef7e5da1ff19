"""Reads ``docker-compose.yml`` and ``.env`` as Compose does."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

FILE = "docker-compose.yml"

_VARIABLE = re.compile(r"\$(?:(?P<escaped>\$)|(?P<name>\w+)|\{(?P<braced>\w+)|(?P<wrong>))")
_SETTING = re.compile(
    r"""^[ \t]*(?:export[ ]+)?(?P<name>\w+)[ \t]*=[ \t]*
        (?:'(?P<exact>[^']*)'|"(?P<quoted>(?:\\.|[^"\\])*)"|(?P<plain>.*?))[ \t]*(?:(?<=\s)\#.*)?$""",
    re.MULTILINE | re.VERBOSE,
)


class ComposeError(Exception):
    """Raised when Docker Compose would fail, or when a feature is not emulated."""


@dataclass(frozen=True, slots=True)
class ComposeFile:
    """A parsed ``docker-compose.yml``, with all variables interpolated."""

    folder: Path
    services: Mapping[str, Mapping[str, Any]]
    networks: Mapping[str, Mapping[str, Any]]
    profiles: frozenset[str]

    def select_services(self, names: Sequence[str], *, alone: bool = False) -> list[str]:
        """Return the named services, preceded by their dependencies unless ``alone`` is set.

        If ``names`` is empty, select all services of the active profiles.
        """
        if unknown := set(names) - self.services.keys():
            raise ComposeError(f"no such service: {', '.join(sorted(unknown))}")
        wanted = names or [name for name in self.services if self._is_active(name)]
        if alone:
            return list(wanted)
        return list(
            dict.fromkeys(found for name in wanted for found in self._with_dependencies(name))
        )

    def dependencies(self, name: str) -> Mapping[str, str]:
        """Return the service's dependencies, each mapped to its ``depends_on`` condition."""
        given = self.services.get(name, {}).get("depends_on", {})
        if isinstance(given, list):
            return dict.fromkeys(given, "service_started")
        return {name: how["condition"] for name, how in given.items() if name in self.services}

    def _is_active(self, name: str) -> bool:
        profiles = self.services[name].get("profiles", [])
        return not profiles or not self.profiles.isdisjoint(profiles)

    def _with_dependencies(self, name: str) -> Iterator[str]:
        for needed in self.dependencies(name):
            yield from self._with_dependencies(needed)
        yield name


def read_compose_file(folder: Path, environment: Mapping[str, str]) -> ComposeFile:
    """Parse the compose file in ``folder``. Variables in ``environment`` override those in ``.env``.

    Raise ``ComposeError`` if a variable cannot be interpolated.
    """
    env_file = folder / ".env"
    text = env_file.read_text(encoding="utf-8") if env_file.exists() else ""
    settings = {**parse_env_file(text, environment), **environment}
    content = yaml.safe_load((folder / FILE).read_text(encoding="utf-8"))
    filled = _interpolate_all(content["services"], settings)
    # Drop services scaled to 0, so that no other service waits for them.
    services = {name: s for name, s in filled.items() if str(s.pop("scale", 1)) != "0"}
    for service in services.values():
        given = service.get("environment", {})
        # A variable listed without a value is taken from the environment or .env, if it is set there.
        passed = {
            name: settings.get(name) if value is None else value for name, value in given.items()
        }
        service["environment"] = {n: str(value) for n, value in passed.items() if value is not None}
    return ComposeFile(
        folder,
        services,
        {name: network or {} for name, network in content.get("networks", {}).items()},
        frozenset(filter(None, settings.get("COMPOSE_PROFILES", "").split(","))),
    )


def parse_env_file(text: str, environment: Mapping[str, str]) -> dict[str, str]:
    """Parse the text of a ``.env`` file into a dict. Variables are interpolated, except in single-quoted values."""
    found: dict[str, str] = {}
    for line in _SETTING.finditer(text):
        value = line["plain"] or ""
        if line["quoted"]:
            value = re.sub(
                r"\\(.)", lambda sign: "$$" if sign[1] == "$" else sign[1], line["quoted"]
            )
        if line["exact"] is None:
            value = interpolate(value, {**found, **environment})
        found[line["name"]] = line["exact"] or value
    return found


def interpolate(text: str, settings: Mapping[str, str]) -> str:
    """Expand ``$A``, ``${A}``, ``${A:-default}`` and ``${A:?error}`` in ``text``.

    A default can contain further variables. ``$$`` is a literal dollar sign.
    """
    done = ""
    while found := _VARIABLE.search(text):
        done += text[: found.start()]
        text = text[found.end() :]
        if found["wrong"] is not None:
            raise ComposeError(f"invalid interpolation format: ${text}")
        if found["braced"]:
            rest, text = _split_at_closing_brace(text)
            done += _value(found["braced"], rest, settings)
        else:
            done += "$" if found["escaped"] else settings.get(found["name"], "")
    return done + text


def _value(name: str, rest: str, settings: Mapping[str, str]) -> str:
    value = settings.get(name)
    if rest.startswith(":"):
        value, rest = value or None, rest[1:]
    if value is None and rest.startswith("?"):
        raise ComposeError(f"required variable {name} is missing a value: {rest[1:]}")
    if rest and rest[0] not in "-?":
        raise ComposeError(f"not known: ${{{name}{rest}}}")
    return interpolate(rest[1:], settings) if value is None else value


def _split_at_closing_brace(text: str) -> tuple[str, str]:
    """Split ``text``, which follows an opening brace, into the parts before and after the matching closing brace."""
    depth = 1
    for at, sign in enumerate(text):
        depth += (sign == "{") - (sign == "}")
        if not depth:
            return text[:at], text[at + 1 :]
    raise ComposeError(f"invalid interpolation format: {text}")


def _interpolate_all(part: Any, settings: Mapping[str, str]) -> Any:
    if isinstance(part, dict):
        return {name: _interpolate_all(value, settings) for name, value in part.items()}
    if isinstance(part, list):
        return [_interpolate_all(value, settings) for value in part]
    return interpolate(part, settings) if isinstance(part, str) else part
