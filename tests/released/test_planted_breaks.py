"""The compatibility checks detect each kind of breaking change and allow additions."""

import pytest
import yaml

from tests.released.columns import moved_columns
from tests.released.documents import breaks
from tests.released.surface import surface_breaks

API = """
paths:
  /v1/letters:
    get:
      operationId: list_letters
      x-access: role secretary, or role registrar
      security: [{}, {token: []}]
      parameters:
        - {in: query, name: limit, schema: {type: integer, maximum: 100, default: 20}}
        - {in: query, name: order, schema: {enum: [name, age]}}
        - {in: header, name: If-Match, required: true, schema: {type: string}}
      responses:
        "200":
          headers: {ETag: {schema: {type: string}}}
          content:
            text/csv: {schema: {type: string}}
            application/json: {schema: {type: array, items: {$ref: "#/components/schemas/LetterOut"}}}
        "404":
          content:
            application/problem+json:
              schema:
                allOf: [{$ref: "#/components/schemas/Problem"}, {properties: {code: {enum: [not_found]}}}]
    post:
      operationId: write_letter
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Letter"}}}}
      responses: {"201": {}}
webhooks:
  letters.written.v1:
    post:
      requestBody:
        content: {application/json: {schema: {type: object, properties: {number: {type: integer}}, required: [number]}}}
      responses: {2XX: {}, "410": {}}
components:
  securitySchemes: {token: {type: http, scheme: bearer}}
  schemas:
    Letter:
      type: object
      additionalProperties: false
      required: [text]
      properties:
        text: {type: string, maxLength: 500, minLength: 1}
        copies: {type: integer, default: 1}
        colour: {anyOf: [{enum: [red, blue]}, {type: "null"}]}
        to:
          oneOf: [{$ref: "#/components/schemas/Person"}, {$ref: "#/components/schemas/Company"}]
          discriminator: {propertyName: kind}
        answers: {type: array, items: {$ref: "#/components/schemas/Letter"}}
        labels: {type: object, additionalProperties: {type: string}}
    Person: {type: object, properties: {kind: {const: person}, name: {type: string}}, required: [kind]}
    Company: {type: object, properties: {kind: {const: company}, seat: {type: string}}, required: [kind]}
    LetterOut:
      type: object
      additionalProperties: false
      required: [id, state]
      properties:
        id: {type: string, pattern: ^let_}
        state: {enum: [draft, sent]}
        sent_on: {anyOf: [{type: string, format: date}, {type: "null"}]}
        parts: {type: array, items: {$ref: "#/components/schemas/LetterOut"}}
    Problem: {type: object, properties: {code: {type: string}}, required: [code]}
"""

GET, POST = "GET /v1/letters", "POST /v1/letters"
LETTER = f"{GET}: response 200[]"


