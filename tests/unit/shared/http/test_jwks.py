"""Key sets of issuers that are slow, broken or hostile, and key rotation."""

import asyncio
import gzip
import json

import pytest

from shared.http.tokens import jwks
from tests.support.sign_in.access_tokens import (
    EC,
    ED,
    KEY_SET,
    NOW,
    RSA,
    SHORT_RSA,
    UNTRUSTED_KEY,
    KeyServer,
    SigningKey,
    VerifierHarness,
    token,
    with_header,
)

MINUTE, DAY = 60, 86_400
OCT = {"kty": "oct", "k": "c2VjcmV0", "kid": "ed", "alg": "HS256"}

HOSTILE: dict[str, KeyServer] = {
    "status 500": KeyServer(status=500),
    "status 404 with good keys": KeyServer(status=404),
    "status 201 with good keys": KeyServer(status=201),
    "redirect": KeyServer(status=302, headers={"Location": "https://evil.test/jwks"}),
    "empty body": KeyServer(b""),
    "10 MB of spaces": KeyServer(b" " * 10_000_000 + json.dumps(KEY_SET).encode()),
    "larger than 64 KiB": KeyServer(KEY_SET | {"x": "a" * 65 * 1024}),
    "gzip bomb": KeyServer(gzip.compress(b" " * 10_000_000), headers={"Content-Encoding": "gzip"}),
    "compressed good keys": KeyServer(
        gzip.compress(json.dumps(KEY_SET).encode()), headers={"Content-Encoding": "gzip"}
    ),
    "HTML page": KeyServer(b"<html></html>"),
    "UTF-16": KeyServer(json.dumps(KEY_SET).encode("utf-16")),
    "50,000 levels": KeyServer(b"[" * 50_000),
    "array instead of an object": KeyServer([ED.jwk()]),
    "keys is an object": KeyServer({"keys": {"ed": ED.jwk()}}),
    "keys is null": KeyServer({"keys": None}),
    "keys is empty": KeyServer({"keys": []}),
    "entries that are not keys": KeyServer({"keys": [None, 1, "ed", ["ed"], {}]}),
    "duplicate name keys": KeyServer(b'{"keys": [], "keys": [' + json.dumps(ED.jwk()).encode() + b"]}"),
    "private keys": KeyServer({"keys": [ED.private_jwk(), EC.private_jwk(), RSA.private_jwk()]}),
    "symmetric key": KeyServer({"keys": [OCT]}),
    "duplicate kid": KeyServer({"keys": [ED.jwk(), UNTRUSTED_KEY.jwk()]}),
    "key without kid": KeyServer({"keys": [ED.jwk(kid=None)]}),
    "encryption key": KeyServer({"keys": [ED.jwk(use="enc")]}),
    "key only for signing": KeyServer({"keys": [ED.jwk(key_ops=["sign"])]}),
    "key for an unsupported algorithm": KeyServer({"keys": [ED.jwk(alg="HS256")]}),
    "unsupported curve": KeyServer({"keys": [ED.jwk(crv="Ed448")]}),
    "incomplete point": KeyServer({"keys": [ED.jwk(x="AAAA")]}),
    "point is a number": KeyServer({"keys": [ED.jwk(x=1)]}),
    "RSA key with 1024 bits": KeyServer({"keys": [SHORT_RSA.jwk(kid="ed")]}),
}  # fmt: skip


@pytest.mark.parametrize("server", HOSTILE.values(), ids=list(HOSTILE))
async def test_no_key_is_accepted_from_an_invalid_response(server: KeyServer) -> None:
    bench = VerifierHarness(server)
    for key in (ED, EC, RSA, SHORT_RSA):
        assert await bench.has_no_keys_for(token(key))


@pytest.mark.parametrize("server", HOSTILE.values(), ids=list(HOSTILE))
async def test_an_invalid_response_does_not_remove_cached_keys(server: KeyServer) -> None:
    bench = VerifierHarness()
    await bench.verify(bench.token())
    bench.server.respond_like(server)
    bench.clock.now += 11 * MINUTE
    assert await bench.verify(bench.token())


async def test_unusable_keys_in_a_key_set_are_ignored() -> None:
    keys = [EC.private_jwk(), OCT | {"kid": "oct"}, SHORT_RSA.jwk(), None, ED.jwk()]
    keys.append(RSA.jwk() | {"key_ops": None})
    bench = VerifierHarness(KeyServer({"keys": keys}))
    assert await bench.verify(token(ED))
    assert await bench.rejects(token(EC))
    assert await bench.rejects(token(SHORT_RSA))


