services:
  plain: {image: x}
  anonymous: {image: x, volumes: [/data], scale: 2}
  a: {image: x, volumes_from: [plain, anonymous, plane, "container:old", "plain:z", a]}
  b: {image: x, volumes_from: plain}
