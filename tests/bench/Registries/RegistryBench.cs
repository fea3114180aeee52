using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Registries;

/// <summary>
/// The cluster's registry (one node, one copy) beside Debian's <c>docker-registry</c>: the same client pushes and pulls an image of eight
/// layers over TLS, in turn, in one run. The ratio counts: both share the machine with whatever else runs.
/// </summary>
internal static class RegistryBench
{
    private const int Layers = 8;

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 5;
        var megabytes = arguments.Length > 1 ? int.Parse(arguments[1], CultureInfo.InvariantCulture) : 25;
        await using var both = await RegistryPair.StartAsync();
        List<double>[] push = [[], []], pull = [[], []], many = [[], []];
        for (var round = -1; round < rounds; round++)
        {
            var layers = Enumerable.Range(0, Layers).Select(_ => RandomNumberGenerator.GetBytes(megabytes << 20)).ToList();
            foreach (var (i, target) in both.Targets.Index())
            {
                var pushed = await TimeAsync(() => target.PushAsync(layers));
                var pulled = await TimeAsync(() => target.PullAsync());
                var small = await TimeAsync(
                    () => Parallel.ForAsync(
                        0, 200, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, _) => await target.ManifestAsync()));
                if (round < 0)
                    continue; // warm-up
                push[i].Add(pushed);
                pull[i].Add(pulled);
                many[i].Add(small);
            }
        }

        var size = $"{Layers} layers of {megabytes} MB";
        BenchReport.Print($"push, {size}", "orch", push[0], "registry", push[1], "ms");
        BenchReport.Print($"pull, {size}", "orch", pull[0], "registry", pull[1], "ms");
        BenchReport.Print("200 manifests by tag, 16 at once", "orch", many[0], "registry", many[1], "ms");
        await PullUnchangedAsync(both.Orch, both.Peer);
        return 0;
    }

    /// <summary>Pulls the same tag again and again, and counts what the registry was asked.</summary>
    private static async Task PullUnchangedAsync(PeerDaemon orch, PeerDaemon registry)
    {
        const int Pulls = 100;
        var name = $"127.0.0.1:{RegistryPair.PeerPort}/unchanged";
        using (var api = new EngineDriver(orch.Socket))
            await api.ImportAsync(ServiceStart.Busybox(), name);
        await RegistryPair.OrchAsync(orch, "push", $"{name}:latest");
        await RegistryPair.OrchAsync(orch, "pull", $"{name}:latest");
        var before = Calls(registry).Count;
        for (var pull = 0; pull < Pulls; pull++)
            await RegistryPair.OrchAsync(orch, "pull", $"{name}:latest");
        var calls = Calls(registry).Skip(before).ToList();
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{Pulls} pulls of an unchanged tag: {calls.Count} requests, {calls.Count(c => c.Method == "GET" && c.Path.Contains("/manifests/", StringComparison.Ordinal))} of them GETs of manifests, {calls.Where(c => c.Method == "GET").Sum(c => c.Bytes)} bytes of bodies"));
    }

    /// <summary>The registry's log: <c>… "GET /v2/ HTTP/1.1" 200 2 …</c></summary>
    private static List<(string Method, string Path, long Bytes)> Calls(PeerDaemon registry) =>
    [
        .. registry.Log.Split('\n').Select(line => line.Split('"')).Where(parts => parts.Length > 2).Select(parts =>
        {
            var (request, response) = (parts[1].Split(' '), parts[2].Trim().Split(' '));
            return (request[0], request.Length > 1 ? request[1] : "",
                response.Length > 1 && long.TryParse(response[1], CultureInfo.InvariantCulture, out var bytes) ? bytes : 0);
        }).Where(call => call.Item2.StartsWith("/v2/", StringComparison.Ordinal)),
    ];

    private static async Task<double> TimeAsync(Func<Task> act)
    {
        var began = Stopwatch.GetTimestamp();
        await act();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }
}
