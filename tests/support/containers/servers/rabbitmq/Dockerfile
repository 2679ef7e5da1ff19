FROM machine
ENV PATH=/opt/pinned/lib/rabbitmq/sbin:/opt/pinned/bin:/opt/rabbitmq/sbin:$PATH HOME=/var/lib/rabbitmq LANG=C.UTF-8 RUNNING_UNDER_SYSTEMD=true
ENV RABBITMQ_MNESIA_BASE=/var/lib/rabbitmq/mnesia RABBITMQ_LOG_BASE=/var/log/rabbitmq RABBITMQ_ENABLED_PLUGINS_FILE=/etc/rabbitmq/enabled_plugins
RUN useradd --system --uid 999 --user-group --home-dir /var/lib/rabbitmq rabbitmq \
 && install --directory --owner rabbitmq --group rabbitmq --mode 1777 /var/lib/rabbitmq /var/log/rabbitmq /etc/rabbitmq \
 && ln -s "$(dirname "$(dirname "$(readlink -f /usr/lib/rabbitmq/bin/rabbitmq-server)")")" /opt/rabbitmq \
 && echo '[rabbitmq_management].' >/etc/rabbitmq/enabled_plugins
COPY start /
ENTRYPOINT ["/start"]
