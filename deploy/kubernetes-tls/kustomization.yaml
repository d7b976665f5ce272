# Adds TLS to ../kubernetes, for a new cluster. README.md creates the authority, and applies one part at a time.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../kubernetes]
patches:
  - target: {kind: StatefulSet, name: parterre}
    path: nodes.yaml
  - target: {kind: Deployment, name: parterre-gateways}
    path: nodes.yaml
  - target: {kind: StatefulSet, name: parterre}
    path: voters.yaml
  - target: {kind: Deployment, name: parterre-gateways}
    path: gateways.yaml
  - target: {kind: Service, name: parterre}
    patch: |
      - {op: replace, path: /spec/ports/0, value: {name: https, port: 443, targetPort: http}}
  - path: shop.yaml
  - path: relay.yaml
  - target: {kind: Deployment, name: parterre-shop|parterre-relay}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --ca=/ca/ca.crt}

  # These jobs must never start with the rest, so they have an overlay of their own: shop-recover.
  - target: {kind: Job}
    patch: '{$patch: delete, kind: Job, metadata: {name: any}}'

  # The parts, for `kubectl apply -l part=…`.
  - target: {name: parterre|parterre-nodes|parterre-verify}
    patch: '{kind: any, metadata: {name: any, labels: {part: nodes}}}'
  - target: {name: parterre-gateways}
    patch: '{kind: any, metadata: {name: any, labels: {part: gateways}}}'
  - target: {name: parterre-shop|parterre-shop-backup}
    patch: '{kind: any, metadata: {name: any, labels: {part: shop}}}'
  - target: {name: parterre-relay}
    patch: '{kind: any, metadata: {name: any, labels: {part: relay}}}'
  - target: {name: parterre-webhooks}
    patch: '{kind: any, metadata: {name: any, labels: {part: webhooks}}}'
