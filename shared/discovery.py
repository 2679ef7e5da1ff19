"""Finds the modules of a layer in all subjects of a service, so that the service needs no list of them."""

from functools import cache
from importlib import import_module
from pkgutil import walk_packages
from types import ModuleType


@cache
def import_layers(package: str, *layers: str) -> tuple[ModuleType, ...]:
    """Import and return the modules of ``package`` that are named like one of ``layers``, or are inside such a package."""
    modules = walk_packages(import_module(package).__path__, f"{package}.")
    names = (module.name for module in modules)
    return tuple(import_module(name) for name in names if set(layers) & set(name.split(".")))
