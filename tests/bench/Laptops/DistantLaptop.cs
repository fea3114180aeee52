using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Laptops;

/// <summary>A laptop that reaches three managers through the real ssh and sshd, with a round trip of 50 ms between them.</summary>
internal sealed class DistantLaptop(BenchLab lab, string binary) : IAsyncDisposable
{
    private const string Stack = """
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

    private readonly DirectoryInfo home = Directory.CreateTempSubdirectory("orch-laptop-");
    private Process? sshd;
    private DelayRelay? relay;

    internal static async Task<DistantLaptop> StartAsync(string binary, string name)
    {
        var laptop = new DistantLaptop(await BenchLab.UpAsync(3, managers: 3, binary, name), binary);
        try
        {
            await laptop.PrepareAsync();
            return laptop;
        }
        catch
        {
            await laptop.DisposeAsync();
            throw;
        }
    }

    internal Task EditAsync(string line) => File.WriteAllTextAsync($"{home}/app/index.html", line);

    internal async Task<CommandCost> MeasureAsync(string arguments)
    {
        relay!.TakeCounts();
        var began = Stopwatch.GetTimestamp();
        await RunAsync($"cd app; exec orch -H ssh://root@127.0.0.1:{relay.Port}{lab.Socket("host1")} {arguments} >../output 2>&1");
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        var (logins, roundTrips) = relay.TakeCounts();
        return new(seconds, logins, roundTrips);
    }

    public async ValueTask DisposeAsync()
    {
        if (relay is not null)
            await relay.DisposeAsync();
        sshd?.Kill(entireProcessTree: true);
        sshd?.Dispose();
        await lab.DisposeAsync();
        home.Delete(recursive: true);
    }

    private static int FindFreePort()
    {
        using var probe = new TcpListener(IPAddress.Loopback, 0);
        probe.Start();
        return ((IPEndPoint)probe.LocalEndpoint).Port;
    }

    private async Task PrepareAsync()
    {
        await RunAsync($"""
            mkdir -p app bin /run/sshd; ln -s {binary} bin/orch; ssh-keygen -q -t ed25519 -N '' -f key
            echo 'FROM busybox:latest' >app/Dockerfile; echo 'COPY index.html /w/' >>app/Dockerfile
            printf '#!/bin/sh\nexec /usr/bin/ssh -F /dev/null -i %s/key %s "$@"\n' "$PWD" \
                '-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=error' | install /dev/stdin bin/ssh
            """);
        await File.WriteAllTextAsync($"{home}/app/stack.yml", Stack);
        await EditAsync("first");
        var port = FindFreePort();
        string[] options =
        [
            $"ListenAddress=127.0.0.1:{port}", $"AuthorizedKeysFile={home}/key.pub", "StrictModes=no", "PidFile=none", "LogLevel=error",
            $"SetEnv=PATH={home}/bin:/usr/bin HOME={home}",
        ];
        sshd = Process.Start("/usr/sbin/sshd", ["-D", "-f", "/dev/null", "-h", $"{home}/key", .. options.Select(option => $"-o{option}")]);
        await RunAsync($"until ssh -p {port} 127.0.0.1 true 2>/dev/null; do sleep 0.1; done");
        relay = new(port, TimeSpan.FromMilliseconds(50));
    }

    private async Task RunAsync(string script)
    {
        var start = new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = home.FullName };
        start.Environment["PATH"] = $"{home}/bin:/usr/bin";
        start.Environment["HOME"] = home.FullName;
        using var shell = Process.Start(start)!;
        await shell.WaitForExitAsync();
        if (shell.ExitCode != 0)
            throw new InvalidOperationException($"{script}: {(File.Exists($"{home}/output") ? await File.ReadAllTextAsync($"{home}/output") : "")}");
    }
}

internal sealed record CommandCost(double Seconds, int Logins, int RoundTrips);
