using System.Diagnostics;
using System.Globalization;
using Orchestrator.Proxy;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>
/// The proxy beside Traefik, Caddy and nginx. The proxies have the first CPU and take turns in every round; the backend and wrk share the
/// second. Two more of orch's proxies have 10,000 routes: one as hosts, and one as paths of a single host. With
/// <c>ORCH_RELEASED_BINARY</c>, that version takes part too. Then orch and Traefik are compared with their access logs, and with
/// compression.
/// </summary>
internal static class ProxyBench
{
    private const int ManyRoutes = 10_000;

    /// <summary>An idle proxy returns its memory at its second look, and it looks every two seconds.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    internal static async Task<int> RunAsync(string[] arguments) => arguments switch
    {
        ["probe", .. var addresses] => await RouteChangeBench.ProbeAsync(addresses),
        ["tcp", .. var numbers] => await TcpRouteBench.RunAsync(numbers),
        ["changes"] => await RouteChangeBench.RunAsync(),
        ["requests" or "beside", ..] when !NetworkIsolation.IsInside => await NetworkIsolation.RunAsync(["proxy", .. arguments]),
        ["requests", .. var rest] => await MeasureAsync(Array.ConvertAll(rest, text => int.Parse(text, CultureInfo.InvariantCulture))),
        ["beside", var portable, var rounds] => await CompareFormsAsync(portable, int.Parse(rounds, CultureInfo.InvariantCulture)),
        _ => await RunAsync(["requests", .. arguments]) is not 0 and var failed ? failed : await RouteChangeBench.RunAsync(),
    };

