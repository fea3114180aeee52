version: 0.1
log: {level: error, accesslog: {disabled: true}}
storage: {inmemory: {}}
http: {addr: "192.168.200.11:5000"}
auth: {htpasswd: {realm: import, path: htpasswd}}
