using System.Net;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>Three managers as in production: <c>orch daemon</c> processes on loopback, joined by tokens, with mutual TLS.</summary>
internal sealed class LoopbackManagers : IAsyncDisposable
{
    private readonly int firstPort;
    private readonly List<PeerDaemon> daemons = [];
    private readonly List<EngineDriver> engines = [];

    private LoopbackManagers(int firstPort) => this.firstPort = firstPort;

    internal IReadOnlyList<PeerDaemon> Daemons => daemons;

    internal IReadOnlyList<EngineDriver> Engines => engines;

    /// <summary>The number of the manager that led when all three had joined, or after <see cref="KillLeaderAsync"/>.</summary>
    internal int Leader { get; private set; }

    /// <summary>The leader's API.</summary>
    internal EngineDriver Api => engines[Leader];

    /// <param name="program">The binary, with its command prefix.</param>
    /// <param name="availability">With <c>drain</c> the managers run no task.</param>
    internal static async Task<LoopbackManagers> StartAsync(int firstPort, string program, string availability)
    {
        var cluster = new LoopbackManagers(firstPort);
        try
        {
            await cluster.InitializeAsync(program, availability);
            return cluster;
        }
        catch (Exception failure)
        {
            var logs = string.Concat(cluster.daemons.Select(d => d.Log));
            await cluster.DisposeAsync();
            throw new InvalidOperationException($"orch's managers did not start: {failure.Message}\n{logs}", failure);
        }
    }

    internal string Address(int manager) => $"127.0.0.1:{firstPort + manager}";

    /// <summary>Kills the leader's process, waits until another manager leads, and returns the number of the killed one.</summary>
    internal async Task<int> KillLeaderAsync(CancellationToken stop)
    {
        var killed = Leader;
        await daemons[killed].KillAsync();
        while (Leader == killed)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, stop);
            try
            {
                Leader = FindLeader(await ReadStatusAsync((killed + 1) % 3, stop)) ?? killed;
            }
            catch (HttpRequestException failure) when (failure.StatusCode == HttpStatusCode.ServiceUnavailable)
            {
                // The election is not over.
            }
        }

        return killed;
    }

    public async ValueTask DisposeAsync()
    {
        engines.ForEach(e => e.Dispose());
        foreach (var daemon in daemons)
            await daemon.DisposeAsync();
    }

    private async Task InitializeAsync(string program, string availability)
    {
        for (var n = 0; n < 3; n++)
        {
            daemons.Add(PeerDaemon.Beside($"m{n}", $"{program} {ServiceStart.DaemonWords} --log-level warn"));
            engines.Add(new(daemons[n].Socket));
        }

        foreach (var engine in engines)
            await engine.WaitReadyAsync();
        await engines[0].PostAsync("swarm/init", Request(0));
        var token = (await engines[0].GetAsync("swarm"))["JoinTokens"]!["Manager"]!.GetValue<string>();
        for (var n = 1; n < 3; n++)
        {
            var join = Request(n);
            (join["RemoteAddrs"], join["JoinToken"]) = (new JsonArray(Address(0)), token);
            await engines[n].PostAsync("swarm/join", join);
        }

        Leader = await AwaitVotersAsync();

        JsonObject Request(int n) => new() { ["ListenAddr"] = Address(n), ["AdvertiseAddr"] = Address(n), ["Availability"] = availability };
    }

    /// <summary>Waits until all three vote, and returns the one that leads.</summary>
    private async Task<int> AwaitVotersAsync()
    {
        for (var attempt = 0; attempt < 300; attempt++)
        {
            var managers = await ReadStatusAsync(0, CancellationToken.None);
            if (FindLeader(managers) is { } leader && managers.Count(m => m.Reachability == Reachability.Reachable) == 3)
                return leader;
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        }

        throw new InvalidOperationException("three managers were not together after thirty seconds");
    }

    private async Task<List<ManagerStatus>> ReadStatusAsync(int asked, CancellationToken stop)
    {
        var filter = Uri.EscapeDataString("""{"role":["manager"]}""");
        var nodes = await engines[asked].GetAsync<IReadOnlyList<Node>>($"nodes?filters={filter}", stop);
        return [.. nodes.Select(n => n.ManagerStatus).OfType<ManagerStatus>()];
    }

    private int? FindLeader(List<ManagerStatus> managers) =>
        managers.Find(m => m.Leader)?.Addr is { } address
            ? Enumerable.Range(0, 3).First(n => Address(n) == address)
            : null;
}
