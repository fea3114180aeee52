namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>
/// The backend and the proxies beside which orch's is measured. Each forwards the host <c>localhost</c> over kept connections, sets
/// <c>X-Forwarded-*</c>, writes no access log, and has the certificate in <c>member.pem</c>.
/// </summary>
internal static class PeerProxies
{
    internal const int BackendPort = 9000;

    internal static BenchServer? Backend(string folder) =>
        StartNginx("the backend", BackendPort, 1, folder, $$"""server { listen 127.0.0.1:{{BackendPort}}; return 200 "hello"; }""");

    internal static BenchServer? Nginx(string folder) => StartNginx("nginx", 8010, 0, folder, $$"""
        upstream tasks { server 127.0.0.1:{{BackendPort}}; keepalive 64; keepalive_requests 1000000; }
        server {
          listen 127.0.0.1:8010; listen 127.0.0.1:8011 ssl;
          ssl_certificate {{folder}}/member.pem; ssl_certificate_key {{folder}}/member-key.pem; ssl_protocols TLSv1.2 TLSv1.3;
          location / {
            proxy_pass http://tasks; proxy_http_version 1.1; proxy_set_header Connection ""; proxy_set_header Host $http_host;
            proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Forwarded-Proto $scheme;
            proxy_set_header X-Forwarded-Host $http_host;
          }
        }
        """);

    internal static BenchServer? Caddy(string folder)
    {
        File.WriteAllText(Path.Combine(folder, "Caddyfile"), $$"""
            {
              admin off
              auto_https off
            }
            http://localhost:8020 {
              reverse_proxy 127.0.0.1:{{BackendPort}}
            }
            https://localhost:8021 {
              tls member.pem member-key.pem
              reverse_proxy 127.0.0.1:{{BackendPort}}
            }
            """);
        return BenchServer.Start("Caddy", 8020, 0, folder, "caddy", "run", "--config", "Caddyfile");
    }

    internal static BenchServer? Traefik(string folder)
    {
        File.WriteAllText(Path.Combine(folder, "routes.yml"), $$$"""
            http:
              routers:
                plain: {rule: "Host(`localhost`)", service: tasks, entryPoints: [http]}
                secure: {rule: "Host(`localhost`)", service: tasks, entryPoints: [https], tls: {}}
              services:
                tasks: {loadBalancer: {servers: [{url: "http://127.0.0.1:{{{BackendPort}}}"}]}}
            tls:
              certificates: [{certFile: member.pem, keyFile: member-key.pem}]
            """);
        return BenchServer.Start(
            "Traefik", 8030, 0, folder, "traefik", "--entrypoints.http.address=:8030", "--entrypoints.https.address=:8031",
            "--providers.file.filename=routes.yml", "--global.checknewversion=false", "--global.sendanonymoususage=false");
    }

    private static BenchServer? StartNginx(string name, int port, int cpu, string folder, string servers)
    {
        var file = Path.Combine(folder, $"{port}.conf");
        var buffers = string.Concat(
            new[] { "client_body", "proxy", "fastcgi", "uwsgi", "scgi" }.Select(kind => $"{kind}_temp_path {folder}; "));
        File.WriteAllText(file, $$"""
            daemon off; master_process off; user root; pid {{file}}.pid; events {}
            http { access_log off; keepalive_requests 1000000; {{buffers}} {{servers}} }
            """);
        return BenchServer.Start(name, port, cpu, folder, "nginx", "-e", "stderr", "-c", file);
    }
}
