# The names of the service parterre. Change cluster.local if your cluster has another domain.
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --http-names=parterre,parterre.$(NAMESPACE),parterre.$(NAMESPACE).svc,parterre.$(NAMESPACE).svc.cluster.local
