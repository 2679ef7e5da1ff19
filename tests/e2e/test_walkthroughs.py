"""The walkthroughs in `/docs/walkthroughs` work as written, on the example association."""

import re
import sys
from html import unescape
from pathlib import Path

import pytest

from tests.support.deployment.documented_commands import in_shell, install_strict_curl, needs_jq
from tests.support.deployment.example import copy_example, remove_postgres_files, running


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """The working directory in which the walkthroughs run."""
    made = tmp_path_factory.mktemp("walkthroughs")
    (made / ".venv").symlink_to(Path(sys.prefix))
    install_strict_curl(made)
    copy_example(made / ".gongyue", tmp_path_factory)
    yield made
    remove_postgres_files(made / ".gongyue")


@pytest.fixture(scope="module")
def scripts_and_output(folder):
    """The walkthroughs, and the output of running them in order, separated by "---"."""
    with running(folder / ".gongyue", "--demo") as client:
        page = client.get("/docs/walkthroughs").text
        blocks = re.findall(r'<pre id="(setup|\w+-steps)".*?<code>(.*?)</code>', page, re.DOTALL)
        setup, *walkthroughs = (unescape(re.sub("</?span.*?>", "", text)) for _, text in blocks)
        return walkthroughs, in_shell(folder, "\necho; echo ---\n".join([setup, *walkthroughs]))


@pytest.fixture
def printed(scripts_and_output):
    return scripts_and_output[1]


@needs_jq
def test_each_walkthrough_ends_as_its_comment_says(scripts_and_output):
    walkthroughs, printed = scripts_and_output

    results = [part.split()[-1] for part in printed.split("---\n")[1:]]

    assert results == [script.rpartition("# ")[2] for script in walkthroughs]
    assert len(results) == 10, "a walkthrough on the page was not found"


@needs_jq
def test_no_walkthrough_prints_a_missing_field(printed):
    assert "\nnull\n" not in printed  # jq prints null for a missing field


@needs_jq
def test_the_notice_of_a_sanction_needs_no_acknowledgement(printed):
    assert '"cancellation",false]' in printed  # the notice's step, and acknowledgement_required


@needs_jq
@pytest.mark.usefixtures("printed")
def test_a_members_system_downloads_the_document_that_the_officer_uploaded(folder):
    uploaded, downloaded = folder / "decision.txt", next(folder.glob("doc_*"))

    assert uploaded.read_bytes() == downloaded.read_bytes()
