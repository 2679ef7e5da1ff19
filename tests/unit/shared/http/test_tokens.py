"""Verification of valid, malformed and forged access tokens."""

import asyncio
import hashlib
import hmac
import json
from collections.abc import Callable
from typing import Any

import pytest
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from hypothesis import given
from hypothesis import strategies as st
from jwt.utils import base64url_encode

from shared.http.strict import SubjectBody
from shared.kernel.actor import Actor, Issuer, Role, Subject
from tests.support.sign_in.access_tokens import (
    EC,
    ED,
    ISSUER,
    NOW,
    RSA,
    SHORT_RSA,
    UNTRUSTED_KEY,
    SigningKey,
    VerifierHarness,
    claims_of,
    encode_segment,
    header_of,
    token,
    token_with_raw_claims,
    with_header,
    without_header,
)


def ed_bytes() -> bytes:
    der: bytes = ED.private.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)
    return der


def rsa_pem() -> bytes:
    pem: bytes = RSA.private.public_key().public_bytes(
        Encoding.PEM, PublicFormat.SubjectPublicKeyInfo
    )
    return pem


def hs256(secret: bytes) -> str:
    signed = (
        encode_segment(json.dumps(header_of(alg="HS256")))
        + "."
        + encode_segment(json.dumps(claims_of()))
    )
    mac = hmac.new(secret, signed.encode(), hashlib.sha256).digest()
    return signed + "." + base64url_encode(mac).decode()


def unsigned(algorithm: str, signature: str = "") -> str:
    return f"{encode_segment(json.dumps(header_of(alg=algorithm)))}.{encode_segment(json.dumps(claims_of()))}.{signature}"


GOOD = token()
U1 = Subject(ISSUER, "u1")

