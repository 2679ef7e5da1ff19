"""A private nginx that runs the gateway's configuration."""

import grp
import os
import pwd
import shutil
from pathlib import Path

from deploy.conda_programs import conda_programs
from deploy.trial.processes import ChildProcess


def find_nginx() -> str | None:
    """Return the path of nginx. Debian keeps it outside an ordinary user's PATH."""
    if programs := conda_programs():
        return str(programs / "sbin/nginx")
    return shutil.which("nginx", path=os.pathsep.join([*os.get_exec_path(), "/usr/sbin"]))


def nginx(program: str, configuration: Path, address: str, log: Path) -> ChildProcess:
    """Return an nginx process that is not started yet. It writes only to the folder of ``configuration``."""
    folder = configuration.parent
    folder.chmod(0o711)  # the workers run as another user if nginx is started by root

    directives = "daemon off;"
    if os.geteuid() == 0:  # some builds assume a group "nobody", which Debian lacks
        group = grp.getgrgid(pwd.getpwnam("nobody").pw_gid).gr_name
        directives += f" user nobody {group};"

    options = ["-e", "stderr", "-p", str(folder), "-c", str(configuration), "-g", directives]
    return ChildProcess(
        name="gateway", address=address, command=[program, *options], environment={}, log=log
    )
