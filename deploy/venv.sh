#!/bin/sh
# Creates or repairs .venv in the current directory, and installs requirements.lock into it. `make venv` runs this.
# The optional argument is the Python interpreter to use.
set -eu

requested=${1:-}
python=.venv/bin/python

fail() {
    echo "$1" >&2
    exit 1
}

is_supported() {
    "$1" -c 'import sys; sys.exit(sys.version_info[:2] != (3, 15))' 2>/dev/null
}

has_module() {
    "$1" -c "import $2" 2>/dev/null
}

# Prints the first supported interpreter that can create a virtual environment.
find_python() {
    incomplete=
    for candidate in "$@"; do
        is_supported "$candidate" || continue
        if has_module "$candidate" ensurepip; then
            echo "$candidate"
            return
        fi
        incomplete=$candidate
    done

    if [ -n "$incomplete" ]; then
        fail "$incomplete cannot create a virtual environment: install the package python3-venv, and run make again."
    fi
    found=$("${requested:-python3}" --version 2>/dev/null) || found=none
    fail "Gongyue needs Python 3.15 (found: $found): install it, and run: make venv python=/path/to/it"
}

# Succeeds if .venv can be kept. Adds pip if it is missing, as after `uv venv`.
reuse_environment() {
    is_supported $python || return 1
    if [ -n "$requested" ] && [ "$("$requested" -VV 2>/dev/null)" != "$($python -VV)" ]; then
        return 1
    fi
    has_module $python pip || $python -m ensurepip --default-pip >/dev/null 2>&1
}

create_environment() {
    if [ -n "$requested" ]; then
        base=$(find_python "$requested")
    else
        base=$(find_python python3.15 python3)
    fi

    echo "Creating .venv with $("$base" --version)"
    "$base" -m venv --clear .venv
}

# Prints an option of `pip install`, if it is set. `pip config list` does not show which file takes precedence.
pip_setting() {
    $python -c "
from pip._internal.commands import create_command
options, _ = create_command('install').parse_args([])
print(options.$1 or '')"
}

install_with_pip() {
    $python -m pip install --disable-pip-version-check --no-input --no-compile \
        --require-hashes --only-binary :all: "$@"
}

# uv is several times faster than pip, but ignores pip's settings. It is given pip's mirror, certificates and proxy.
install_with_uv() (
    mirror=$(pip_setting index_url) || return 1
    [ -z "$(pip_setting no_index)" ] || return 1

    certificates=$(pip_setting cert)
    proxy=$(pip_setting proxy)
    export UV_DEFAULT_INDEX="${UV_DEFAULT_INDEX:-$mirror}"
    [ -z "$certificates" ] || export SSL_CERT_FILE="$certificates"
    [ -z "$proxy" ] || export HTTP_PROXY="$proxy" HTTPS_PROXY="$proxy"

    echo "Installing uv"
    sed -n '/^uv==/,/[^\\]$/p' requirements.lock >.venv/uv.lock.txt
    install_with_pip --quiet --requirement .venv/uv.lock.txt || return 1

    echo "Installing the packages of requirements.lock"
    .venv/bin/uv pip install --python $python --require-hashes --only-binary :all: --requirements requirements.lock
)

reuse_environment || create_environment
rm -f .venv/.installed

if ! install_with_uv; then
    echo "Installing with pip instead of uv. This takes a few minutes."
    install_with_pip --requirement requirements.lock
fi

ln -sf ../../deploy/gongyue .venv/bin/gongyue
touch .venv/.installed
