"""The small-server installer: input parsing, settings files, backup retention and warnings to operators."""

import subprocess

import pytest

from deploy.small import answers, checks, settings
from deploy.small.backups import exempt_from_cleanup, expired_locally, outdated
from deploy.small.mail import operators
from deploy.small.system import Stop
from shared.settings import parse_smtp_url

SECRET = "AGE-SECRET-KEY-1JYM83TKYMLUQGGF6D6AE78LY7NFETH0UPYAZPSVUMUZKVG5YM8XSW9CZ2Q"


@pytest.mark.parametrize(
    "typed",
    ["gy.xiehui.cn", " HTTPS://GY.Xiehui.cn/ ", "ｇｙ。xiehui。cn", "\u200bhttp://gy.xiehui.cn."],
)
def test_a_host_name_can_be_typed_in_many_ways(typed):
    assert answers.host_name(typed) == "gy.xiehui.cn"


def test_a_chinese_host_name_gets_its_ascii_form():
    assert answers.host_name("协会.中国") == "xn--6oq65h.xn--fiqs8s"


@pytest.mark.parametrize(
    "typed",
    ["", "47.1.2.3", "server", "a.example", "a.cn/b", "a.cn:8443", "a.cn {", "a..cn", "$x.cn"],
)
def test_host_names_unfit_for_a_certificate_or_the_caddyfile_are_rejected(typed):
    with pytest.raises(Stop, match="host name"):
        answers.host_name(typed)


def test_a_server_can_have_a_port():
    assert answers.server("sftp://NAS.xiehui.cn：2222/", 22) == ("nas.xiehui.cn", 2222)
    assert answers.server("203.0.113.9", 22) == ("203.0.113.9", 22)
    for typed in ("", "nas:0", "nas:99999", "li@nas"):
        with pytest.raises(Stop):
            answers.server(typed, 22)


@pytest.mark.parametrize(
    ("port", "use_tls"),
    [(465, True), (994, True), *((port, False) for port in (25, 80, 587, 2525, 2587))],
)
def test_any_password_reaches_the_mail_server_as_it_was_typed(port, use_tls):
    options = parse_smtp_url(answers.mail_url("smtp.qq.com", port, "li@qq.com", "a#b/c?d@e%20 '密"))
    assert (options["username"], options["password"]) == ("li@qq.com", "a#b/c?d@e%20 '密")
    assert options["use_tls"] is use_tls


def test_backup_password_tolerates_spaces_and_lookalike_characters():
    printed = " ".join(answers.password_groups(SECRET))
    copied = printed.lower().replace("0", "O").replace("l", "1").replace("8", "B")
    assert {answers.age_key_from_password(typed) for typed in (printed, copied, SECRET)} == {SECRET}


def test_authority_key_is_accepted_as_printed_by_the_oversight_tool():
    assert answers.authority_key(f"CASES_AUTHORITY_KEY={'AB' * 16} {'AB' * 16}") == "ab" * 32
    for typed in ("", "ab" * 31):
        with pytest.raises(Stop):
            answers.authority_key(typed)


def test_settings_file_round_trips_special_characters(tmp_path):
    values = {"A": "o'neil@a.cn secretary", "B": 'a "b" \\n', "C": "协会 <a@b.cn> #1 ${A}", "D": ""}
    file = tmp_path / "etc" / "env"
    settings.write(values, file)
    assert settings.read(file) == values
    assert file.stat().st_mode & 0o777 == 0o600
    shown = subprocess.check_output(
        ["sh", "-c", f'. {file}; printf "%s|" "$A" "$B" "$C"'], text=True
    )
    assert shown.split("|") == list(values.values())


def test_a_second_installation_keeps_passwords_and_keys():
    first = settings.with_defaults({})
    assert settings.with_defaults(first) == first
    assert settings.with_defaults({})["CASES_RECEIPT_KEY"] != first["CASES_RECEIPT_KEY"]


def test_a_backup_of_another_server_is_not_of_the_same_installation():
    here, saved = settings.with_defaults({}), settings.with_defaults({})

    assert not settings.is_same_installation(here, saved)


def test_new_server_restores_keys_and_time_zone_but_not_host_specific_settings():
    officers = {"GONGYUE_OFFICERS": "li@a.cn operator"}
    here = settings.with_defaults(officers | {"NOTIFICATIONS_SMTP_URL": "new"})
    saved = settings.with_defaults(officers) | {"GONGYUE_ZONE": "Asia/Urumqi"}
    saved |= {"NOTIFICATIONS_SMTP_URL": "old", "POSTGRES_PASSWORD": "x"}
    saved |= {"GONGYUE_BROKER_URL": "amqp://x", "GONGYUE_CA_FILE": "/x"}

    assert settings.merge_restored(here, saved) == {
        **here,
        **{name: saved[name] for name in (*settings.GENERATED_KEYS, "GONGYUE_ZONE")},
    }


