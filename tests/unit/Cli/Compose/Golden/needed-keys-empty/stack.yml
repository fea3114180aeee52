services:
  web:
    image: web:1
    ports:
      - {target: "${PORT:-}", published: 53}
      - published: 80
        target:
    volumes:
      - {type: "${KIND:-}", source: /srv, target: /srv}
    env_file:
      - {path: "${FILE:-}"}
      - {path: "${FILE:-}", required: false}
    post_start:
      - command:
