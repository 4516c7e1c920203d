# faultrig's command line in a container, for CI:
#   ./dev package && docker build -t faultrig -f Dockerfile build/package
#   docker run --rm -v "$PWD:/work" faultrig check history.edn
# A run needs --privileged, since it makes network namespaces of its own.
FROM debian:12-slim
COPY faultrig_*.deb /tmp/
# The clients of several database recipes are Python programs.
ARG EXTRA_PACKAGES=python3
RUN dpkg -i /tmp/faultrig_*_"$(dpkg --print-architecture)".deb && if [ -n "$EXTRA_PACKAGES" ]; then \
      apt-get update && apt-get install -y --no-install-recommends $EXTRA_PACKAGES && rm -rf /var/lib/apt/lists/*; fi
WORKDIR /work
ENTRYPOINT ["faultrig"]
