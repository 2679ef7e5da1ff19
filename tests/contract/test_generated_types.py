"""The documents pass Redocly, and their TypeScript types accept valid requests and code written for a release."""

import html
import json
import re
import subprocess

import pytest

from shared.http.docs.audiences import ApiAudience, for_audience
from shared.http.docs.json_schema import ref_name, schemas_of
from tests.contract.site import MEMBERSHIP, host_of
from tests.released.accepted import assert_accepted
from tests.released.newest import recorded
from tests.support.checks.openapi_checks import merged_document
from tests.support.node import FOLDER, node_with

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

MODULES = FOLDER / "node_modules"
JSON = "application/json"
OFFLINE = {"REDOCLY_TELEMETRY": "off", "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true"}


def run(folder, script, *arguments):
    node = node_with("openapi-typescript@7", "typescript@5", "@redocly/cli@2")
    command = [node, MODULES / script, *arguments]
    return subprocess.run(
        command, cwd=folder, env=OFFLINE, capture_output=True, text=True, check=False
    )


def generate(folder, name, document):
    (folder / f"{name}.json").write_text(json.dumps(document))
    done = run(folder, "openapi-typescript/bin/cli.js", f"{name}.json", "-o", f"{name}.d.ts")
    assert done.returncode == 0, done.stderr


def compiled(folder, lines):
    (folder / "program.mts").write_text("\n".join(lines))
    return run(
        folder, "typescript/bin/tsc", "--strict", "--noEmit", "--module", "nodenext", "program.mts"
    )


def assert_compiles(folder, lines):
    done = compiled(folder, lines)
    assert done.returncode == 0, done.stdout[:4000]


def operations(document):
    return {one["operationId"]: one for item in document["paths"].values() for one in item.values()}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    made = tmp_path_factory.mktemp("types")
    generate(made, "gongyue", merged_document())
    return made


def only_required(value, schema, schemas):
    """Return ``value`` without the optional fields, at any depth where the schema is not a union."""
    forms = [one for one in schema.get("anyOf", [schema]) if one != {"type": "null"}]
    schema = schemas.get(ref_name(forms[0]), forms[0]) if len(forms) == 1 else {}
    if isinstance(value, list):
        return [only_required(one, schema.get("items", {}), schemas) for one in value]
    if "properties" not in schema or value is None:
        return value
    return {
        n: only_required(value[n], schema["properties"][n], schemas)
        for n in schema.get("required", ())
    }


def test_each_request_example_compiles_also_with_only_its_required_fields(folder):
    schemas = schemas_of(merged_document())
    lines = ['import type { operations } from "./gongyue.js";']

    for id, operation in operations(merged_document()).items():
        if media := operation.get("requestBody", {}).get("content", {}).get(JSON):
            forms = media["schema"].get("anyOf", [media["schema"]])
            examples = (
                [media["example"]]
                if "example" in media
                else [
                    example
                    for form in forms
                    for example in schemas.get(ref_name(form), form).get("examples", ())
                ]
            )
            assert examples, id
            bodies = [
                *examples,
                *(only_required(example, media["schema"], schemas) for example in examples),
            ]
            type_ = f'NonNullable<operations["{id}"]["requestBody"]>["content"]["{JSON}"]'
            lines.append(f"const {id}: {type_}[] = {json.dumps(bodies)};")

    assert len(lines) > 140, "too few request bodies were found"
    assert_compiles(folder, lines)


async def test_the_type_guards_of_the_guide_compile(folder):
    async with host_of([MEMBERSHIP]) as host:
        page = (await host.get("/docs/walkthroughs")).text
    (guards,) = re.findall('<pre id="guards".*?<code>(.*?)</code>', page, re.DOTALL)
    assert_compiles(folder, [html.unescape(guards)])


def test_typescript_for_the_newest_release_compiles_with_the_new_types(folder):
    """Each request of the release's types is still accepted, and each new response is a response of the release."""
    released = recorded("openapi.json")
    generate(folder, "released", released)
    lines = [
        'import type { operations as Now } from "./gongyue.js";',
        'import type { operations as Then } from "./released.js";',
        "type Fits<A extends B, B> = A;",
    ]

    for id, operation in operations(released).items():
        now, then = f'Now["{id}"]', f'Then["{id}"]'
        for place in sorted({parameter["in"] for parameter in operation.get("parameters", ())}):
            part = f'["parameters"]["{place}"]'
            lines.append(f"type {id}_{place} = Fits<{then}{part}, {now}{part}>;")
        if "requestBody" in operation:
            lines.append(f'type {id}_body = Fits<{then}["requestBody"], {now}["requestBody"]>;')
        for status in (
            s for s, r in operation["responses"].items() if s[0] == "2" and "content" in r
        ):
            part = f'["responses"][{status}]["content"]'
            lines.append(f"type {id}_{status} = Fits<{now}{part}, {then}{part}>;")

    done = compiled(folder, lines)
    failed = re.findall(r"^program\.mts\((\d+),", done.stdout, re.MULTILINE)
    assert failed or done.returncode == 0, done.stdout[:4000]
    assert_accepted("typescript", (f"{lines[int(n) - 1].split()[1]} does not fit" for n in failed))


def test_redocly_warns_only_of_released_ambiguous_paths_and_the_details_schemas(tmp_path):
    """Released paths cannot be renamed. The ``...Details`` schemas exist for clients' types, and no route uses them."""
    document = merged_document() | {"servers": [{"url": "https://gongyue.association.cn"}]}
    views = {"all": document} | {
        audience.value: for_audience(document, audience) for audience in ApiAudience
    }
    released = set(recorded("openapi.json")["paths"])

    for name, view in views.items():
        (tmp_path / f"{name}.json").write_text(json.dumps(view))
        options = ("--extends=recommended", "--format=json", "--max-problems=1000")
        report = json.loads(
            run(tmp_path, "@redocly/cli/bin/cli.js", "lint", f"{name}.json", *options).stdout
        )

        for problem in report["problems"]:
            rule, message = problem["ruleId"], problem["message"]
            is_released = (
                rule == "no-ambiguous-paths" and set(re.findall("`(/.+?)`", message)) <= released
            )
            is_details = rule == "no-unused-components" and 'Details"' in message
            assert is_released or is_details, (name, message, problem["location"])
