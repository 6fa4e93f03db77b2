# All programs from source, in an image with nothing else but what they need. From the root of the sources:
#
#   docker build --file docker/Dockerfile --tag ordeal .
#   docker run --rm --privileged --user root ordeal   # the default campaign, which makes namespaces
#   docker run --rm ordeal sim
FROM gcc:16-trixie AS build
COPY --from=mambaorg/micromamba /bin/micromamba /usr/local/bin/
RUN micromamba create --yes --prefix /opt/cmake --channel conda-forge cmake=4.4 \
  && ln -s /opt/cmake/bin/cmake /opt/cmake/bin/cpack /usr/local/bin/
ENV CC=gcc CXX=g++
WORKDIR /source
COPY . .
RUN ./package debian

FROM debian:13-slim
# For an application's compose file.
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
