"""The tokens in the unsubscribe links of e-mails."""

import pytest

from services.notifications.encryption import Keyring
from services.notifications.mail.usecases.unsubscription import parse_unsubscribe_token


@pytest.mark.parametrize("token", ["", "a", "abc+", "ab/c", "令牌"])
def test_a_damaged_token_is_invalid(token):
    assert parse_unsubscribe_token(Keyring.generate(), token) is None