FORGERIES: dict[str, Callable[[], str]] = {
    # algorithms
    "alg none, no signature": lambda: unsigned("none"),
    "alg none, some signature": lambda: unsigned("none", "AAAA"),
    "alg NONE": lambda: unsigned("NONE", "AAAA"),
    "alg none, valid signature": lambda: with_header(alg="none"),
    "HS256 with the RSA public key as secret": lambda: hs256(rsa_pem()),
    "HS256 with the Ed25519 public key as secret": lambda: hs256(ed_bytes()),
    "HS256 with the JWK as secret": lambda: hs256(json.dumps(ED.jwk()).encode()),
    "HS256 with an empty secret": lambda: hs256(b""),
    "alg of another key": lambda: token(RSA, header_of(ED, alg="RS256")),
    "alg does not match the key": lambda: token(EC, header_of(EC, alg="EdDSA")),
    "RS512": lambda: token(SigningKey("rsa", "RS512", RSA.private)),
    "PS256": lambda: token(SigningKey("rsa", "PS256", RSA.private)),
    "no alg": lambda: without_header("alg"),
    "alg is a list": lambda: with_header(alg=["EdDSA"]),
    "alg is null": lambda: with_header(alg=None),
    "signed with another key": lambda: token(UNTRUSTED_KEY),
    "RSA key is too short": lambda: token(SHORT_RSA),
    # expiry and issue time
    "no exp": lambda: token(exp=None),
    "exp is a string": lambda: token(exp=str(NOW + 900)),
    "exp 1e308": lambda: token(exp=1e308),
    "exp is NaN": lambda: token(exp=float("nan")),
    "exp is Infinity": lambda: token(exp=float("inf")),
    "lifetime of half a second too much": lambda: token(exp=NOW + 900.5),
    "exp is null": lambda: ED.sign(
        json.dumps(header_of()), json.dumps(claims_of() | {"exp": None})
    ),
    "exp is true": lambda: token(exp=True),
    "exp exceeds 64 bits": lambda: token(exp=10**30),
    "exp is a list": lambda: token(exp=[NOW + 900]),
    "expired": lambda: token(iat=NOW - 930, exp=NOW - 30),
    "lifetime of 901 seconds": lambda: token(exp=NOW + 901),
    "lifetime of 0 seconds": lambda: token(exp=NOW),
    "exp before iat": lambda: token(iat=NOW + 20, exp=NOW + 10),
    "no iat": lambda: token(iat=None),
    "iat is a string": lambda: token(iat=str(NOW)),
    "iat far in the past": lambda: token(iat=-(2**63)),
    # audience
    "wrong aud": lambda: token(aud="other"),
    "no aud": lambda: token(aud=None),
    "aud is a list of others": lambda: token(aud=["other", "gongyue2"]),
    "aud is an empty list": lambda: token(aud=[]),
    "aud is a list of mixed types": lambda: token(aud=["gongyue", 1]),
    "aud is an object": lambda: token(aud={"gongyue": 1}),
    "aud in upper case": lambda: token(aud="GONGYUE"),
    # issuer
    "wrong iss": lambda: token(iss="https://other.test"),
    "no iss": lambda: token(iss=None),
    "iss is a list": lambda: token(iss=[ISSUER]),
    "iss is an object": lambda: token(iss={}),
    "iss with a trailing slash": lambda: token(iss=ISSUER + "/"),
    "iss is a prefix of the issuer": lambda: token(iss=ISSUER[:-1]),
    # other kinds of tokens
    "ID token": lambda: token(header=header_of(typ="JWT"), at_hash="AAAA"),
    "typ is a list": lambda: with_header(typ=["at+jwt"]),
    "logout token": lambda: with_header(typ="logout+jwt"),
    "token for another service": lambda: token(aud="https://other.test/api"),
    # keys and key ids in the header
    "jwk": lambda: with_header(UNTRUSTED_KEY, jwk=UNTRUSTED_KEY.jwk()),
    "jku": lambda: with_header(UNTRUSTED_KEY, jku="https://evil.test/jwks"),
    "x5u": lambda: with_header(UNTRUSTED_KEY, x5u="https://evil.test/cert"),
    "kid is a path": lambda: with_header(kid="../../../../dev/null"),
    "kid is SQL": lambda: with_header(kid="x' UNION SELECT 'key"),
    "kid is empty": lambda: with_header(kid=""),
    "kid is a number": lambda: with_header(kid=1),
    "kid is a list": lambda: with_header(kid=["ed"]),
    "kid is an object": lambda: with_header(kid={}),
    "no kid": lambda: without_header("kid"),
    # subject and other claims
    "duplicate sub": lambda: token_with_raw_claims('"sub": "u2"'),
    "duplicate sub, once escaped": lambda: token_with_raw_claims(r'"\u0073ub": "u2"'),
    "no sub": lambda: token(sub=None),
    "sub is a number": lambda: token(sub=1),
    "sub is empty": lambda: token(sub=""),
    "sub is a space": lambda: token(sub=" "),
    "sub with a trailing space": lambda: token(sub="u1 "),
    "sub with NUL": lambda: token(sub="u1\0"),
    "sub with a line feed": lambda: token(sub="u1\n"),
    "sub with a bidi override": lambda: token(sub="\u202eu1"),
    "sub with a lone surrogate": lambda: token(sub="\ud800"),
    "sub of 201 characters": lambda: token(sub="u" * 201),
    "duplicate roles": lambda: token_with_raw_claims('"roles": [], "roles": ["authority"]'),
    "claims are a list": lambda: ED.sign(json.dumps(header_of()), "[]"),
    "claims are not JSON": lambda: ED.sign(json.dumps(header_of()), "{"),
    "claims with 1000 levels": lambda: token_with_raw_claims('"x": ' + "[" * 1000 + "]" * 1000),
    # not valid yet, and extensions
    "nbf in the future": lambda: token(nbf=NOW + 31),
    "nbf is a string": lambda: token(nbf="0"),
    "iat in the future": lambda: token(iat=NOW + 31, exp=NOW + 900),
    "crit": lambda: with_header(crit=["exp"], exp=NOW + 900),
    "crit b64": lambda: with_header(crit=["b64"], b64=True),
    "crit is empty": lambda: with_header(crit=[]),
    "crit is null": lambda: with_header(crit=None),
    "b64 is false": lambda: with_header(b64=False),
    # format
    "empty string": lambda: "",
    "one word": lambda: "token",
    "only dots": lambda: "..",
    "1 MB": lambda: token(sub="u1", x="a" * 1_000_000),
    "slightly more than 8 KiB": lambda: token(x="a" * 6_000),
    "two parts": lambda: GOOD.rpartition(".")[0],
    "five parts": lambda: f"{GOOD}.AAAA.AAAA",
    "JWE": lambda: ".".join([encode_segment('{"alg":"dir","enc":"A256GCM"}'), *["AAAA"] * 4]),
    "padding": lambda: GOOD + "=",
    "surrounding spaces": lambda: f" {GOOD} ",
    "trailing line feed": lambda: GOOD + "\n",
    "non-ASCII digit": lambda: GOOD[:-1] + "٣",
    "lone surrogate": lambda: GOOD + "\ud800",
    "duplicate kid in the header": lambda: ED.sign(
        '{"typ":"at+jwt","alg":"EdDSA","kid":"ed","kid":"ec"}', json.dumps(claims_of())
    ),
    "header is a list": lambda: ED.sign("[]", json.dumps(claims_of())),
    "header with 1000 levels": lambda: ED.sign("[" * 1000, json.dumps(claims_of())),
    "header with a byte order mark": lambda: ED.sign(
        "\ufeff" + json.dumps(header_of()), json.dumps(claims_of())
    ),
}


