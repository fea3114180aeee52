services:
  web:
    image: app:1
    pre_start: [{user: root}]
    post_start:
      - ./register.sh
      - user: root
      - {command: "say 'hi", privileged: maybe, tty: true}
    pre_stop: {command: bye}
