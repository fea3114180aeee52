using System.Text.Json;

namespace Orchestrator.Tests.Support;

/// <summary>A fixture of several hosts on one switch, with queries about their cluster.</summary>
internal sealed class ClusterWorld : IAsyncDisposable
{
    private readonly HostSwitch wire;
    private readonly IDisposable admission;

    private ClusterWorld(HostSwitch wire, IDisposable admission)
    {
        this.wire = wire;
        this.admission = admission;
    }

    internal List<OrchHost> Hosts { get; } = [];

    internal OrchHost this[int host] => Hosts[host];

    /// <summary>Hosts that are in no cluster yet.</summary>
    internal static async Task<ClusterWorld> StartAsync(int hosts)
    {
        Assert.SkipWhen(OrchHost.SkipReason is not null, OrchHost.SkipReason ?? "");
        var world = new ClusterWorld(await HostSwitch.StartAsync(), await LabBudget.Machine.AdmitAsync(hosts));
        try
        {
            for (var i = 0; i < hosts; i++)
                world.Hosts.Add(await OrchHost.StartAsync(world.wire));
            return world;
        }
        catch
        {
            await world.DisposeAsync();
            throw;
        }
    }

    /// <summary>A cluster of so many managers and workers, in that order.</summary>
    internal static async Task<ClusterWorld> StartAsync(int managers, int workers)
    {
        var world = await StartAsync(managers + workers);
        try
        {
            (await world[0].OrchAsync("swarm", "init")).Succeeded();
            for (var i = 1; i < managers + workers; i++)
                (await world.JoinAsync(i, i < managers ? "manager" : "worker")).Succeeded();
            return world;
        }
        catch
        {
            await world.DisposeAsync();
            throw;
        }
    }

    /// <summary>Joins by a token that the first host gives.</summary>
    internal async Task<ShellResult> JoinAsync(int host, string role, int through = 0) =>
        await this[host].OrchAsync("swarm", "join", "--token", await TokenAsync(role, through), $"{this[through].Address}:2377");

    internal async Task<string> TokenAsync(string role, int from = 0) =>
        (await this[from].OrchAsync("swarm", "join-token", "-q", role)).Succeeded().Output.Trim();

    /// <summary>Gives every host the image that services run.</summary>
    internal async Task LoadBusyboxAsync()
    {
        var archive = Path.Combine(this[0].Root, "busybox.tar");
        await File.WriteAllBytesAsync(archive, TestImages.Busybox());
        foreach (var host in Hosts)
            (await host.OrchAsync("load", "-i", archive)).Succeeded();
    }

    /// <summary>The node's id as its host reports it.</summary>
    internal async Task<string> NodeAsync(int host) =>
        (await this[host].GetAsync("/info")).GetProperty("Swarm").GetProperty("NodeID").GetString()!;

    /// <summary>The Raft member number of a host's manager; null: the host is no manager.</summary>
    internal ulong? Number(int host)
    {
        using var identity = JsonDocument.Parse(File.ReadAllBytes($"{this[host].Root}/data/swarm/node.json"));
        return identity.RootElement.TryGetProperty("Member", out var number) && number.ValueKind == JsonValueKind.Number
            ? number.GetUInt64()
            : null;
    }

    /// <summary>The state and manager status of every node, by host, as one manager reports them.</summary>
    internal async Task<string> NodeStatesAsync(int from = 0)
    {
        var nodes = await this[from].GetAsync("/nodes");
        if (nodes.ValueKind != JsonValueKind.Array)
            return nodes.ToString();
        var by = nodes.EnumerateArray().ToDictionary(n => n.GetProperty("ID").GetString()!, Words);
        var ordered = new List<string>();
        for (var i = 0; i < Hosts.Count; i++)
            ordered.Add(by.GetValueOrDefault(await NodeAsync(i), "-"));
        return string.Join(" ", ordered);
    }

    /// <summary>Waits for these node states, but another manager may lead.</summary>
    internal Task<string> EventuallyAsync(string expected, int from = 0) =>
        Shell.EventuallyAsync($"the nodes as '{expected}'", () => NodeStatesAsync(from),
            s => s == expected || (Managers(s) is { } seen && seen == Managers(expected)));

    private static string? Managers(string expected) => AnyLeader.In(expected, "ready/leader", "ready/reachable");

    /// <summary>Nodes on which a service's tasks run, by host, so many on each.</summary>
    internal async Task<string> SpreadAsync(string service, int from = 0)
    {
        var filter = Uri.EscapeDataString($$"""{"service":["{{service}}"],"desired-state":["running"]}""");
        var tasks = await this[from].GetAsync($"/tasks?filters={filter}");
        if (tasks.ValueKind != JsonValueKind.Array)
            return tasks.ToString();
        var running = tasks.EnumerateArray().Where(t => t.GetProperty("Status").GetProperty("State").GetString() == "running")
            .Select(t => t.GetProperty("NodeID").GetString()).ToList();
        var counts = new List<int>();
        for (var i = 0; i < Hosts.Count; i++)
        {
            var node = await NodeAsync(i);
            counts.Add(running.Count(n => n == node));
        }

        return string.Join(" ", counts);
    }

    internal Task<string> SpreadEventuallyAsync(string service, string spread, int from = 0) =>
        Shell.EventuallyAsync($"the tasks of {service} as '{spread}'", () => SpreadAsync(service, from), s => s == spread);

    internal Task CutAsync(int host) => wire.CutAsync(this[host].Link);

    internal Task HealAsync(int host) => wire.HealAsync(this[host].Link);

    public async ValueTask DisposeAsync()
    {
        try
        {
            await Task.WhenAll(Hosts.Select(h => h.DisposeAsync().AsTask()));
        }
        finally
        {
            admission.Dispose();
            await wire.DisposeAsync();
        }
    }

    private static string Words(JsonElement node)
    {
        var state = node.GetProperty("Status").GetProperty("State").GetString();
        if (!node.TryGetProperty("ManagerStatus", out var manager))
            return state!;
        return manager.TryGetProperty("Leader", out var leads) && leads.GetBoolean()
            ? $"{state}/leader"
            : $"{state}/{manager.GetProperty("Reachability").GetString()}";
    }
}