def changed(text: str, before: str, after: str) -> str:
    assert text.count(before) == 1, before
    return text.replace(before, after)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("before", "after", "sentence"),
    [
        ("/v1/letters:\n    get:", "/v1/letters:\n    head:", f"{GET} is gone"),
        ("operationId: list_letters", "operationId: letters", f"{GET}: operationId was list_letters and is letters"),
        ("role secretary, or ", "", f"{GET}: role secretary cannot call it"),
        ("operationId: write_letter", "operationId: write_letter\n      x-access: every signed-in caller", f"{POST}: everyone cannot call it"),
        ("security: [{}, ", "security: [", f"{GET}: callers with no token are refused"),
        ("scheme: bearer", "scheme: basic", "the security scheme token has changed"),
        # parameters
        ("name: order", "name: sort", f"{GET}: query parameter order is gone"),
        ("name: order", "name: order, required: true", f"{GET}: query parameter order is required"),
        ("maximum: 100", "maximum: 50", f"{GET}: query parameter limit: maximum was 100 and is 50"),
        ("default: 20", "default: 50", f"{GET}: query parameter limit: the default was 20 and is 50"),
        ("enum: [name, age]", "enum: [name]", f'{GET}: query parameter order does not accept "age"'),
        ("in: header, name: If-Match, required: true", "in: header, name: Match", f"{GET}: header parameter If-Match is gone"),
        # the body of a request
        ("copies: {", "count: {", f"{POST}: request.copies is gone"),
        ("[text]", "[text, copies]", f"{POST}: request.copies is required"),
        ("requestBody: {content: {application/json: {schema: {$ref", "requestBody: {content: {text/json: {schema: {$ref", f"{POST}: request: the type application/json is gone"),
        ("requestBody: {content", "requestBody: {required: true, content", f"{POST}: the request needs a body"),
        ("copies: {type: integer", "copies: {type: string", f"{POST}: request.copies does not accept integer"),
        ("default: 1}", "default: 2}", f"{POST}: request.copies: the default was 1 and is 2"),
        ("maxLength: 500", "maxLength: 50", f"{POST}: request.text: maxLength was 500 and is 50"),
        ("minLength: 1", "minLength: 2", f"{POST}: request.text: minLength was 1 and is 2"),
        ("minLength: 1", "minLength: 1, pattern: ^A", f"{POST}: request.text: pattern was absent and is ^A"),
        ("[red, blue]", "[red]", f'{POST}: request.colour does not accept "blue"'),
        (', {type: "null"}]}\n        to', "]}\n        to", f"{POST}: request.colour does not accept null"),
        ("const: company", "const: firm", f'{POST}: request.to.kind does not accept "company"'),
        (", seat: {type: string}", "", f"{POST}: request.to.seat is gone"),
        ("labels: {type: object, additionalProperties: {type: string}}", "labels: {type: object, additionalProperties: false}", f"{POST}: request.labels.* is gone"),
        # a response
        ('"200":', "default:", f"{GET}: response 200 is gone"),
        ('{"201": {}}', '{"201": {}, "202": {}}', f"{POST}: a success can have status 202"),
        ("ETag:", "Tag:", f"{GET}: response 200.header ETag is gone"),
        ("text/csv", "text/tsv", f"{GET}: response 200: the type text/csv is gone"),
        ("sent_on:", "sent:", f"{LETTER}.sent_on is gone"),
        ("[id, state]", "[id]", f"{LETTER}.state can be missing"),
        ("state: {enum: [draft, sent]}", "state: {enum: [draft]}", f'{LETTER}.state is never "sent"'),
        ("state: {enum: [draft, sent]}", 'state: {enum: [draft, sent, null]}', f"{LETTER}.state can be null"),
        ("id: {type: string", 'id: {type: [string, "null"]', f"{LETTER}.id can be null"),
        ("id: {type: string, pattern: ^let_}", "id: {type: integer}", f"{LETTER}.id can be integer"),
        ("id: {type: string, pattern: ^let_}", "id: {type: string}", f"{LETTER}.id: pattern was ^let_ and is absent"),
        ("format: date", "format: date-time", f"{LETTER}.sent_on: format was date and is date-time"),
        ("{type: string, format: date}, ", "", f"{LETTER}.sent_on is never string"),
        ("enum: [not_found]", "enum: [missing]", f'{GET}: response 404.code is never "not_found"'),
        # a webhook
        ("letters.written.v1", "letters.written.v2", "webhook letters.written.v1 is gone"),
        ("number: {type: integer}", "number: {type: number}", "webhook letters.written.v1: request.number can be number"),
        ("required: [number]", "required: []", "webhook letters.written.v1: request.number can be missing"),
        (', "410": {}', "", "webhook letters.written.v1: response 410 is gone"),
    ],
)  # fmt: skip
def test_breaking_api_change_is_detected(before: str, after: str, sentence: str) -> None:
    found = [*breaks(yaml.safe_load(API), yaml.safe_load(changed(API, before, after)))]
    assert found == [sentence]


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("  /v1/letters:", "  /v1/stamps: {get: {responses: {}}}\n  /v1/letters:"),
        ("operationId: write_letter", "operationId: write_letter\n      deprecated: true"),
        ("role secretary, or role registrar", "every signed-in caller"),
        ("parameters:", "parameters:\n        - {in: query, name: from, schema: {type: string}}"),
        ("maximum: 100", "maximum: 200"),
        ("enum: [name, age]", "enum: [age, size, name]"),
        ("required: true, schema", "schema"),
        ("copies: {", "stamp: {type: string}\n        copies: {"),
        ("copies: {type: integer", "copies: {deprecated: true, type: [integer, string]"),
        ("maxLength: 500, ", ""),
        ("[red, blue]", "[red, blue, green]"),
        ("{$ref: \"#/components/schemas/Person\"}", "{type: string}, {$ref: \"#/components/schemas/Person\"}"),
        ("text/csv:", "text/html: {schema: {type: string}}\n            text/csv:"),
        ("id: {type: string", "url: {type: string}\n        id: {description: Its id., maxLength: 9, type: string"),
        ('"#/components/schemas/Problem"}, ', '"#/components/schemas/Problem"}, {type: object}, '),
        ("state: {enum: [draft, sent]}", "state: {enum: [draft, sent, lost]}"),
        ("enum: [not_found]", "enum: [gone, not_found]"),
        ('"404":', '"409": {}\n        "404":'),
        (", {type: \"null\"}]}\n        parts", "]}\n        parts"),
        ("number: {type: integer}", "number: {type: integer}, url: {type: string}"),
    ],
)  # fmt: skip
def test_api_addition_is_not_a_breaking_change(before: str, after: str) -> None:
    assert [*breaks(yaml.safe_load(API), yaml.safe_load(changed(API, before, after)))] == []


