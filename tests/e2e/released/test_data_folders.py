"""``gongyue up`` opens the data folder of each release, with its records and its keys.

``test_released_backups.py`` compares every stored value after the same migrations.
"""

from pathlib import Path

import httpx
import pytest

from deploy.demo.caller import auth_headers
from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.support.deployment.example import remove_postgres_files, running
from tests.support.deployment.releases import RELEASED, older_in_soak

pytestmark = pytest.mark.timeout(600)

READERS = {
    "/v1/members": Role.REGISTRAR,
    "/v1/applications": Role.REGISTRAR,
    "/v1/violation-cases": Role.CASE_OFFICER,
    "/v1/oversight-reports": Role.AUTHORITY,
    "/v1/proposals": Role.SECRETARY,
    "/v1/circulars": Role.SECRETARY,
}


def tokens_of(data: Path) -> dict[Role, str]:
    key = data / "keys" / "issuer.json"
    issuer = DevelopmentIssuer(key, issuer=OWN_ISSUER, environment="development")
    return {role: issuer.token(sub=f"dev:{role}", roles=[role]) for role in READERS.values()}


def contents(http: httpx.Client, tokens: dict[Role, str]) -> dict[str, object]:
    """Return the ids in a list or two of each service, the hash of the register, and the public keys."""
    found: dict[str, object] = {}
    for path, role in READERS.items():
        page = http.get(path, params={"limit": 200}, headers=auth_headers(tokens[role]))
        found[path] = {record["id"] for record in page.raise_for_status().json()["items"]}
        assert found[path], f"the example has nothing in {path}"

    keys = http.get("/v1/oversight-reports/key").raise_for_status().json()
    found["keys"] = keys["authority_key"], keys["receipt_key"]
    found["register"] = http.get("/v1/register").raise_for_status().json()["register_head"]
    return found


@pytest.mark.parametrize("commit", older_in_soak(RELEASED))
def test_the_data_folder_of_a_release_opens_with_its_records_and_keys(commit, code_of, tmp_path):
    data = tmp_path / "data"
    try:
        with running(data, "--demo", code=code_of(commit)) as release:
            tokens = tokens_of(data)
            before = contents(release, tokens)

        with running(data, "--demo") as today:
            after = contents(today, tokens)
    finally:
        remove_postgres_files(data)

    assert after == before
