"""Every router that a service defines is served, and is imported only if it is needed."""

import subprocess
import sys

import pytest
from fastapi import APIRouter

from shared.discovery import import_layers
from tests.architecture.source_code import SERVICES, declared


@pytest.mark.parametrize("service", SERVICES)
def test_every_router_is_listed_in_the_declaration(service: str) -> None:
    served = {id(router) for router in declared(service).api().routers}
    routers = {
        f"{module.__name__}.{name}": value
        for module in import_layers(f"services.{service}", "api")
        for name, value in vars(module).items()
        if isinstance(value, APIRouter)
    }
    assert routers
    assert [name for name, router in routers.items() if id(router) not in served] == []


@pytest.mark.slow
def test_declaring_the_services_imports_no_routes() -> None:
    script = "import sys; from deploy.service_definitions import services; services(); print(*sys.modules)"
    done = subprocess.run(
        [sys.executable, "-c", script], capture_output=True, text=True, check=True
    )
    ours = [name for name in done.stdout.split() if name.startswith("services.")]
    assert "services.cases.timers" in ours
    assert [name for name in ours if {"api", "routes"} & set(name.split("."))] == []