async def test_keys_of_different_kinds_can_have_the_same_id() -> None:
    keys = [OCT, ED.jwk(use="enc"), ED.jwk(), EC.jwk(kid="ed"), RSA.jwk(kid="ed")]
    bench = VerifierHarness(KeyServer({"keys": keys}))
    for key in (ED, EC, RSA):
        assert await bench.verify(token(SigningKey("ed", key.algorithm, key.private)))


async def test_only_keys_with_duplicate_type_and_id_are_ignored() -> None:
    bench = VerifierHarness(KeyServer({"keys": [ED.jwk(), UNTRUSTED_KEY.jwk(), EC.jwk()]}))
    assert await bench.rejects(token(ED))
    assert await bench.rejects(token(UNTRUSTED_KEY))
    assert await bench.verify(token(EC))


async def test_token_is_neither_accepted_nor_rejected_after_a_transport_error() -> None:
    assert await VerifierHarness(KeyServer(answer=object())).has_no_keys_for(token())


async def test_fetching_keys_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(jwks, "FETCH_SECONDS", 0.01)
    server = KeyServer()
    server.is_stuck = True
    bench = VerifierHarness(server)
    assert await bench.has_no_keys_for(token())
    server.is_stuck = False
    bench.clock.now += 5
    assert await bench.verify(token())


async def test_concurrent_requests_fetch_the_keys_once() -> None:
    bench = VerifierHarness()
    await asyncio.gather(*(bench.verify(token(sub=f"u{number}")) for number in range(50)))
    assert bench.server.fetches == 1


async def test_unknown_key_ids_cause_at_most_one_fetch_per_minute() -> None:
    bench = VerifierHarness()
    await bench.verify(token())
    flood = [with_header(kid=f"k{number}") for number in range(1000)]
    for minutes in range(3):
        bench.clock.now = NOW + minutes * MINUTE
        assert all([await bench.rejects(each) for each in flood])
        assert bench.server.fetches == 1 + minutes


async def test_without_any_keys_the_fetch_is_retried_every_five_seconds() -> None:
    bench = VerifierHarness(KeyServer(status=500))
    for second in range(10):
        bench.clock.now = NOW + second
        assert await bench.has_no_keys_for(token(sub=f"u{second}"))
    assert bench.server.fetches == 2


async def test_keys_are_fetched_again_after_ten_minutes() -> None:
    bench = VerifierHarness()
    for minute, fetches in ((0, 1), (9, 1), (10, 2), (19, 2), (20, 3)):
        bench.clock.now = NOW + minute * MINUTE
        assert await bench.verify(bench.token())
        assert bench.server.fetches == fetches


async def test_cached_keys_are_used_for_one_day_if_the_issuer_fails() -> None:
    bench = VerifierHarness()
    await bench.verify(bench.token())
    bench.server.status = 500
    bench.clock.now = NOW + DAY - 1
    assert await bench.verify(bench.token())
    bench.clock.now = NOW + DAY
    assert await bench.has_no_keys_for(bench.token())
    bench.server.status = 200
    bench.clock.now += MINUTE
    assert await bench.verify(bench.token())


async def test_after_a_key_rotation_only_the_new_key_is_accepted() -> None:
    bench = VerifierHarness()
    await bench.verify(bench.token(ED))
    new = SigningKey("new", "EdDSA", UNTRUSTED_KEY.private)
    bench.server.answer = {"keys": [new.jwk()]}
    bench.clock.now += MINUTE
    assert await bench.verify(bench.token(new))
    assert await bench.rejects(bench.token(ED))


async def test_the_next_request_succeeds_after_a_fetch_was_cancelled() -> None:
    server = KeyServer()
    server.is_stuck = True
    bench = VerifierHarness(server)
    caller = asyncio.create_task(bench.verify(token()))
    await server.is_asked.wait()
    caller.cancel()
    await asyncio.gather(caller, return_exceptions=True)
    assert caller.cancelled()
    server.is_stuck = False
    assert await bench.verify(token())


async def test_keys_loaded_at_the_start_serve_a_first_token_while_the_issuer_is_down():
    harness = VerifierHarness()
    await harness.verifier.load_keys()
    harness.server.status = 502
    assert not await harness.has_no_keys_for(harness.token())


async def test_an_issuer_that_starts_later_is_asked_again_for_the_first_token():
    harness = VerifierHarness(KeyServer(status=502))
    await harness.verifier.load_keys()
    harness.server.status = 200
    assert not await harness.has_no_keys_for(harness.token())
