using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>
/// A lab of three managers with 10,000 routes: the time from the request that gives a service a new host name until its task has responded
/// through each node's proxy.
/// </summary>
internal static class RouteChangeBench
{
    private const int Hosts = 3;
    private const int Services = 1_000;
    private const int RoutesEach = 10;
    private const int Changes = 21;

    internal static async Task<int> RunAsync()
    {
        await using var lab = await BenchLab.UpAsync(Hosts, managers: Hosts);
        var api = lab.Driver("host1");
        await Parallel.ForAsync(0, Services, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (service, _) =>
            await api.PostAsync(
                "services/create", Spec($"other{service}", 0, Enumerable.Range(0, RoutesEach).Select(i => $"h{service}-{i}.shop.test"))));
        await api.PostAsync("services/create", Spec("web", 1, ["first.test"]));
        var addresses = await Task.WhenAll(lab.Managers.Select(lab.AddressAsync));
        var command = lab.Inside("switch", [.. NetworkIsolation.Self, "proxy", "probe", .. addresses]);
        using var probe = Process.Start(new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
        })!;
        try
        {
            await probe.StandardInput.WriteLineAsync("first.test");
            await ReadTimestampAsync(probe);
            var times = new List<double>();
            for (var change = 0; change < Changes; change++)
                times.Add(await ChangeAsync(api, probe, $"web{change}.test"));
            Console.WriteLine(
                $"{Services * RoutesEach:N0} routes, a new one is served by all {Hosts} nodes: {BenchReport.Row(times, "ms")}");
            return 0;
        }
        finally
        {
            probe.StandardInput.Close();
            await probe.WaitForExitAsync();
        }
    }

    /// <summary>Runs at the lab's switch. For each host name that it reads, it prints the time by which all nodes have served it.</summary>
    internal static async Task<int> ProbeAsync(string[] addresses)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        while (await Console.In.ReadLineAsync() is { } host)
        {
            using var deadline = new CancellationTokenSource(BenchLab.Timeout, TimeProvider.System);
            await Task.WhenAll(addresses.Select(async address =>
            {
                while (!await IsServedAsync(http, address, host, deadline.Token))
                    await Task.Delay(TimeSpan.FromMilliseconds(2), TimeProvider.System, deadline.Token);
            }));
            Console.WriteLine(Stopwatch.GetTimestamp());
        }

        return 0;
    }

    private static async Task<double> ChangeAsync(EngineDriver api, Process probe, string host)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System);
        var version = (await api.GetAsync("services/web"))["Version"]!["Index"]!.GetValue<ulong>();
        await probe.StandardInput.WriteLineAsync(host);
        var began = Stopwatch.GetTimestamp();
        await api.PostAsync($"services/web/update?version={version}", Spec("web", 1, [host]));
        return Stopwatch.GetElapsedTime(began, await ReadTimestampAsync(probe)).TotalMilliseconds;
    }

    private static async Task<long> ReadTimestampAsync(Process probe) => long.Parse(
        await probe.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("a node does not serve the route"),
        CultureInfo.InvariantCulture);

    private static async Task<bool> IsServedAsync(HttpClient http, string address, string host, CancellationToken stop)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{address}/") { Headers = { Host = host } };
            using var response = await http.SendAsync(request, stop);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false; // the node's proxy has not started yet
        }
    }

    private static JsonObject Spec(string name, int replicas, IEnumerable<string> hosts) => new()
    {
        ["Name"] = name,
        ["Labels"] = new JsonObject
        {
            ["orch.routes"] = string.Join(' ', hosts.Select(host => $"http://{host}")), ["orch.routes.port"] = "80",
        },
        ["TaskTemplate"] = new JsonObject
        {
            ["ContainerSpec"] = new JsonObject
            {
                ["Image"] = "busybox:latest", ["Init"] = true,
                ["Command"] = new JsonArray("sh", "-c", "mkdir /www; hostname >/www/index.html; exec busybox httpd -f -p 80 -h /www"),
            },
        },
        ["Mode"] = new JsonObject { ["Replicated"] = new JsonObject { ["Replicas"] = replicas } },
    };
}
