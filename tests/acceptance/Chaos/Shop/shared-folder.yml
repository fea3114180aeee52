# All hosts share the folder, so it must not keep its users on one of them. Neither the docker client nor 0.12.0 accepts this key.
x-witness: &witness { type: bind, source: "${FOLDER}/witness", target: /witness, x-orch: { data: local } }
services:
  store: { volumes: [*witness] }
  report: { volumes: [*witness] }
