# The names of both services, and the voter's own. Change cluster.local if your cluster has another domain.
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: "--http-names=\
    parterre,parterre.$(NAMESPACE),parterre.$(NAMESPACE).svc,parterre.$(NAMESPACE).svc.cluster.local,\
    parterre-nodes,parterre-nodes.$(NAMESPACE),parterre-nodes.$(NAMESPACE).svc,\
    parterre-nodes.$(NAMESPACE).svc.cluster.local,\
    $(POD).parterre-nodes.$(NAMESPACE),$(POD).parterre-nodes.$(NAMESPACE).svc,\
    $(POD).parterre-nodes.$(NAMESPACE).svc.cluster.local"