@pytest.mark.parametrize("forge", FORGERIES.values(), ids=list(FORGERIES))
async def test_invalid_token_raises_bad_token(forge: Callable[[], str]) -> None:
    bench = VerifierHarness()
    await bench.verify(token(sub="a valid token is accepted"))
    assert await bench.rejects(forge())


async def test_changing_any_character_makes_a_token_invalid() -> None:
    bench = VerifierHarness()
    for place, letter in enumerate(GOOD):
        changed = "A" if letter != "A" else "B"
        assert await bench.rejects(GOOD[:place] + changed + GOOD[place + 1 :])


@pytest.mark.parametrize("shown", [None, 5, b"bytes", ["list"]])
async def test_a_value_that_is_not_a_string_raises_bad_token(shown: Any) -> None:
    assert await VerifierHarness().rejects(shown)


@given(st.text() | st.text("eyJ.-_", max_size=40), st.text(), st.text())
def test_random_text_raises_bad_token(noise: str, header: str, claims: str) -> None:
    async def refused() -> bool:
        bench = VerifierHarness()
        signed = ED.sign(header, claims) if (header + claims).isprintable() else noise
        return await bench.rejects(noise) and await bench.rejects(signed)

    assert asyncio.run(refused())


VALID: dict[str, tuple[Callable[[], str], Actor]] = {
    "Ed25519": (lambda: token(ED), Actor(U1)),
    "ECDSA": (lambda: token(EC), Actor(U1)),
    "RSA": (lambda: token(RSA), Actor(U1)),
    "typ with the prefix application/": (lambda: with_header(typ="application/at+jwt"), Actor(U1)),
    "typ in capitals": (lambda: with_header(typ="Application/AT+JWT"), Actor(U1)),
    "typ jwt with the prefix": (lambda: with_header(typ="application/jwt"), Actor(U1)),
    "times with fractions": (lambda: token(iat=NOW - 0.5, exp=NOW + 899.25), Actor(U1)),
    "roles as objects of SCIM": (
        lambda: token(roles=[{"value": "registrar"}, {"value": "x", "display": "operator"}]),
        Actor(U1, frozenset({Role.REGISTRAR})),
    ),
    "a role in another case is another role": (lambda: token(roles=["Registrar"]), Actor(U1)),
    "jku is ignored": (lambda: with_header(jku="https://evil.test/"), Actor(U1)),
    "one of several audiences": (lambda: token(aud=["other", "gongyue"]), Actor(U1)),
    "unknown claims are ignored": (lambda: token(scope="x", nested={"a": [1]}), Actor(U1)),
    "longest subject": (lambda: token(sub="张" * 200), Actor(Subject(ISSUER, "张" * 200))),
    "subject with a space": (lambda: token(sub="a b"), Actor(Subject(ISSUER, "a b"))),
    "expired within the leeway": (lambda: token(iat=NOW - 929, exp=NOW - 29), Actor(U1)),
    "not valid yet, within the leeway": (
        lambda: token(iat=NOW + 30, nbf=NOW + 30, exp=NOW + 900),
        Actor(U1),
    ),
    "no typ": (lambda: without_header("typ"), Actor(U1)),
    "typ JWT": (lambda: with_header(typ="JWT"), Actor(U1)),
    "unknown roles are ignored": (
        lambda: token(roles=["offline_access", "registrar", "public", "representative", ["a"]]),
        Actor(U1, frozenset({Role.REGISTRAR})),
    ),
    "roles in a text": (
        lambda: token(roles="offline_access, registrar authority"),
        Actor(U1, frozenset({Role.REGISTRAR, Role.AUTHORITY})),
    ),
    "roles that are an object are ignored": (lambda: token(roles={"registrar": 1}), Actor(U1)),
    "several roles": (
        lambda: token(roles=["registrar", "authority", "registrar"]),
        Actor(U1, frozenset({Role.REGISTRAR, Role.AUTHORITY})),
    ),
}


@pytest.mark.parametrize(("make", "actor"), VALID.values(), ids=list(VALID))
async def test_valid_token_identifies_the_caller(make: Callable[[], str], actor: Actor) -> None:
    assert await VerifierHarness().verify(make()) == actor


async def test_only_configured_algorithms_are_accepted() -> None:
    bench = VerifierHarness(algorithms=("ES256",))
    assert await bench.rejects(token(ED))
    assert await bench.verify(token(EC)) == Actor(U1)