def test_new_server_combines_its_officers_and_their_roles_with_those_of_the_backup():
    here = {"GONGYUE_OFFICERS": "li@a.cn operator, new@a.cn secretary"}
    saved = {"GONGYUE_OFFICERS": "Li@a.cn registrar,wang@a.cn mediator"}

    assert settings.merge_restored(here, saved) == {
        "GONGYUE_OFFICERS": "li@a.cn operator registrar, new@a.cn secretary, wang@a.cn mediator"
    }


def test_server_recognizes_its_backups_after_key_rotation():
    assert settings.is_same_installation(
        {"CASES_RECEIPT_KEY": "new,old"}, {"CASES_RECEIPT_KEY": "old"}
    )


def test_only_old_backups_of_this_server_are_deleted():
    days = ["2026-10-01", "2026-11-25", "2026-11-26", "2026-12-24", "2026-12-25", "2026-12-26"]
    own = [f"gongyue-{day}-023000-aaaaaa.zip.age" for day in days]
    others = ["gongyue-2020-01-01-023000-bbbbbb.zip.age", "photos.zip", ".."]
    assert outdated([*others, *own], {"aaaaaa"}, 30) == own[:2]
    assert outdated([*others, *own], {"aaaaaa", "bbbbbb"}, 30) == [others[0], *own[:2]]


def test_a_clock_that_jumps_ahead_does_not_delete_the_last_backups():
    names = [f"gongyue-{year}-01-01-023000-aaaaaa.zip" for year in (2026, 2027, 2099)]
    assert outdated(names, {"aaaaaa"}, 7) == []


def nightly_backups(*days):
    return [f"gongyue-2027-{day}-023000-aaaaaa.zip" for day in days]


def test_the_backup_from_before_a_migration_outlasts_the_other_local_backups():
    ordinary, before_migration, *newest = nightly_backups(
        "01-01", "01-02", "01-29", "01-30", "01-31"
    )

    expired = expired_locally([ordinary, before_migration, *newest], {"aaaaaa"}, {before_migration})

    assert expired == [ordinary]


def test_the_backup_from_before_a_migration_is_deleted_after_30_days():
    before_migration, *newest = nightly_backups("01-01", "01-30", "01-31", "02-01")

    expired = expired_locally([before_migration, *newest], {"aaaaaa"}, {before_migration})

    assert expired == [before_migration]


def test_the_data_that_was_saved_before_going_back_never_expires(tmp_path):
    name, *newest = nightly_backups("01-01", "12-29", "12-30", "12-31")
    (tmp_path / name).touch()

    saved = exempt_from_cleanup(tmp_path / name, "before-going-back")

    assert saved.exists()
    assert expired_locally([saved.name, *newest], {"aaaaaa"}, ()) == []


def test_warnings_go_to_the_operators_or_else_to_the_office():
    assert operators({"GONGYUE_OFFICERS": "a@a.cn secretary, b@a.cn operator"}) == ["b@a.cn"]
    assert operators({"GONGYUE_OFFICERS": "a@a.cn secretary, c@gov.cn authority"}) == ["a@a.cn"]


def test_warnings_go_to_current_operators_and_not_to_former_ones() -> None:
    rows = [
        {"id": "1", "subject": "i li@a.cn", "account": "li@a.cn", "roles": []},
        {"id": "2", "subject": "i he@a.cn", "account": "new@a.cn", "roles": ["operator"]},
    ]
    known = [
        {**row, "name": "", "set_as": entry}
        for row, entry in zip(rows, ("li@a.cn operator", None), strict=True)
    ]
    assert operators({"GONGYUE_OFFICERS": "li@a.cn operator"}, known) == ["new@a.cn"]
    changed = {"GONGYUE_OFFICERS": "li@a.cn operator mediator, x@a.cn operator"}
    assert operators(changed, known) == ["li@a.cn", "new@a.cn", "x@a.cn"]


@pytest.mark.parametrize(
    ("line", "is_ambiguous"),
    [
        *((line, True) for line in ("A=false # off", "export A=1", "A='1' # one", r"A=a\b", "A")),
        *((line, True) for line in (r'A="a\nb"', r"A='a\\b'", "A='1'2", "'A'=1", "A=1\\")),
        *(
            (line, False)
            for line in ("A=a#b", "A = 1 ", "A=", "# A=1", 'A="a \\"b\\""', "A='a\nb'")
        ),
    ],
)
def test_lines_that_systemd_reads_differently_are_reported(tmp_path, line, is_ambiguous):
    (tmp_path / "env").write_text(f"FIRST='secret'\n\n{line}\nLAST=2\n")
    found = [str(error) for error in checks.check_settings(tmp_path / "env")]
    assert [("line 3:" in one, "secret" in one) for one in found] == [(True, False)] * is_ambiguous


def test_installer_writes_no_ambiguous_settings_lines(tmp_path):
    settings.write({"A": "it's", "B": 'a\\n "b" $c #d', "C": "", "D": " 密 "}, tmp_path / "env")
    assert settings.ambiguous_lines(tmp_path / "env") == []
