"""Every router that a service defines is served."""

import pytest
from fastapi import APIRouter

from shared.discovery import import_layers
from tests.architecture.source_code import SERVICES, declared


@pytest.mark.parametrize("service", SERVICES)
def test_every_router_is_listed_in_the_declaration(service: str) -> None:
    served = {id(router) for router in declared(service).routers}
    routers = {
        f"{module.__name__}.{name}": value
        for module in import_layers(f"services.{service}", "api")
        for name, value in vars(module).items()
        if isinstance(value, APIRouter)
    }
    assert routers
    assert [name for name, router in routers.items() if id(router) not in served] == []
