# syntax=docker/dockerfile:1
# The image contains only the binary and its sample configuration, and runs as a user that can only write to its state.
# Mount keystores and passwords at /run/secrets, and the configuration at /etc/espresso. `make image` builds it.
FROM --platform=$BUILDPLATFORM golang:1.26.8-bookworm AS build
ARG TARGETOS
ARG TARGETARCH
ARG VERSION=
ARG COMMIT=
ARG DATE=
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH packaging/build.sh /out/usr/bin/espresso \
 && packaging/configure.sh /out/etc/espresso /run/secrets/ \
 && sed -i "s/listen: 127.0.0.1:/listen: 0.0.0.0:/" /out/etc/espresso/*.yaml \
 && mkdir -p /out/etc/ssl/certs /empty \
 && cp /etc/ssl/certs/ca-certificates.crt /out/etc/ssl/certs/

FROM scratch
COPY --from=build /out /
COPY --from=build --chown=65532:65532 /empty /var/lib/espresso
COPY --from=build --chown=65532:65532 /empty /tmp
USER 65532:65532
WORKDIR /var/lib/espresso
# This holds the slashing protection database and the chain. Never delete it or share it between containers.
VOLUME /var/lib/espresso
EXPOSE 8770 9470
HEALTHCHECK --interval=30s --timeout=6s --start-period=5m CMD ["/usr/bin/espresso", "health"]
ENTRYPOINT ["/usr/bin/espresso"]
CMD ["operator", "run", "--stay", "--config", "/etc/espresso/operator.yaml"]
