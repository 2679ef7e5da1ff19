#!/bin/sh
# Makes sure that the files of RabbitMQ or nginx are on this machine, for trials and tests, which run
# their own servers. Never starts, enables, stops or otherwise touches the system's servers.
#
#   sh deploy/trial/install.sh rabbitmq-server nginx
#
# With --quiet as the first argument, it prints only one line, and only if it installs something.
#
# Exit status: 0 present or installed; 2 root is needed; 3 no apt-get here; else apt-get's.
set -eu

[ -z "${GONGYUE_TRIAL_PROGRAMS:-}" ] || exit 0  # that folder has the programs

exec 3>&1
if [ "${1:-}" = --quiet ]; then
    shift
    exec >/dev/null 2>&1
fi

policy=/usr/sbin/policy-rc.d
units="rabbitmq-server.service epmd.service epmd.socket nginx.service"

find_missing() {
    missing=
    for program in "$@"; do
        PATH="$PATH:/usr/sbin:/usr/local/sbin:/usr/lib/rabbitmq/bin" command -v "$program" >/dev/null ||
            missing="$missing $program"
    done
    [ -n "$missing" ] || exit 0
}

refuse() {
    printf '%s\n' "Not installed:$missing. $2" >&2
    exit "$1"
}

install_package() {
    # shellcheck disable=SC2086 # one word per package
    DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
        --option DPkg::Lock::Timeout=300 $missing 3>&-
}

restore() {
    status=$?
    trap - EXIT
    rm -f "$policy"
    if [ -e "$saved/policy" ] || [ -L "$saved/policy" ]; then
        mv "$saved/policy" "$policy"
    fi
    rmdir "$saved"
    exit "$status"
}

find_missing "$@"

command -v apt-get >/dev/null ||
    refuse 3 "Without apt-get, install these packages yourself. RabbitMQ must be 3.10 or newer."
[ "$(id -u)" -eq 0 ] || refuse 2 "Run as root: sudo sh $(realpath "$0")$missing"

exec 9>/run/lock/gongyue-install
flock 9
find_missing "$@"

echo "Installing with apt-get:$missing. Its system service stays off." >&3

new_units=
for unit in $units; do
    [ -e "/lib/systemd/system/$unit" ] || new_units="$new_units $unit"
done

saved=$(mktemp -d)
trap restore EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
if [ -e "$policy" ] || [ -L "$policy" ]; then
    mv "$policy" "$saved/policy"
fi
printf '#!/bin/sh\nexit 101\n' >"$policy"
chmod 755 "$policy"

if ! install_package; then
    apt-get update
    install_package
fi

# The packages enable their services at boot.
for program in $missing; do
    update-rc.d "$program" disable >/dev/null
done
if [ -n "$new_units" ] && command -v systemctl >/dev/null; then
    for unit in $new_units; do
        [ ! -e "/lib/systemd/system/$unit" ] || systemctl --quiet disable "$unit"
    done
fi
