services:
  a:
    image: a
    gpus: many
    deploy:
      resources:
        reservations:
          generic_resources:
            - discrete_resource_spec: {kind: licence, value: 0}
            - {}
          devices:
            - {count: 1, device_ids: ["0"], capabilities: [gpu]}
            - {count: 1}
            - {capabilities: [gpu], options: {a: b}}
            - gpu
