namespace Orchestrator.Tests.Bench.Laptops;

/// <summary>One application for three tools: three replicas of a site, a worker and a migration with one image, and a database.</summary>
internal static class ShopFiles
{
    internal const string Orch = """
        x-app: &app {build: ., init: true}
        services:
          web:
            <<: *app
            command: [httpd, -f, -p, "80", -h, /w]
            deploy: {replicas: 3, update_config: {order: start-first}}
            x-orch: {routes: [shop.test]}
          worker: {<<: *app, command: [sh, -c, "echo started; exec sleep 1d"]}
          migrate: {<<: *app, command: ["true"], x-orch: {run: before-deploy}}
          db: {image: "busybox:latest", init: true, command: [sleep, 1d], volumes: [data:/d]}
        volumes:
          data: {x-orch: {copies: 1}}
        """;

    /// <summary>Each replica takes one of the ports.</summary>
    internal const string Compose = """
        x-app: &app
          image: shop
          pull_policy: never
          init: true
          entrypoint: [/bin/busybox]
          depends_on: {migrate: {condition: service_completed_successfully}}
        services:
          web: {<<: *app, command: [httpd, -f, -p, "80", -h, /w], deploy: {replicas: 3}, ports: ["8080-8082:80"]}
          worker: {<<: *app, command: [sh, -c, "echo started; exec /bin/busybox sleep 1d"]}
          migrate: {build: ., image: shop, command: [/bin/busybox, "true"]}
          db: {image: "busybox:latest", init: true, command: [/bin/busybox, sleep, 1d], volumes: [data:/d]}
        volumes:
          data:
        """;

    /// <summary>
    /// Swarm neither builds nor migrates, so <see cref="SwarmDeploy"/> does. Each task gets the host's next free port, because Swarm's
    /// routing mesh needs a kernel with IPVS.
    /// </summary>
    internal const string Swarm = """
        version: "3.8"
        x-app: &app {image: "${IMAGE}", init: true, entrypoint: [/bin/busybox]}
        services:
          web:
            <<: *app
            command: [httpd, -f, -p, "80", -h, /w]
            deploy: {replicas: 3, update_config: {order: start-first}}
            ports: [{target: 80, mode: host}]
          worker: {<<: *app, command: [sh, -c, "echo started; exec /bin/busybox sleep 1d"]}
          db: {image: "busybox:latest", init: true, command: [/bin/busybox, sleep, 1d], volumes: [data:/d]}
        volumes:
          data:
        """;

    internal const string OrchDeploy = "orch stack deploy -c stack.yml s";

    internal const string ComposeDeploy = "docker-compose -p c -f stack.yml up -d --build";

    internal const string SwarmDeploy = """
        export IMAGE="site:$(cat index.html)"; docker build -t "$IMAGE" .; docker run --rm "$IMAGE" /bin/busybox true
        docker stack deploy --detach --resolve-image never -c stack.yml s
        """;
}
