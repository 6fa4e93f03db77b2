# All programs from source, in an image with nothing else but what they need. From the root of the sources:
#
#   docker build --file docker/Dockerfile --tag ordeal .
#   docker run --rm --privileged --user root ordeal   # the default campaign, which makes namespaces
#   docker run --rm ordeal sim
FROM debian:12 AS build
WORKDIR /source
COPY . .
RUN ./package debian

FROM debian:12-slim
# For an application's compose file. Debian 12 has only Compose 1, which cannot print JSON.
COPY --from=docker:cli /usr/local/bin/docker /usr/local/bin/
COPY --from=docker:cli /usr/local/libexec/docker/cli-plugins /usr/local/libexec/docker/cli-plugins
COPY --from=build /source/build/ordeal_*.deb /tmp/
RUN apt-get update \
  && apt-get install --yes --no-install-recommends /tmp/ordeal_*.deb curl python3 sqlite3 \
  && rm -r /var/lib/apt/lists/* /tmp/ordeal_*.deb \
  && useradd --create-home --uid 1000 --user-group ordeal \
  && install --directory --owner ordeal /data
# A number, because Kubernetes cannot verify runAsNonRoot for a name.
USER 1000:1000
WORKDIR /home/ordeal
ENTRYPOINT ["ordeal"]
CMD ["run"]
