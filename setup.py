"""Records the build id in wheels and source distributions. Everything else is configured in ``pyproject.toml``."""

from pathlib import Path
from runpy import run_path

from setuptools import setup
from setuptools.command.build_py import build_py
from setuptools.command.sdist import sdist

ROOT = Path(__file__).resolve().parent
record_build_id = run_path(str(ROOT / "shared" / "build_id.py"))["record_build_id"]


class BuildWithId(build_py):
    def run(self) -> None:
        super().run()
        if not self.editable_mode:
            record_build_id(ROOT, Path(self.build_lib))


class SdistWithId(sdist):
    def make_release_tree(self, base_dir: str, files: list[str]) -> None:
        super().make_release_tree(base_dir, files)
        record_build_id(ROOT, Path(base_dir))


setup(cmdclass={"build_py": BuildWithId, "sdist": SdistWithId})
