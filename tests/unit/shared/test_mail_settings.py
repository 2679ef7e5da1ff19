"""The sender, the public URL and the greeting, from settings as people type them."""

from email import policy

import pytest
from pydantic import SecretStr

from services.notifications.settings import NotificationsSettings
from shared.mail import greeting_name
from shared.settings import SuiteSettings, settings_error_messages

SERVER = SecretStr("smtp://127.0.0.1:1")


@pytest.mark.parametrize(
    ("typed", "name"),
    [
        ("post@guild.example", ""),
        ("<post@guild.example>", ""),
        ("post@guild.example (Guild)", ""),
        ("Guild <post@guild.example>", "Guild"),
        ("Lakeside Guild, Secretariat <post@guild.example>", "Lakeside Guild, Secretariat"),
        ('"Lakeside Guild, Secretariat" <post@guild.example>', "Lakeside Guild, Secretariat"),
        ('The "Lake" Guild: Office (main) <post@guild.example>', 'The "Lake" Guild: Office (main)'),
        ("old@guild.example <post@guild.example>", "old@guild.example"),
        ("湖滨协会，秘书处＜post＠guild.example＞", "湖滨协会，秘书处"),
        ("Lakeside Guild, Secretariat post@guild.example", "Lakeside Guild, Secretariat"),
    ],
)
def test_the_sender_has_one_address_whatever_its_name_contains(typed, name):
    settings = NotificationsSettings(smtp_url=SERVER, mail_from=typed)

    (sender,) = policy.default.header_factory("From", settings.mail_from).addresses

    assert sender.addr_spec == "post@guild.example"
    assert sender.display_name == name


@pytest.mark.parametrize(
    ("typed", "sender"),
    [("root@localhost", "root@localhost"), ("post@例子.cn", "post@xn--fsqu00a.cn")],
)
def test_the_senders_domain_may_be_local_or_chinese(typed, sender):
    assert NotificationsSettings(smtp_url=SERVER, mail_from=typed).mail_from == sender


@pytest.mark.parametrize("typed", ["", "Guild", "Guild @ home", "秘书处@guild.example"])
def test_a_sender_without_a_usable_address_is_refused_with_the_name_of_the_setting(typed):
    with pytest.raises(ValueError, match="needed to send e-mail") as refusal:
        NotificationsSettings(smtp_url=SERVER, mail_from=typed)

    (message,) = settings_error_messages(refusal.value)
    assert message.startswith("NOTIFICATIONS_MAIL_FROM: ")


@pytest.mark.parametrize(
    ("typed", "url"),
    [
        ("https://例子.cn", "https://xn--fsqu00a.cn"),
        ("https://例子。cn:8443/", "https://xn--fsqu00a.cn:8443/"),
        ("https://Guild.example/", "https://Guild.example/"),
    ],
)
def test_the_public_url_is_used_in_its_ascii_form(typed, url):
    assert SuiteSettings(public_url=typed).public_url == url


@pytest.mark.parametrize(
    ("public_url", "name"),
    [
        ("https://gongyue.guild.example:8443", "gongyue.guild.example"),
        ("https://guild.example./", "guild.example"),
        ("http://192.0.2.7:8000", "[192.0.2.7]"),
        ("http://[2001:db8::7]", "[IPv6:2001:db8::7]"),
        ("http://localhost:8000", "[127.0.0.1]"),
        ("http://my_host.example", "[127.0.0.1]"),
    ],
)
def test_the_greeting_is_a_full_host_name_or_an_address_literal(public_url, name):
    assert greeting_name(public_url) == name
