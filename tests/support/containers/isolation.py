"""Isolate the file system, user and processes of an emulated container.

Programs and libraries are mounted read-only from the host. Everything else comes from the image.
"""

import os
import shlex
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

STATE = Path("/run/containers")
"""The directory for all container state, on the sandbox's tmpfs."""

VENV, TOOLS = Path("/opt/gongyue"), Path("/opt/tools")
"""Mount points in containers for the packages of ``.venv`` and the programs of ``tests.support.tools``."""

PROGRAMS = "GONGYUE_TRIAL_PROGRAMS"
"""The variable with the servers of ``make servers=pinned``. Their own path is compiled into them."""

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

_SYSTEM = [path for path in map(Path, ("/usr", "/bin", "/sbin", "/lib", "/lib64")) if path.exists()]


def host_mounts() -> dict[Path, Path]:
    """Return the host directories that are mounted read-only in every container, keyed by mount point."""
    python = Path(sys.base_prefix).resolve()
    folders = {path: path for path in _SYSTEM if not path.is_symlink()}
    if not python.is_relative_to("/usr"):
        # `.venv` can reach its Python through a link, as with pyenv.
        folders |= dict.fromkeys((python, Path(sys.base_prefix)), python)
    if programs := os.environ.get(PROGRAMS):  # noqa: TID251 - importing the settings would slow down each command
        folders |= dict.fromkeys((Path(programs), Path("/opt/pinned")), Path(programs))
    tools = Path(__file__).parents[3] / ".cache/tools"
    return folders | {VENV: Path(sys.prefix)} | ({TOOLS: tools} if tools.exists() else {})


def create_minimal_root(root: Path) -> None:
    """Create a minimal root file system for an image, which relies on the host's programs."""
    root.mkdir(parents=True)
    for path in _SYSTEM:
        if path.is_symlink():
            (root / path.relative_to("/")).symlink_to(path.readlink())
    for name in ("proc", "dev", "run", "tmp", "var/tmp", "var/lib", "root"):
        (root / name).mkdir(parents=True)
    for name in ("tmp", "var/tmp"):
        (root / name).chmod(0o1777)
    etc = root / "etc"
    etc.mkdir()
    (etc / "passwd").write_text("root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n")
    (etc / "group").write_text("root:x:0:\nnogroup:x:65534:\n")
    (etc / "nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: files dns\n")
    (etc / "resolv.conf").write_text("nameserver 127.0.0.11\n")
    for name in ("alternatives", "ld.so.cache", "login.defs", "ssl"):
        given = Path("/etc", name)
        if given.exists():
            copy = [
                "cp",
                "--archive",
                str(given),
                str(etc),
            ]  # only root can read the private keys
            subprocess.run(copy, check=False, stderr=subprocess.DEVNULL)


def isolated_command(
    command: Sequence[str],
    *,
    root: Sequence[str],
    at: Path,
    user: str,
    folder: str,
    mounts: Sequence[Sequence[str]] = (),
    read_only: bool = False,
    has_rights: bool = True,
    files: int | None = None,
    pid_file: Path | None = None,
) -> list[str]:
    """Return the command line that runs ``command`` as the main process of a new container.

    ``root`` is the command that mounts the container's file system at the directory ``at``. Each item of ``mounts`` is
    (source or ``tmpfs``, mount point, options).
    """
    script = ["mkdir -p " + shlex.quote(str(at)), shlex.join(root)]
    given = [(str(source), str(place), "ro") for place, source in host_mounts().items()]
    for source, place, options in [*given, ("/dev", "/dev", "rw"), *mounts]:
        script += _mount_commands(source, f"{at}{place}", options)
    script.append(shlex.join(["mount", "-t", "proc", "proc", f"{at}/proc"]))
    script.append(shlex.join(["mount", "-t", "tmpfs", "tmpfs", f"{at}/dev/shm"]))
    if read_only:
        script.append(shlex.join(["mount", "-o", "remount,ro", str(at)]))
    if files is not None:
        script.append(f"ulimit -n {files}")
    if pid_file is not None:  # /proc shows the sandbox's PIDs until `chroot`
        script.append(f"read -r pid _ </proc/self/stat; echo $pid >{shlex.quote(str(pid_file))}")
    inside = ["chroot", str(at), *as_user(user, folder, has_rights=has_rights), *command]
    script.append(f"exec {shlex.join(inside)}")
    namespaces = ["--mount", "--pid", "--ipc", "--fork", "--kill-child"]
    return ["unshare", *namespaces, "sh", "-ec", "\n".join(script)]


def as_user(user: str, folder: str, *, has_rights: bool) -> list[str]:
    """Return a command prefix that runs a command as ``user`` (``uid`` or ``uid:gid``) in the directory ``folder``.

    Unless ``has_rights`` is set, all Linux capabilities are dropped.
    """
    uid, _, gid = user.partition(":")
    rights = [] if has_rights else ["--bounding-set=-all", "--inh-caps=-all", "--no-new-privs"]
    ids = [f"--reuid={uid}", f"--regid={gid or 0}", "--clear-groups"]
    return ["env", f"--chdir={folder}", "setpriv", *ids, *rights, "--"]


def nsenter_prefix(pid: int) -> list[str]:
    """Return a command prefix that runs a command inside the container whose main process is ``pid``."""
    return ["nsenter", f"--target={pid}", "--mount", "--pid", "--ipc", "--net", "--uts", "--root"]


def _mount_commands(source: str, place: str, options: str) -> list[str]:
    target = shlex.quote(place)
    if source == "tmpfs":
        return [f"mkdir -p {target}", f"mount -t tmpfs -o {options} tmpfs {target}"]
    kind = "--rbind" if source == "/dev" else "--bind"
    is_folder = Path(source).is_dir()
    made = f"mkdir -p {target}" if is_folder else f"mkdir -p $(dirname {target}) && touch {target}"
    return [made, shlex.join(["mount", kind, "-o", options, source, place])]


def environment(given: Mapping[str, str], root: Path, user: str) -> dict[str, str]:
    """Return a container's environment variables: ``given``, plus the ``PATH`` and ``HOME`` defaults that Docker
    adds.
    """
    accounts = [line.split(":") for line in (root / "etc/passwd").read_text().splitlines()]
    home = next((account[5] for account in accounts if account[2] == user.partition(":")[0]), "/")
    return {"PATH": PATH, "HOME": home, **given}
