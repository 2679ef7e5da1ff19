"""``gongyue make-settings`` writes production settings, with only its own secrets for each component."""

import re

import pytest

from deploy.plain.settings_files import write_settings
from deploy.small.settings import read
from tests.architecture.source_code import ROOT

PAGE = (ROOT / "docs/operations/without-containers.md").read_text(encoding="utf-8")
(DOCUMENTED,) = re.findall(r"<<END\n(.*?)END\n", PAGE, re.DOTALL)
GIVEN = DOCUMENTED.replace("$database", "database-secret").replace("$broker", "broker-secret")
SERVICES = ("membership", "cases", "amendments", "notifications")


def written(folder, text=GIVEN):
    (folder / "settings.env").write_text(text)
    write_settings(folder)
    return {file.stem: read(file) for file in (folder / "generated").iterdir()}


def test_the_documented_settings_are_complete_for_production(tmp_path):
    files = written(tmp_path)
    for name in (*SERVICES, "issuer", "commands"):
        assert files[name]["GONGYUE_ENVIRONMENT"] == "production"
        assert files[name]["GONGYUE_JWKS_URL"] == "http://127.0.0.1:8011/.well-known/jwks.json"
    assert files["issuer"]["PORT"] == "8011"
    assert files["gateway"]["GONGYUE_GATEWAY_TRUSTED_PROXIES"] == "127.0.0.1"
    assert {file.stat().st_mode & 0o777 for file in tmp_path.glob("*/*.env")} == {0o600}


def test_a_running_component_gets_no_secret_of_another_or_of_an_administrator(tmp_path):
    files, keys = written(tmp_path), read(tmp_path / "secrets.env")
    for name in (*SERVICES, "hub", "issuer", "gateway"):
        text = " ".join(files[name].values())
        held = {key for key, secret in keys.items() if secret in text}
        assert held == {key for key in keys if key.startswith(name.upper())}
        assert "-secret" not in text
    assert files["migrate-cases"].keys() == {
        "CASES_DATABASE_URL",
        "GONGYUE_DATABASE_ADMINISTRATOR_URL",
    }


def test_a_key_is_never_replaced_even_if_its_line_is_removed(tmp_path):
    first = written(tmp_path, f"{GIVEN}CASES_RECEIPT_KEY={'1a' * 32}\n")
    assert first["cases"]["CASES_RECEIPT_KEY"] == "1a" * 32
    assert written(tmp_path) == first


def test_an_own_provider_needs_no_sign_in_service(tmp_path):
    written(tmp_path)
    provider = "GONGYUE_ISSUER=https://id.association.cn\n"
    files = written(tmp_path, f"{GIVEN}{provider}GONGYUE_JWKS_URL=https://id.association.cn/keys\n")
    assert "issuer" not in files


@pytest.mark.parametrize(
    "line",
    [
        "GONGYUE_PUBLIC_URL=http://gongyue.association.cn",
        "GONGYUE_OFFICERS=",
        "GONGYUE_OFICERS=li@association.cn",
        "GONGYUE_ENVIRONMENT=development",
        "GONGYUE_PEERS=[1",
        """GONGYUE_PEERS='{"case-api": "a:1"}'""",
        "GONGYUE_GATEWAY_TRUSTED_PROXIES=proxy;",
        "CASES_DATABASE_URL=mysql://cases@db/cases",
    ],
)
def test_an_error_names_the_setting_and_nothing_is_written(tmp_path, line):
    with pytest.raises(SystemExit, match=line.partition("=")[0]):
        written(tmp_path, f"{GIVEN}{line}\n")
    assert [file.name for file in tmp_path.iterdir()] == ["settings.env"]


def test_the_jobs_get_the_ca_file_and_the_topology_gets_the_services(tmp_path):
    ca_file = tmp_path / "ca.pem"
    ca_file.touch()
    services = '["membership", "cases"]'
    files = written(tmp_path, f"{GIVEN}GONGYUE_CA_FILE={ca_file}\nGONGYUE_SERVICES='{services}'\n")

    assert [name for name in files if "GONGYUE_CA_FILE" not in files[name]] == ["gateway"]
    assert files["topology"]["GONGYUE_SERVICES"] == services
