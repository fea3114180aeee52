namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>
/// The backend and the proxies beside which orch's is measured. Each forwards the host <c>localhost</c> over kept connections, sets
/// <c>X-Forwarded-*</c>, writes no access log unless it is asked to, and has the certificate in <c>member.pem</c>.
/// </summary>
internal static class PeerProxies
{
    internal const int BackendPort = 9000;

    /// <summary>It responds with five bytes, and at <c>/page.html</c> with the 11 KiB of the Apache license.</summary>
    internal static BenchServer? Backend(string folder)
    {
        File.Copy("/usr/share/common-licenses/Apache-2.0", Path.Combine(folder, "page.html"));
        return StartNginx("the backend", BackendPort, 1, folder, $$"""
            server {
              listen 127.0.0.1:{{BackendPort}};
              location / { return 200 "hello"; }
              location = /page.html { root {{folder}}; default_type text/html; open_file_cache max=1; }
            }
            """);
    }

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

    internal static BenchServer? Traefik(string folder) => TraefikWith(folder, 8030, ProxyFeature.None);

    /// <summary>Its access log is buffered, as orch's is.</summary>
    internal static BenchServer? TraefikWith(string folder, int port, ProxyFeature feature)
    {
        var middlewares = feature == ProxyFeature.Compression ? "[zip]" : "[]";
        File.WriteAllText(Path.Combine(folder, $"routes-{port}.yml"), $$$"""
            http:
              routers:
                plain: {rule: "Host(`localhost`)", service: tasks, entryPoints: [http], middlewares: {{{middlewares}}} }
                secure: {rule: "Host(`localhost`)", service: tasks, entryPoints: [https], middlewares: {{{middlewares}}}, tls: {}}
              middlewares:
                zip: {compress: {}}
              services:
                tasks: {loadBalancer: {servers: [{url: "http://127.0.0.1:{{{BackendPort}}}"}]}}
            tls:
              certificates: [{certFile: member.pem, keyFile: member-key.pem}]
            """);
        string[] log = feature == ProxyFeature.AccessLog ? ["--accesslog.filepath=traefik.log", "--accesslog.bufferingsize=100"] : [];
        return BenchServer.Start("Traefik", port, 0, folder,
        [
            "traefik", $"--entrypoints.http.address=:{port}", $"--entrypoints.https.address=:{port + 1}",
            $"--providers.file.filename=routes-{port}.yml", "--global.checknewversion=false", "--global.sendanonymoususage=false", .. log,
        ]);
    }

    /// <summary>It ends TLS for the server name <c>localhost</c>, and forwards the bytes to the target port.</summary>
    internal static BenchServer? TraefikTcp(string folder, int port, int target)
    {
        File.WriteAllText(Path.Combine(folder, "tcp.yml"), $$$"""
            tcp:
              routers:
                echo: {rule: "HostSNI(`localhost`)", service: tasks, tls: {}}
              services:
                tasks: {loadBalancer: {servers: [{address: "127.0.0.1:{{{target}}}"}]}}
            tls:
              certificates: [{certFile: member.pem, keyFile: member-key.pem}]
            """);
        return BenchServer.Start("Traefik", port, 0, folder,
        [
            "traefik", $"--entrypoints.echo.address=:{port}", "--providers.file.filename=tcp.yml", "--global.checknewversion=false",
            "--global.sendanonymoususage=false",
        ]);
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

/// <summary>A feature that is switched on in both proxies of a comparison.</summary>
internal enum ProxyFeature
{
    None,
    AccessLog,
    Compression,
}