def test_adding_a_body_that_rejects_unknown_fields_is_a_breaking_change() -> None:
    body = '      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Letter"}}}}\n'
    without_body = yaml.safe_load(changed(API, body, ""))
    assert [*breaks(without_body, yaml.safe_load(API))] == [
        "POST /v1/letters: the new request body refuses unknown fields"
    ]


SURFACE = """
gongyue post: {--copies: {type: integer, default: 1}, --colour: {enum: [red, blue], default: red}, argument 1: {type: string}}
settings: {POST_LIMIT: {type: integer, maximum: 100, default: 10}}
"""


@pytest.mark.parametrize(
    ("before", "after", "sentence"),
    [
        ("gongyue post", "gongyue send", "gongyue post is gone"),
        ("--copies", "--count", "gongyue post: --copies is gone"),
        ("default: 1}", "default: 2}", "gongyue post: --copies: the default was 1 and is 2"),
        ("[red, blue]", "[red]", 'gongyue post: --colour does not accept "blue"'),
        ("argument 1", "argument 2: {type: string}, argument 1", "gongyue post: argument 2 is required"),
        ("POST_LIMIT", "LETTERS_LIMIT", "settings: POST_LIMIT is gone"),
        ("maximum: 100", "maximum: 50", "settings: POST_LIMIT: maximum was 100 and is 50"),
        ("default: 10}", "default: 20}", "settings: POST_LIMIT: the default was 10 and is 20"),
    ],
)  # fmt: skip
def test_breaking_change_to_a_command_or_setting_is_detected(
    before: str, after: str, sentence: str
) -> None:
    today = changed(SURFACE, before, after)
    assert [*surface_breaks(yaml.safe_load(SURFACE), yaml.safe_load(today))] == [sentence]


def test_new_commands_options_and_settings_are_not_breaking_changes() -> None:
    more = changed(SURFACE, "--copies", "--from: {type: string, default: null}, --copies")
    more = changed(more, "POST_LIMIT", "POST_PRICE: {type: integer, default: 1}, POST_LIMIT")
    today = {**yaml.safe_load(more), "gongyue read": {"argument 1": {"type": "string"}}}
    assert [*surface_breaks(yaml.safe_load(SURFACE), today)] == []


@pytest.mark.parametrize(
    ("today", "sentences"),
    [
        (["id", "name", "new"], []),
        (["id", "new", "name"], ["letters: the column name has moved"]),
        (["id"], ["letters: the column name is gone"]),
    ],
)
def test_new_columns_can_only_come_last(today: list[str], sentences: list[str]) -> None:
    assert [*moved_columns("letters", ["id", "name"], today)] == sentences
