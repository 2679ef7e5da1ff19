"""``make venv`` with real pip and uv, and a mirror on loopback that has a private certificate authority."""

import os
import shutil
import subprocess
import sys
from functools import partial
from hashlib import sha256
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from zipfile import ZipFile, ZipInfo

import pytest
from uv import find_uv_bin

from tests.architecture.source_code import ROOT
from tests.support.deployment.certificates import authority, pem

FALLBACK = "Installing with pip instead"


def publish(folder, name, files):
    """Put a wheel into the mirror's folder, and return its entry for the lock file."""
    info = f"{name}-1.dist-info"
    files[f"{info}/METADATA"] = f"Metadata-Version: 2.1\nName: {name}\nVersion: 1\n"
    files[f"{info}/WHEEL"] = "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    files[f"{info}/RECORD"] = "".join(f"{path},,\n" for path in [*files, f"{info}/RECORD"])

    wheel = folder / name / f"{name}-1-py3-none-any.whl"
    wheel.parent.mkdir(parents=True)
    with ZipFile(wheel, "w") as archive:
        for path, text in files.items():
            entry = ZipInfo(path)
            entry.external_attr = 0o100755 << 16
            archive.writestr(entry, text)
    return f"{name}==1 \\\n    --hash=sha256:{sha256(wheel.read_bytes()).hexdigest()}\n"


@pytest.fixture
def project(tmp_path):
    (tmp_path / "deploy").mkdir()
    for file in ("Makefile", "deploy/venv.sh"):
        shutil.copy(ROOT / file, tmp_path / file)

    uv = f'#!/bin/sh\nexec "{find_uv_bin()}" "$@"\n'
    lock = publish(tmp_path / "mirror", "uv", {"uv-1.data/scripts/uv": uv})
    lock += publish(tmp_path / "mirror", "sample", {"sample.py": ""})
    (tmp_path / "requirements.lock").write_text(lock)
    return tmp_path


@pytest.fixture
def mirror(project):
    issuer = authority(project)
    (project / "ca.pem").write_text(pem(issuer.certificate))

    handler = partial(SimpleHTTPRequestHandler, directory=project / "mirror")
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        server.socket = issuer.server_context("localhost").wrap_socket(server.socket, True)
        Thread(target=server.serve_forever).start()
        yield f"https://localhost:{server.server_port}"
        server.shutdown()


def make_venv(project, python="", **settings):
    environment = {"PATH": os.defpath, "HOME": str(project), "PIP_CONFIG_FILE": os.devnull}
    return subprocess.run(
        ["make", "venv", f"python={python}"],
        cwd=project,
        env=environment | settings,
        capture_output=True,
        text=True,
        check=False,
    )


def installer_of_sample(project):
    (file,) = project.glob(".venv/lib/*/site-packages/sample-1.dist-info/INSTALLER")
    return file.read_text().strip()


def fake_python(file, setup):
    """Write an interpreter that runs ``setup`` before the code after ``-c``."""
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(f'#!/bin/sh\nexec "{sys.executable}" -c "import sys; {setup}; $2"\n')
    file.chmod(0o755)
    return file


@pytest.mark.parametrize(
    ("setup", "advice"),
    [
        ("sys.version_info = (3, 14, 0)", "needs Python 3.15"),
        ("sys.version_info = (3, 16, 0)", "needs Python 3.15"),
        ("sys.modules['ensurepip'] = None", "install the package python3-venv"),
    ],
)
def test_an_unusable_python_is_refused_with_the_way_out(project, setup, advice):
    result = make_venv(project, fake_python(project / "python", setup))

    assert result.returncode
    assert advice in result.stderr.splitlines()[0]
    assert not (project / ".venv").exists()


def assert_uv_installs_from_the_mirror_of_pip(project, settings):
    result = make_venv(project, **settings)

    assert result.returncode == 0, result.stderr
    assert installer_of_sample(project) == "uv"


def assert_a_missing_pip_is_added_without_a_new_environment(project, settings):
    pip = [project / ".venv/bin/python", "-m", "pip"]
    subprocess.run([*pip, "uninstall", "--yes", "pip"], check=True)

    assert "Creating .venv" not in make_venv(project, **settings).stdout
    subprocess.run([*pip, "--version"], check=True)


def assert_an_intact_environment_is_left_alone(project, settings):
    assert "virtual environment" not in make_venv(project, **settings).stdout


@pytest.mark.deploy
def test_uv_uses_the_settings_of_pip_and_a_broken_environment_is_repaired(project, mirror):
    (project / "pip.conf").write_text(f"[global]\nindex-url = {mirror}\ncert = {project}/ca.pem\n")
    settings = {
        "PIP_CONFIG_FILE": str(project / "pip.conf"),
        "PATH": f"{sys.prefix}/bin:{os.defpath}",
    }
    fake_python(project / ".venv/bin/python", "sys.version_info = (3, 16, 0)")  # unsupported

    assert_uv_installs_from_the_mirror_of_pip(project, settings)
    assert_a_missing_pip_is_added_without_a_new_environment(project, settings)
    assert_an_intact_environment_is_left_alone(project, settings)


@pytest.mark.deploy
def test_pip_takes_over_if_only_pip_trusts_the_mirror(project, mirror):
    result = make_venv(project, sys.executable, PIP_INDEX_URL=mirror, PIP_TRUSTED_HOST="localhost")

    assert result.returncode == 0, result.stderr
    assert FALLBACK in result.stdout
    assert installer_of_sample(project) == "pip"


@pytest.mark.deploy
def test_neither_installer_accepts_a_changed_wheel(project, mirror):
    with ZipFile(project / "mirror/sample/sample-1-py3-none-any.whl", "a") as wheel:
        wheel.writestr("added.py", "")

    result = make_venv(project, sys.executable, PIP_INDEX_URL=mirror, PIP_CERT="ca.pem")

    assert "DO NOT MATCH THE HASHES" in result.stderr
    assert not list(project.glob(".venv/lib/*/site-packages/sample.py"))
    assert not (project / ".venv/.installed").exists()
