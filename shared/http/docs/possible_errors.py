"""Finds the refusals and headers that an operation can return, for the API reference.

It follows the names in the compiled code of the handler, so no list has to be kept up to date. If no annotation names the class of
an object, its methods are found by their name. So a refusal that never occurs is possible. Tests check that none is missing.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from dis import get_instructions
from enum import Enum
from functools import cache
from types import CodeType, FunctionType, ModuleType
from typing import Any, Protocol

from shared.db.pending import ask_second
from shared.discovery import import_layers
from shared.http import desk
from shared.kernel.errors import Refusal
from shared.kernel.lifecycle import Lifecycle, Withheld, withheld_by

CODE = (
    "services.",
    "shared.kernel.",
    "shared.db.",
    "shared.http.routes.agenda",
    "shared.http.desk",
    "shared.http.etags",
    "shared.http.paging",
    "shared.http.routes.pending",
    "shared.http.kept_requests",
)
"""The packages whose functions are followed."""

_HEADERS = {"Location", "set_version"}
_FOLLOWED = (FunctionType, type, Mapping, tuple, list)
_ATTRIBUTES = ("LOAD_ATTR", "LOAD_METHOD", "LOAD_SUPER_ATTR")
_NOT_OF_READS = ("get", "end", "close", "after")
"""Dictionaries, matches and connections have these names, too. A read does not mean the methods of the domain."""

_LAYERS = ("domain", "errors", "usecases", "api", "desk")


@dataclass(frozen=True, slots=True)
class Reached:
    """What the functions that a handler calls, directly or not, contain: refusals, names of headers, and ``ask_second``."""

    refusals: frozenset[type[Refusal]]
    headers: frozenset[str]
    can_wait: bool = False


def reached_by(handler: Callable[..., Any], *others: Callable[..., Any], reads: bool) -> Reached:
    """What the code of ``handler`` and of the functions ``others`` contains.

    ``reads``: the operation changes nothing. Then functions that catch or withhold refusals only ask what would be possible.
    """
    service = ".".join(handler.__module__.split(".")[:2])
    found: set[type[Refusal]] = set()
    headers: set[str] = set()
    names: set[str] = set()
    cases: list[tuple[Any, Any]] = []
    undecided: list[FunctionType] = []
    seen: dict[int, Any] = {}

    def new(values: Iterable[Any]) -> list[Any]:
        unseen = {id(value): value for value in values if id(value) not in seen}
        seen.update(unseen)
        return list(unseen.values())

    waiting = new(_followed([handler, *others]))
    while waiting:
        value = waiting.pop()
        if isinstance(value, FunctionType):
            layers = value.__module__.split(".")
            owner = _class_of(value) if "usecases" in layers else None
            if owner and id(owner) not in seen:  # perhaps only a method of the same name
                undecided.append(value)
            elif inside := _inside(value, service, reads):
                # Routes and use cases name the action that is taken. The domain names all of them.
                names |= set() if "domain" in layers else inside.names
                headers |= inside.headers
                waiting += new(inside.values)
        elif isinstance(value, Mapping):
            cases += value.items()
        elif isinstance(value, tuple | list):
            waiting += new(_followed(value))
        elif issubclass(value, Refusal):
            found.add(value)
        else:
            waiting += new(_followed([vars(value).get("__init__"), *value.__bases__]))
        if not waiting:  # follow the parts of tables that are for the actions of this operation
            waiting = new(_followed(case for key, case in cases if _is_named(key, names)))
            cases = [(key, case) for key, case in cases if not _is_named(key, names)]
            waiting += (method for method in undecided if id(_class_of(method)) in seen)
            undecided = [method for method in undecided if method not in waiting]
    return Reached(frozenset(found - {Refusal}), frozenset(headers), id(ask_second) in seen)


@dataclass(frozen=True, slots=True)
class _Inside:
    """What the code of a function contains. ``values``: what its names stand for."""

    names: frozenset[str]
    headers: frozenset[str]
    values: Sequence[Any]


@cache
def _inside(function: FunctionType, service: str, reads: bool) -> _Inside | None:
    """None for a function that is not followed."""
    if not function.__module__.startswith(CODE):
        return None
    names = frozenset(_names_in(function.__code__))
    handles_refusals = Refusal.__name__ in names or Withheld in function.__annotations__.values()
    if withheld_by.__name__ in names or (reads and handles_refusals):
        return None
    headers = frozenset(_HEADERS & {*names, *function.__code__.co_consts})
    values = _values_in(function.__code__, function, _methods_of(service, reads))
    enclosed = (cell.cell_contents for cell in function.__closure__ or ())
    return _Inside(names, headers, _followed([*values, *enclosed]))


def _followed(values: Iterable[Any]) -> list[Any]:
    return [value for value in values if isinstance(value, _FOLLOWED)]


def _names_in(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for part in code.co_consts:
        if isinstance(part, CodeType):
            yield from _names_in(part)


def _values_in(
    code: CodeType, function: FunctionType, methods: Mapping[str, list[FunctionType]]
) -> Iterator[Any]:
    """What the names in ``code`` of ``function`` stand for. ``methods`` are those of all classes, for an object of unknown class."""
    classes = _classes_of_parameters(function)
    owner = None
    for step in get_instructions(code):
        name = step.argval
        if step.opname == "LOAD_GLOBAL":
            yield (owner := function.__globals__.get(name))
            owner = Lifecycle if isinstance(owner, Lifecycle) else owner
        elif step.opname.startswith(("LOAD_FAST", "LOAD_DEREF")):
            owner = classes.get(name) if code is function.__code__ else None
        elif step.opname in _ATTRIBUTES:
            if isinstance(owner, ModuleType):
                yield vars(owner).get(name)
            elif isinstance(owner, type):
                yield from (_function_in(getattr(kind, name, None)) for kind in _family(owner))
            else:
                yield from methods.get(name, ())
            owner = None
        elif step.opname != "EXTENDED_ARG":
            owner = None
            if isinstance(name, CodeType):
                yield from _values_in(name, function, methods)


def _class_of(method: FunctionType) -> Any:
    return method.__globals__.get(method.__qualname__.rpartition(".")[0])


def _classes_of_parameters(function: FunctionType) -> dict[str, type]:
    """Those that are classes of the project. A protocol does not say which class an object has."""
    return {
        name: kind
        for name, kind in {"self": _class_of(function), **function.__annotations__}.items()
        if isinstance(kind, type)
        and kind.__module__.startswith(CODE)
        and Protocol not in kind.__bases__
    }


def _family(kind: type[Any]) -> Iterator[type[Any]]:
    yield kind
    if kind.__module__.startswith(CODE):
        for child in kind.__subclasses__():
            yield from _family(child)


def _function_in(member: Any) -> Any:
    """The function behind a property or a class method."""
    return getattr(member, "fget", None) or getattr(member, "__func__", member)


def _is_named(key: Any, names: set[str]) -> bool:
    parts = key if isinstance(key, tuple) else (key,)
    return any(isinstance(part, Enum) and part.name in names for part in parts)


@cache
def _methods_of(service: str, reads: bool) -> Mapping[str, list[FunctionType]]:
    """The methods and properties of all classes in the package of a service, by name."""
    methods = defaultdict(list)
    modules = [desk, *import_layers("shared.kernel", "kernel")]
    if service.startswith("services."):
        modules += import_layers(service, *_LAYERS)
    for module in modules:
        for kind in vars(module).values():
            if isinstance(kind, type) and kind.__module__ == module.__name__:
                for name, member in vars(kind).items():
                    if isinstance(function := _function_in(member), FunctionType):
                        methods[name].append(function)
    left_out = ("__init__", *(_NOT_OF_READS if reads else ()))
    return {name: found for name, found in methods.items() if name not in left_out}
