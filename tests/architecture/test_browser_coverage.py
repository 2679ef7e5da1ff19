"""Every router of the portal is covered by a scenario in ``tests/e2e/pages``."""

import ast
import importlib
from pathlib import Path

from services.portal.app import routers
from services.portal.views.downloads import exports
from tests.support.pages.portal_routes import addresses_of

PAGES = Path(__file__).parents[1] / "e2e" / "pages"
WITHOUT_PAGES = [exports.router]


def covered_routers(path):
    """Yield the routers that a test module passes to ``covering``. They cannot be in a local variable."""
    module = importlib.import_module(f"tests.e2e.pages.{path.stem}")
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        match node:
            case ast.Call(func=ast.Name(id="covering"), args=[_, _, selected, *_]):
                yield from eval(ast.unparse(selected), vars(module))


def test_every_page_is_in_a_covering_test():
    covered = [router for path in PAGES.glob("test_*.py") for router in covered_routers(path)]
    missing = addresses_of(one for one in routers() if one not in covered + WITHOUT_PAGES)
    assert [one.path for one in missing] == [], "pass their router to `covering` in tests/e2e/pages"
