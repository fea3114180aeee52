services:
  db:
    image: db:1
    environment: {A: included, B: included}
    volumes: ["data:/data:ro"]
    logging: {driver: json-file, options: {max-size: 1m, tag: db}}
  removed: {image: db:1}
volumes:
  data: {driver_opts: {type: none, o: bind, device: ./data}}