async def test_the_audience_can_be_configured() -> None:
    bench = VerifierHarness(audience="archive")
    assert await bench.rejects(GOOD)
    assert await bench.verify(token(aud="archive")) == Actor(U1)


@pytest.mark.parametrize(
    ("claim", "claims"),
    [
        ("groups", {"groups": [{"owner": "office", "name": "registrar"}]}),
        ("groups", {"groups": [{"value": "registrar", "name": "operator"}]}),
        ("realm_access.roles", {"realm_access": {"roles": ["uma", "registrar"]}}),
        ("https://gongyue.example/roles", {"https://gongyue.example/roles": ["registrar"]}),
    ],
)
async def test_roles_can_be_in_another_claim(claim: str, claims: dict[str, Any]) -> None:
    bench = VerifierHarness(roles_claim=claim)
    assert await bench.verify(token(**claims)) == Actor(U1, frozenset({Role.REGISTRAR}))
    assert await bench.verify(token(roles=["operator"])) == Actor(U1)
    assert await bench.verify(token(realm_access="text", sub="u2")) == Actor(Subject(ISSUER, "u2"))


async def test_a_cached_token_expires() -> None:
    bench = VerifierHarness()
    for bench.clock.now in (NOW, NOW + 900, NOW + 929):
        assert await bench.verify(GOOD) == Actor(U1)
    bench.clock.now = NOW + 930
    assert await bench.rejects(GOOD)


async def test_a_cached_token_does_not_affect_other_tokens() -> None:
    bench = VerifierHarness()
    await bench.verify(GOOD)
    assert await bench.rejects(token(UNTRUSTED_KEY))
    assert await bench.verify(token(sub="u2")) == Actor(Subject(ISSUER, "u2"))


async def test_the_least_recently_used_token_is_removed_from_the_cache(monkeypatch) -> None:
    monkeypatch.setattr("shared.http.tokens.verifier.MAX_CACHED_TOKENS", 4)
    bench = VerifierHarness()
    shown = [token(sub=f"u{number}") for number in range(5)]
    for each in shown[:-1]:
        await bench.verify(each)
    await bench.verify(shown[0])
    await bench.verify(shown[-1])
    bench.server.answer = {"keys": [EC.jwk()]}
    bench.clock.now = NOW + 601
    assert await bench.rejects(shown[1])
    assert await bench.verify(shown[0]) == Actor(Subject(ISSUER, "u0"))
    assert await bench.verify(shown[2]) == Actor(Subject(ISSUER, "u2"))


FORMER = "https://former.test"


async def test_identity_is_preserved_when_the_issuer_url_changes() -> None:
    """The identity is also preserved if a request body names the user with the new issuer URL."""
    trusted = Issuer(ISSUER, FORMER)
    bench = VerifierHarness(issuer=trusted)
    actor = await bench.verify(bench.token(sub="u1"))
    assert actor.subject == Subject(FORMER, "u1")
    for named in (None, ISSUER, FORMER):
        assert SubjectBody(sub="u1", issuer=named).within(trusted) == actor.subject
    other = "https://other.test"
    assert SubjectBody(sub="u1", issuer=other).within(trusted) == Subject(other, "u1")


@pytest.mark.parametrize(
    ("claims", "subject"),
    [
        ({"email": "Li@Unit.example", "email_verified": True}, Subject(FORMER, "li@unit.example")),
        ({"email": "li@unit.example", "email_verified": False}, U1),
        (
            {"email": "li@unit.example", "email_verified": "true"},
            Subject(FORMER, "li@unit.example"),
        ),
        ({"email": "li@unit.example", "email_verified": "false"}, U1),
        ({"email": "li@unit.example", "email_verified": 1}, U1),
        ({"email": "li@unit.example"}, U1),
        ({"email": None, "email_verified": True}, U1),
        ({}, U1),
    ],
)
async def test_identity_is_preserved_when_a_provider_replaces_email_sign_in(
    claims: dict[str, Any], subject: Subject
) -> None:
    """Only a verified e-mail address maps to the former identity.

    A user without one gets a new identity, both in tokens and in request bodies that name the new issuer.
    """
    trusted = Issuer(ISSUER, FORMER, claim="email", names_addresses=True)
    assert await VerifierHarness(issuer=trusted).verify(token(**claims)) == Actor(subject)
    assert SubjectBody(sub="Li@Unit.example").within(trusted).sub == "li@unit.example"
    assert SubjectBody(sub="u1", issuer=ISSUER).within(trusted) == U1