    /// <param name="numbers">The rounds, and the seconds of each.</param>
    private static async Task<int> MeasureAsync(int[] numbers)
    {
        var (rounds, seconds) = (numbers is [var count, ..] ? count : 5, numbers is [_, var length] ? length : 2);
        var (folder, servers) = (Directory.CreateTempSubdirectory("orch-bench-").FullName, new List<BenchServer>());
        try
        {
            using var certificates = new BenchCertificates(folder);
            using var backend = PeerProxies.Backend(folder) ?? throw new InvalidOperationException("the backend needs nginx on PATH");
            await backend.WaitForPortAsync();
            await StartOrchAsync(servers, new("orch"), folder);
            if (Environment.GetEnvironmentVariable("ORCH_RELEASED_BINARY") is { Length: > 0 } released)
                await StartOrchAsync(servers, new("orch, released") { Program = released }, folder);
            await StartOrchAsync(servers, new("orch, 10,000 hosts") { Others = Many(i => new() { Host = $"h{i}.shop.test" }) }, folder);
            await StartOrchAsync(
                servers, new("orch, 10,000 paths") { Others = Many(i => new() { Host = "localhost", Path = $"/p{i}" }) }, folder);
            foreach (var start in new[] { PeerProxies.Traefik, PeerProxies.Caddy, PeerProxies.Nginx })
            {
                if (start(folder) is { } peer)
                    servers.Add(peer);
                else
                    Console.WriteLine($"{start.Method.Name} is not on PATH, so it is left out");
                await servers[^1].WaitForPortAsync();
            }

            await Task.Delay(IdleTime, TimeProvider.System);
            var fresh = servers.ConvertAll(server => server.OwnMemory);
            foreach (var scheme in new[] { "http", "https" })
                await CompareAsync(servers, new(scheme, "/p5000x/item", rounds, seconds), folder);
            await Task.Delay(IdleTime, TimeProvider.System);
            Console.WriteLine("own memory when idle, MiB: before the load, after it");
            foreach (var (server, before) in servers.Zip(fresh))
                Console.WriteLine($"  {server.Name,-20} {before,6:F1} {server.OwnMemory,6:F1}");
            foreach (var feature in new[] { ProxyFeature.AccessLog, ProxyFeature.Compression })
            {
                await StartOrchAsync(servers, new($"orch, {feature}") { Feature = feature }, folder);
                if (PeerProxies.TraefikWith(folder, 8100 + (2 * servers.Count), feature) is not { } traefik)
                    break;
                servers.Add(traefik);
                await traefik.WaitForPortAsync();
                var path = feature == ProxyFeature.Compression ? "/page.html" : "/item";
                foreach (var scheme in new[] { "http", "https" })
                    await CompareAsync(servers[^2..], new(scheme, path, rounds, seconds), folder);
            }

            return 0;
        }
        finally
        {
            servers.ForEach(server => server.Dispose());
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<int> CompareFormsAsync(string portable, int rounds)
    {
        var (folder, servers) = (Directory.CreateTempSubdirectory("orch-bench-").FullName, new List<BenchServer>());
        try
        {
            using var certificates = new BenchCertificates(folder);
            using var backend = PeerProxies.Backend(folder) ?? throw new InvalidOperationException("the backend needs nginx on PATH");
            await backend.WaitForPortAsync();
            await StartOrchAsync(servers, new("portable") { Program = portable }, folder);
            await StartOrchAsync(servers, new("native"), folder);

            // The portable proxy compiles its frequent methods again during its first seconds under load, on its only CPU.
            foreach (var scheme in new[] { "http", "https" })
                await CompareAsync(servers, new(scheme, "/item", rounds, Seconds: 2) { WarmUpSeconds = 5 }, folder);
            return 0;
        }
        finally
        {
            servers.ForEach(server => server.Dispose());
            Directory.Delete(folder, recursive: true);
        }
    }

    private static HttpRoute[] Many(Func<int, HttpRoute> route) => [.. Enumerable.Range(1, ManyRoutes - 1).Select(route)];

    /// <summary>Starts a proxy with the measured route and a service for each other one, and prints the time of one change.</summary>
    private static async Task StartOrchAsync(List<BenchServer> servers, OrchOptions options, string folder)
    {
        var (name, port) = (options.Name, 8100 + (2 * servers.Count));
        var directory = Path.Combine(folder, $"proxy-{port}");
        var server = BenchServer.Start(name, port, 0, folder, options.Program, "proxy", "--dir", directory)
            ?? throw new InvalidOperationException($"{options.Program} does not exist");
        servers.Add(server);
        var client = new ProxyClient(directory, TimeProvider.System);
        await server.WaitAsync(async () => await client.StatusAsync(CancellationToken.None) is not null);
        HttpRoute measured =
            new() { Host = "localhost", Schemes = RouteSchemes.Both, Compress = options.Feature == ProxyFeature.Compression };
        var table = Services([measured, .. options.Others]) with
        {
            Complete = true,
            Config = new() { HttpPort = port, HttpsPort = port + 1, AccessLog = options.Feature == ProxyFeature.AccessLog },
            Certificates = [new() { Host = "localhost", Chain = Read(folder, "member.pem"), Key = Read(folder, "member-key.pem") }],
        };
        await client.ApplyAsync(table, CancellationToken.None);
        var times = new List<double>();
        for (var i = 0; i < 21; i++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System);
            var began = Stopwatch.GetTimestamp();
            await client.ApplyAsync(new() { Routes = [table.Routes[^1]], Backends = [table.Backends[^1]] }, CancellationToken.None);
            times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        Console.WriteLine($"{name,-22} a change of one service: {BenchReport.Row(times, "ms")}");
    }

    private static string Read(string folder, string name) => File.ReadAllText(Path.Combine(folder, name));

    private static ProxyChanges Services(HttpRoute[] routes) => new()
    {
        Routes =
        [
            .. routes.Select((route, i) => new ServiceRoutes { ServiceId = new($"{i:D25}"), ServiceName = $"web{i}", Routes = [route] }),
        ],
        Backends =
        [
            .. routes.Select((_, i) => new RouteBackends
            {
                ServiceId = new($"{i:D25}"),
                Backends = [new() { Address = $"127.0.{i / 250}.{(i % 250) + 1}", Port = PeerProxies.BackendPort }],
            }),
        ],
    };

    private static async Task CompareAsync(List<BenchServer> servers, Load load, string folder)
    {
        var (scheme, path, rounds, seconds) = load;
        var runs = servers.ConvertAll(_ => new List<WrkRun>());
        for (var round = -1; round < rounds; round++)
        {
            foreach (var (server, own) in servers.Zip(runs))
            {
                // The first round warms up. The path is as long as most of the 10,000, so their lookup takes all its steps.
                var run = await WrkRun.MeasureAsync(server, server.Url(scheme) + path, round < 0 ? load.WarmUpSeconds : seconds, folder);
                if (round >= 0)
                    own.Add(run);
            }
        }

        Console.WriteLine(
            $"{scheme}, medians of {rounds} rounds: requests a second, p99 in ms, µs of CPU a request, the first one's rate to this one's");
        foreach (var (server, own) in servers.Zip(runs))
        {
            var ratio = BenchReport.Median([.. runs[0].Zip(own, (ours, theirs) => ours.Rate / theirs.Rate)]);
            Console.WriteLine(
                $"  {server.Name,-20} {Median(r => r.Rate),8:N0} {Median(r => r.P99),7:F2} {Median(r => r.Cpu),7:F1} {ratio,6:F2}");

            double Median(Func<WrkRun, double> figure) => BenchReport.Median([.. own.Select(figure)]);
        }
    }

    private sealed record Load(string Scheme, string Path, int Rounds, int Seconds)
    {
        internal int WarmUpSeconds { get; init; } = 1;
    }

    /// <summary>The settings of one of orch's proxies.</summary>
    private sealed record OrchOptions(string Name)
    {
        internal string Program { get; init; } = OrchBinary.Path;

        /// <summary>The routes beside the measured one.</summary>
        internal HttpRoute[] Others { get; init; } = [];

        internal ProxyFeature Feature { get; init; }
    }
}
