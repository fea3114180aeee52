# The test puts its folder in the place of WORK.
cdiVersion: 0.7.0
kind: vendor.example/accel
containerEdits:
  env: [DRIVER=7]
  mounts: [{hostPath: WORK/libaccel.so.1, containerPath: /opt/libaccel.so.1, options: [ro, bind]}]
devices:
  - name: "0"
    containerEdits:
      deviceNodes: [{path: /dev/accel/0, hostPath: WORK/accel0}]
      additionalGids: [4242]
      hooks:
        - {hookName: prestart, path: WORK/hook, args: [hook, prestart]}
        - {hookName: createRuntime, path: WORK/hook, args: [hook, createRuntime]}
        - {hookName: createContainer, path: WORK/hook, args: [hook, createContainer]}
        - {hookName: poststart, path: WORK/hook, args: [hook, poststart]}
        - {hookName: poststop, path: WORK/hook, args: [hook, poststop]}
        - {hookName: startContainer, path: /bin/sh, args: [sh, -c, "grep CapEff /proc/self/status >/tmp/started"]}
  - name: failing
    containerEdits:
      hooks: [{hookName: createRuntime, path: /bin/sh, args: [sh, -c, "echo no driver; exit 3"]}]
  - name: hanging
    containerEdits:
      hooks: [{hookName: createContainer, path: /bin/sleep, args: [sleep, "60"], timeout: 1}]
