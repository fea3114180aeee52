# All hosts share the folder, so it must not keep its users on one of them. The docker client does not accept this key.
x-witness: &witness { type: bind, source: "${FOLDER}/witness", target: /witness, x-orch: { data: local } }
services:
  store: { volumes: [*witness] }
  report: { volumes: [*witness] }
