"""Automatic discovery of a service's layer modules (such as ``tables``), so that they need not be listed."""

from functools import cache
from importlib import import_module
from pkgutil import walk_packages
from types import ModuleType


@cache
def import_layers(package: str, *layers: str) -> tuple[ModuleType, ...]:
    """Import and return all modules under ``package`` whose dotted path contains one of the names in ``layers``."""
    modules = walk_packages(import_module(package).__path__, f"{package}.")
    names = (module.name for module in modules)
    return tuple(import_module(name) for name in names if set(layers) & set(name.split(".")))
