# Needs the repository variable IMAGE_REGISTRY, such as registry.example/association, which is also the chart's
# image.registry, and the secrets REGISTRY_USER and REGISTRY_PASSWORD.
name: Images

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  push:
    if: vars.IMAGE_REGISTRY != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      REGISTRY: ${{ vars.IMAGE_REGISTRY }}
    steps:
      - uses: actions/checkout@v5
      - name: Check that the tag names this version
        run: |
          echo "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
          grep --fixed-strings --line-regexp "appVersion: ${GITHUB_REF_NAME#v}" deploy/helm/Chart.yaml
      - name: Build
        run: |
          docker build --file deploy/docker/Dockerfile --target suite --tag "$REGISTRY/gongyue-suite:$VERSION" .
          for service in membership cases amendments notifications; do
            docker build --file deploy/docker/Dockerfile --target service --build-arg "SERVICE=$service" \
              --tag "$REGISTRY/gongyue-$service:$VERSION" .
          done
      - name: Push
        env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          printf %s "$REGISTRY_PASSWORD" | docker login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}"
          for image in suite membership cases amendments notifications; do
            docker push "$REGISTRY/gongyue-$image:$VERSION"
          done
