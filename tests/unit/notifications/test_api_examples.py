"""The examples in the API reference are valid requests and responses."""

import json
from typing import Any

import pytest
from pydantic import BaseModel

from services.notifications.circulars.schemas.circulars import (
    CircularOut,
    DraftCircular,
    PreviewOut,
    ScheduleCircular,
)
from services.notifications.delivery.schemas import deliveries, endpoints, event_types
from services.notifications.inbox.schemas import AddresseesOut, HeadingOut, NoticeOut


@pytest.mark.parametrize(
    "model",
    [
        DraftCircular,
        ScheduleCircular,
        endpoints.RegisterEndpoint,
        endpoints.ChangeEndpoint,
        endpoints.RotateSecret,
        endpoints.SendTestEvent,
    ],
)
def test_request_examples_are_valid(model: type[BaseModel]) -> None:
    for example in _examples(model):
        assert model.model_validate(example)


@pytest.mark.parametrize(
    "model",
    [
        AddresseesOut,
        CircularOut,
        PreviewOut,
        HeadingOut,
        NoticeOut,
        endpoints.EndpointOut,
        endpoints.IssuedSecretOut,
        endpoints.TestEventOut,
        deliveries.DeliveryOut,
        deliveries.DeliveryDetailOut,
        event_types.EventTypeOut,
    ],
)
def test_response_examples_have_all_fields_in_the_right_format(
    model: type[BaseModel],
) -> None:
    for example in _examples(model):
        shown = model.model_validate_json(json.dumps(example))
        assert json.loads(shown.model_dump_json()) == example


def _examples(model: type[BaseModel]) -> list[Any]:
    examples: list[Any] = model.model_json_schema()["examples"]
    assert examples
    return examples
