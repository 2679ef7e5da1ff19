# `--target service --build-arg SERVICE=membership` builds the image of one service. `--target suite` builds an image with all
# services and deploy/, for migrations, the pages, sign-in and the demonstration.
#
# COPY keeps the modes of the checkout, so each image runs chmod in case it was made with a strict umask.

FROM python:3.15.3-slim-trixie AS dependencies
ARG PIP_INDEX_URL
COPY deploy/docker/requirements.lock .
RUN python -m venv --without-pip /opt/gongyue \
 && pip --python /opt/gongyue/bin/python install --no-cache-dir --disable-pip-version-check --no-input \
        --require-hashes --only-binary :all: --requirement requirements.lock

FROM python:3.15.3-slim-trixie AS base
ENV PATH=/opt/gongyue/bin:$PATH PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1
RUN useradd --uid 10001 --no-create-home --shell /usr/sbin/nologin gongyue \
 && install --directory --owner gongyue --mode 0700 /data
COPY --from=dependencies /opt/gongyue /opt/gongyue
# The base image has no bytecode for the standard library, so each process would compile it again.
# A file that cannot be compiled is reported, and does not stop the build.
RUN python -c "import compileall, re, sysconfig; \
    compileall.compile_dir(sysconfig.get_path('stdlib'), rx=re.compile('/(site-packages|tests?)/'), quiet=1)"
WORKDIR /app
EXPOSE 8000

FROM base AS source
COPY . .
RUN python -m shared.build_id

FROM base AS suite
ENTRYPOINT ["python", "-m", "deploy.cli"]
COPY shared shared
COPY services services
COPY deploy deploy
COPY --from=source /app/shared/build_id.txt shared/
RUN python -m compileall -q . && chmod -R a+rX .
USER 10001:10001

FROM base AS service
ARG SERVICE
ENV SERVICE=${SERVICE}
# The check uses bash, because starting Python every few seconds would need more CPU than an idle service.
HEALTHCHECK --interval=10s --timeout=5s --start-period=120s \
    CMD ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8000 && printf 'GET /livez HTTP/1.0\r\n\r\n' >&3 && read -r _ status _ <&3 && [ $status = 200 ]"]
ENTRYPOINT ["sh", "-c", "exec python -m services.$SERVICE --host 0.0.0.0 --port 8000 \"$@\"", "service"]
COPY shared shared
COPY services/__init__.py services/
COPY services/${SERVICE} services/${SERVICE}
COPY --from=source /app/shared/build_id.txt shared/
RUN python -m compileall -q . && chmod -R a+rX .
USER 10001:10001
