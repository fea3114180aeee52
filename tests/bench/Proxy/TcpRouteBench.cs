using System.Diagnostics;
using System.Globalization;
using Orchestrator.Proxy;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>
/// A TCP route beside a TCP router of Traefik, both ending TLS. The proxies have the first CPU and take turns in every round. The clients
/// and the echo server share the second, and may reach its limit first, so the proxy's CPU time is compared too.
/// </summary>
internal static class TcpRouteBench
{
    private const int EchoPort = 9000, OrchPort = 8100, TraefikPort = 8030;
    private const int WarmUpSeconds = 5;

    private static readonly EchoShape[] Shapes =
    [
        new("64 bytes, bursts of 16", MessageBytes: 64, Burst: 16, Connections: 32),
        new("64 bytes, one at a time", MessageBytes: 64, Burst: 1, Connections: 32),
        new("128 KiB", MessageBytes: 128 << 10, Burst: 1, Connections: 8),
    ];

    /// <param name="numbers">The rounds, and the seconds of each.</param>
    internal static async Task<int> RunAsync(string[] numbers)
    {
        if (!NetworkIsolation.IsInside)
        {
            return await NetworkIsolation.RunAsync(
                ["proxy", "tcp", .. numbers], ("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1"),
                ("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", "1"), ("OPENSSL_CONF", "/dev/null"));
        }

        var given = Array.ConvertAll(numbers, text => int.Parse(text, CultureInfo.InvariantCulture));
        var (rounds, seconds) = (given is [var count, ..] ? count : 5, given is [_, var length] ? length : 2);
        using (var pin = Process.Start(new ProcessStartInfo("taskset", ["-acp", "1", $"{Environment.ProcessId}"])
        {
            RedirectStandardOutput = true, UseShellExecute = false,
        })!)
            await pin.WaitForExitAsync();
        var folder = Directory.CreateTempSubdirectory("orch-bench-").FullName;
        try
        {
            using var certificates = new BenchCertificates(folder);
            await using var load = new EchoLoad(EchoPort, certificates);
            using var orch = await StartOrchAsync(folder);
            using var traefik = PeerProxies.TraefikTcp(folder, TraefikPort, EchoPort)
                ?? throw new InvalidOperationException("the comparison needs traefik on PATH");
            await traefik.WaitForPortAsync();
            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System); // Traefik opens its ports before it has its routers
            foreach (var shape in Shapes)
                await CompareAsync([(orch, OrchPort + 2), (traefik, TraefikPort)], load, shape, rounds, seconds);
            return 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<BenchServer> StartOrchAsync(string folder)
    {
        var directory = Path.Combine(folder, "proxy");
        var server = BenchServer.Start("orch", OrchPort, 0, folder, OrchBinary.Path, "proxy", "--dir", directory)
            ?? throw new InvalidOperationException($"{OrchBinary.Path} does not exist");
        var (client, service) = (new ProxyClient(directory, TimeProvider.System), new ServiceId("echo"));
        await server.WaitAsync(async () => await client.StatusAsync(CancellationToken.None) is not null);
        var route = new HttpRoute { Host = "localhost", Protocol = BackendProtocol.Tcp, Port = EchoPort, Published = OrchPort + 2 };
        await client.ApplyAsync(
            new()
            {
                Complete = true, Config = new() { HttpPort = OrchPort, HttpsPort = OrchPort + 1 },
                Routes = [new() { ServiceId = service, ServiceName = "echo", Tcp = [route] }],
                Backends = [new() { ServiceId = service, Backends = [new() { Address = "127.0.0.1" }] }],
                Certificates = [new() { Host = "localhost", Chain = Read("member.pem"), Key = Read("member-key.pem") }],
            },
            CancellationToken.None);
        return server;

        string Read(string name) => File.ReadAllText(Path.Combine(folder, name));
    }

    private static async Task CompareAsync((BenchServer, int)[] proxies, EchoLoad load, EchoShape shape, int rounds, int seconds)
    {
        var runs = Array.ConvertAll(proxies, _ => new List<(double Rate, double Cpu)>());
        for (var round = -1; round < rounds; round++)
        {
            foreach (var ((server, port), own) in proxies.Zip(runs))
            {
                var run = await load.MeasureAsync(port, shape, round < 0 ? WarmUpSeconds : seconds, () => CpuTime.ReadSeconds(server.Pid));
                if (round >= 0)
                    own.Add(run);
            }
        }

        Console.WriteLine($"{shape.Name}, medians of {rounds} rounds: echoed messages and MB a second, µs of CPU a message");
        foreach (var ((server, _), own) in proxies.Zip(runs))
        {
            var (rate, cpu) = (BenchReport.Median([.. own.Select(run => run.Rate)]), BenchReport.Median([.. own.Select(run => run.Cpu)]));
            Console.WriteLine($"  {server.Name,-10} {rate,10:N0} {rate * shape.MessageBytes / 1e6,8:F1} {cpu,8:F2}");
        }

        var pairs = runs[0].Zip(runs[1]).ToList();
        Console.WriteLine(
            $"  orch to Traefik: {BenchReport.Median([.. pairs.Select(pair => pair.First.Rate / pair.Second.Rate)]):F2} by the second, "
            + $"{BenchReport.Median([.. pairs.Select(pair => pair.Second.Cpu / pair.First.Cpu)]):F2} by the second of CPU");
    }
}
