"""The walkthroughs in `/docs/walkthroughs` work as written, on the example association."""

import re
import sys
from html import unescape
from pathlib import Path

from tests.support.deployment.documented_commands import in_shell, install_strict_curl, needs_jq
from tests.support.deployment.example import copy_example, remove_postgres_files, running


@needs_jq
def test_each_walkthrough_ends_as_its_comment_says(tmp_path, tmp_path_factory):
    (tmp_path / ".venv").symlink_to(Path(sys.prefix))
    install_strict_curl(tmp_path)
    copy_example(tmp_path / ".gongyue", tmp_path_factory)

    try:
        with running(tmp_path / ".gongyue", "--demo") as client:
            page = client.get("/docs/walkthroughs").text
            blocks = re.findall(
                r'<pre id="(setup|\w+-steps)".*?<code>(.*?)</code>', page, re.DOTALL
            )
            setup, *walkthroughs = (unescape(re.sub("</?span.*?>", "", text)) for _, text in blocks)
            printed = in_shell(tmp_path, "\necho; echo ---\n".join([setup, *walkthroughs]))
    finally:
        remove_postgres_files(tmp_path / ".gongyue")

    results = [part.split()[-1] for part in printed.split("---\n")[1:]]
    assert results == [script.rpartition("# ")[2] for script in walkthroughs]
    assert len(results) == 10
    assert '"cancellation",false]' in printed  # the sanction notice needs no acknowledgement
    assert (tmp_path / "decision.txt").read_bytes() == next(tmp_path.glob("doc_*")).read_bytes()
    assert "\nnull\n" not in printed
