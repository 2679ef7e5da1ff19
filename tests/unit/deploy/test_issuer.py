"""The development issuer: tokens, key file, and its refusal to run in production."""

import json
import os
import stat
from pathlib import Path

import httpx
import jwt
import pytest

from deploy.issuer import DevelopmentIssuer, NotInProduction, create_issuer
from services.signin.signer import JWKS_PATH, Signer, UnusableKeyFile
from shared.http.tokens.verifier import BadToken
from shared.kernel.actor import Actor, Role, Subject

ISSUER = "https://issuer.test"
MEMBER = "mem_" + "1" * 32


def development_issuer(key_file: Path | None = None) -> DevelopmentIssuer:
    return DevelopmentIssuer(key_file, issuer=ISSUER, environment="development")


async def test_services_accept_development_tokens() -> None:
    issuer = development_issuer()
    verifier = issuer.verifier()
    assert await verifier.verify(issuer.token(sub="u1")) == Actor(Subject(ISSUER, "u1"))
    assert await verifier.verify(
        issuer.token(sub="u2", roles=[Role.REGISTRAR, Role.SECRETARY])
    ) == Actor(Subject(ISSUER, "u2"), frozenset({Role.REGISTRAR, Role.SECRETARY}))


def test_tokens_have_the_standard_access_token_claims() -> None:
    issuer = development_issuer()
    first, second = (
        jwt.decode(issuer.token(sub="u1", client=name), options={"verify_signature": False})
        for name in ("pages", "system-1")
    )
    assert {"iss", "exp", "aud", "sub", "client_id", "iat", "jti"} == first.keys()  # RFC 9068
    assert first["jti"] != second["jti"]
    assert (first["client_id"], second["client_id"]) == ("pages", "system-1")


def test_access_token_is_not_accepted_as_a_session() -> None:
    issuer = Signer(None, issuer=ISSUER, audience=ISSUER)
    assert issuer.verify_proof(issuer.sign_proof("u1", 60)) == "u1"
    assert issuer.verify_proof(issuer.token(sub="u1")) == ""


async def test_tokens_expire() -> None:
    issuer = development_issuer()
    with pytest.raises(BadToken):
        await issuer.verifier().verify(issuer.token(sub="u1", now=lambda: 1_000_000_000))


async def test_tokens_of_another_issuer_are_rejected() -> None:
    with pytest.raises(BadToken):
        await development_issuer().verifier().verify(development_issuer().token(sub="u1"))


async def test_issuer_serves_only_its_public_key(tmp_path: Path) -> None:
    key_file = tmp_path / "key.json"
    app = create_issuer(key_file, ISSUER, "development")
    client = httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url=ISSUER)
    [key] = (await client.get(JWKS_PATH)).json()["keys"]
    assert key.keys() == {"kty", "crv", "x", "kid", "use", "alg"}
    assert json.loads(key_file.read_text())["d"] not in json.dumps(key)
    assert (await client.post("/token")).status_code == 404
    assert (await client.post(JWKS_PATH)).status_code == 405


async def test_key_persists_across_restarts(tmp_path: Path) -> None:
    key_file = tmp_path / "new" / "folder" / "key.json"
    before = development_issuer(key_file).token(sub="u1")
    assert await development_issuer(key_file).verifier().verify(before)


def test_only_the_owner_can_read_the_key_file(tmp_path: Path) -> None:
    key_file = tmp_path / "key.json"
    before = os.umask(0)
    try:
        development_issuer(key_file)
    finally:
        os.umask(before)
    assert stat.S_IMODE(key_file.stat().st_mode) == 0o600
    assert list(tmp_path.iterdir()) == [key_file]


@pytest.mark.parametrize(
    "content", ["", "key", "[]", "{}", '{"kid": "a", "kty": "OKP", "crv": "Ed25519", "x": "AAAA"}']
)
def test_an_invalid_key_file_is_refused_and_not_changed(tmp_path: Path, content: str) -> None:
    key_file = tmp_path / "key.json"
    key_file.write_text(content)
    with pytest.raises(UnusableKeyFile, match=r"key\.json"):
        development_issuer(key_file)
    assert key_file.read_text() == content


def test_a_key_file_with_only_a_public_key_is_refused(tmp_path: Path) -> None:
    key_file = tmp_path / "key.json"
    key_file.write_text(json.dumps(development_issuer().key_set()["keys"][0]))
    with pytest.raises(UnusableKeyFile):
        development_issuer(key_file)


@pytest.mark.parametrize("environment", ["production", "Production", " production "])
def test_development_issuer_does_not_run_in_production(tmp_path: Path, environment: str) -> None:
    key_file = tmp_path / "key.json"
    with pytest.raises(NotInProduction, match="does not run in production"):
        DevelopmentIssuer(key_file, issuer=ISSUER, environment=environment)
    with pytest.raises(SystemExit):
        create_issuer(None, ISSUER, environment)
    assert not key_file.exists()


def test_issuer_rejects_non_staff_roles_and_invalid_lifetimes() -> None:
    issuer = development_issuer()
    with pytest.raises(ValueError, match="organ roles"):
        issuer.token(sub="u1", roles=[Role.REGISTRAR, Role.REPRESENTATIVE])
    for seconds in (0, -1, 901):
        with pytest.raises(ValueError, match="900"):
            issuer.token(sub="u1", lifetime_seconds=seconds)
