services:
  counted:
    image: a
    deploy:
      resources:
        reservations:
          generic_resources:
            - discrete_resource_spec: {kind: licence, value: 2}
            - named_resource_spec: {kind: fpga, value: left}
          devices:
            - {driver: nvidia, count: 1, capabilities: [gpu]}
            - {capabilities: [tpu]}
            - {driver: cdi, device_ids: [vendor.example/nic=0]}
  short:
    image: a
    gpus: all
  listed:
    image: a
    gpus: [{device_ids: ["0", "1"]}]
  shared:
    image: a
    devices: [vendor.example/gpu=all]
