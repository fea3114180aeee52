using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>
/// A lab of the release binary, driven by its own commands; its hosts are host1, host2, … and the first of them are managers.
/// </summary>
internal sealed class BenchLab : IAsyncDisposable
{
    /// <summary>The time that a cluster may take to recover.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly string binary;
    private readonly string name;
    private readonly string root;
    private readonly Dictionary<string, EngineDriver> drivers = [];
    private readonly int hosts;

    private BenchLab(int hosts, int managers, string binary, string name)
    {
        (this.hosts, this.binary, this.name) = (hosts, binary, name);
        root = Path.Combine(Path.GetTempPath(), string.Create(CultureInfo.InvariantCulture, $"orch-{name}-lab-{Environment.ProcessId}"));
        Managers = [.. Enumerable.Range(1, managers).Select(n => $"host{n}")];
    }

    internal IReadOnlyList<string> Managers { get; }

    internal static Task<BenchLab> UpAsync(int hosts, int managers) => UpAsync(hosts, managers, OrchBinary.Path, "bench");

    /// <param name="name">Labs that run at the same time need different names.</param>
    internal static async Task<BenchLab> UpAsync(int hosts, int managers, string binary, string name, params string[] flags)
    {
        var lab = new BenchLab(hosts, managers, binary, name);
        try
        {
            await lab.RunAsync("up", [$"{hosts}", "--managers", $"{managers}", .. flags]);
            foreach (var host in Enumerable.Range(1, hosts).Select(n => $"host{n}"))
            {
                var printed = await lab.RunAsync("env", host);
                lab.drivers[host] = new(printed.Split("unix://", 2)[1].Split(['"', '\'', ' ', '\n'], 2)[0]);
            }

            await lab.ReadyAsync();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    internal EngineDriver Driver(string host) => drivers[host];

    /// <summary>The folder of a host's data, which the host sees at the same path.</summary>
    internal string Data(string host) => Path.Combine(root, name, "hosts", host, "data");

    internal string Socket(string host) => Path.Combine(root, name, "hosts", host, "orch.sock");

    /// <summary>Runs <c>orch lab VERB</c> and returns its output.</summary>
    internal async Task<string> RunAsync(string verb, params string[] arguments)
    {
        var start = new ProcessStartInfo(binary, ["lab", verb, "--root", root, "--name", name, .. arguments])
        {
            RedirectStandardOutput = true, UseShellExecute = false,
        };
        using var process = Process.Start(start)!;
        var printed = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? printed : throw new InvalidOperationException($"orch lab {verb}: exit code {process.ExitCode}");
    }

    /// <summary>The command prefix that runs a program in a host, or outside of the cluster at the <c>switch</c>.</summary>
    internal IReadOnlyList<string> Inside(string host, IEnumerable<string> command) =>
        [binary, "lab", "exec", "--root", root, "--name", name, host, "--", .. command];

    internal async Task<string> AddressAsync(string host) =>
        (await NodesAsync()).Single(n => Name(n!) == host)!["Status"]!["Addr"]!.GetValue<string>();

    internal async Task<string> LeaderAsync()
    {
        while (true)
        {
            if ((await NodesAsync()).FirstOrDefault(n => n!["ManagerStatus"]?["Leader"]?.GetValue<bool>() is true) is { } leads)
                return Name(leads);
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        }
    }

    internal async Task<string> NodeAsync(string host) => (await NodesAsync()).Single(n => Name(n!) == host)!["ID"]!.GetValue<string>();

    internal async Task<string> HostAsync(string node) => Name((await NodesAsync()).Single(n => n!["ID"]!.GetValue<string>() == node)!);

    /// <summary>Waits until every host is ready and every manager reachable.</summary>
    /// <exception cref="TimeoutException">A node stays away, or some manager does not see another one.</exception>
    internal async Task ReadyAsync()
    {
        for (var began = Stopwatch.GetTimestamp(); ;)
        {
            var nodes = await NodesAsync();
            if (nodes.Count(n => n!["Status"]!["State"]!.GetValue<string>() == "ready") == hosts
                && nodes.Count(n => n!["ManagerStatus"]?["Reachability"]?.GetValue<string>() == "reachable") == Managers.Count)
                return;
            if (Stopwatch.GetElapsedTime(began) > Timeout)
            {
                throw new TimeoutException(
                    $"after {Timeout.TotalMinutes} minutes, the nodes are still {string.Join(", ", nodes.Select(n => $"{Name(n!)}: {n!["Status"]!["State"]}, {n["ManagerStatus"]?["Reachability"] ?? "worker"}"))}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var driver in drivers.Values)
            driver.Dispose();
        await RunAsync("down");
        if (Directory.Exists(root) && !Directory.EnumerateFileSystemEntries(root).Any())
            Directory.Delete(root);
    }

    private async Task<JsonArray> NodesAsync()
    {
        while (true)
        {
            try
            {
                return (await Driver("host1").GetAsync("nodes")).AsArray();
            }
            catch (InvalidOperationException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System); // no leader at this moment
            }
        }
    }

    private static string Name(JsonNode node) => node["Description"]!["Hostname"]!.GetValue<string>();
}
