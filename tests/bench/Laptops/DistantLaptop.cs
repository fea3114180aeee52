using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Tests.Bench.Laptops;

/// <summary>A laptop that reaches a daemon through the real ssh and sshd, with a round trip of 50 ms between them.</summary>
/// <param name="binary">The program <c>orch</c> of both sides.</param>
/// <param name="socket">That of the daemon.</param>
internal sealed class DistantLaptop(string binary, string socket) : IAsyncDisposable
{
    private readonly DirectoryInfo home = Directory.CreateTempSubdirectory("orch-laptop-");
    private Process? sshd;
    private DelayRelay? relay;

    private string SearchPath => $"{home}/bin:{Environment.GetEnvironmentVariable("PATH")}";

    /// <param name="stack">The text of the file <c>stack.yml</c>, beside a Dockerfile and a page.</param>
    internal static async Task<DistantLaptop> StartAsync(string binary, string socket, string stack)
    {
        var laptop = new DistantLaptop(binary, socket);
        try
        {
            await laptop.PrepareAsync(stack);
            return laptop;
        }
        catch
        {
            await laptop.DisposeAsync();
            throw;
        }
    }

    internal Task EditAsync(string line) => File.WriteAllTextAsync($"{home}/app/index.html", line);

    /// <param name="script">Runs in the application's folder. Both orch and docker reach the daemon.</param>
    internal async Task<CommandCost> MeasureAsync(string script)
    {
        relay!.TakeCounts();
        var began = Stopwatch.GetTimestamp();
        var url = $"ssh://root@127.0.0.1:{relay.Port}{socket}";
        await RunAsync($"cd app; export ORCH_HOST={url} DOCKER_HOST={url}; exec >../output 2>&1; {script}");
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
        home.Delete(recursive: true);
    }

    private static int FindFreePort()
    {
        using var probe = new TcpListener(IPAddress.Loopback, 0);
        probe.Start();
        return ((IPEndPoint)probe.LocalEndpoint).Port;
    }

    private async Task PrepareAsync(string stack)
    {
        await RunAsync($"""
            mkdir -p app bin /run/sshd; ln -s {binary} bin/orch; ssh-keygen -q -t ed25519 -N '' -f key
            mkdir -p .docker/cli-plugins; plugin=$(command -v docker-buildx) && ln -s "$plugin" .docker/cli-plugins
            echo 'FROM busybox:latest' >app/Dockerfile; echo 'COPY index.html /w/' >>app/Dockerfile
            printf '#!/bin/sh\nexec /usr/bin/ssh -F /dev/null -i %s/key %s "$@"\n' "$PWD" \
                '-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=error' | install /dev/stdin bin/ssh
            """);
        await File.WriteAllTextAsync($"{home}/app/stack.yml", stack);
        await EditAsync("first");
        var port = FindFreePort();
        string[] options =
        [
            $"ListenAddress=127.0.0.1:{port}", $"AuthorizedKeysFile={home}/key.pub", "StrictModes=no", "PidFile=none", "LogLevel=error",
            $"SetEnv=PATH={SearchPath} HOME={home}",
        ];
        sshd = Process.Start("/usr/sbin/sshd", ["-D", "-f", "/dev/null", "-h", $"{home}/key", .. options.Select(option => $"-o{option}")]);
        await RunAsync($"until ssh -p {port} 127.0.0.1 true 2>/dev/null; do sleep 0.1; done");
        relay = new(port, TimeSpan.FromMilliseconds(50));
    }

    private async Task RunAsync(string script)
    {
        var start = new ProcessStartInfo("sh", ["-ec", script]) { WorkingDirectory = home.FullName };
        start.Environment["PATH"] = SearchPath;
        start.Environment["HOME"] = home.FullName;
        using var shell = Process.Start(start)!;
        await shell.WaitForExitAsync();
        if (shell.ExitCode != 0)
            throw new InvalidOperationException($"{script}: {(File.Exists($"{home}/output") ? await File.ReadAllTextAsync($"{home}/output") : "")}");
    }
}

internal sealed record CommandCost(double Seconds, int Logins, int RoundTrips);
