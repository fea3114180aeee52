using Orchestrator.Manager.DnsRecords;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Routes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Manager.DnsRecords;

/// <summary>Three nodes with the addresses <c>192.0.2.N</c>, whose leader keeps its routes' records in a zone in memory.</summary>
internal sealed class RecordScene : IAddressSteps
{
    internal const string Host = "shop.example";

    private AddressReconciler reconciler;

    internal RecordScene()
    {
        reconciler = new(this, new(), new());
        foreach (var node in Scene.State.Nodes.Values)
        {
            Dictionary<string, string> labels = new() { [PublicAddresses.Label] = $"192.0.2.{node.Id.Value[^1]}" };
            Cluster.Do(new UpdateNode(node.Id, node.Version.Index, node.Spec with { Labels = labels }) { At = Scene.Now });
        }

        SetMode("on");
    }

    public bool HasOwnServer => false;

    internal ProblemScene Cluster { get; } = new(nodes: 3);

    internal Scene Scene => Cluster.Scene;

    internal Dictionary<string, SortedSet<string>> Zone { get; } = new(StringComparer.Ordinal);

    internal string? Failure { get; set; }

    internal int Calls { get; private set; }

    /// <summary>The last numbers of the addresses of <see cref="Host"/>.</summary>
    internal string Served => string.Concat(Find(Host).Select(address => address[^1]));

    internal ServiceId AddRoutes(params IEnumerable<string> hosts) =>
        Cluster.Create(Scene.Spec("web", 0) with
        {
            Orch = new() { Routes = [.. hosts.Select(host => new HttpRoute { Host = host, Schemes = RouteSchemes.Http })] },
        });

    internal void SetMode(string mode)
    {
        var swarm = Scene.State.Swarm!;
        var spec = swarm.Spec with { Acme = new() { Directory = "https://ca.test", DnsProvider = "ovh", DnsRecords = mode } };
        Cluster.Do(new UpdateSwarm(swarm.Version.Index, spec) { At = Scene.Now });
        ChangeLeader();
    }

    internal void ChangeLeader() => reconciler = new(this, new(), new());

    internal void RunFor(int seconds)
    {
        for (var passed = 0; passed < seconds; passed++, Scene.Advance(1))
        {
            for (var turn = 0; turn < 20; turn++)
            {
                foreach (var command in reconciler.Turn(Scene.State, Scene.Now, CancellationToken.None).Commands)
                    Cluster.Do(command);
            }
        }
    }

    public Task<AddressRecords> ObserveAsync(ClusterState state, AddressRecords records, CancellationToken stop) =>
        Task.FromResult(AddressRecordPlan.Observe(state, records, [.. Find(records.Host)], Scene.Now));

    public Task<AddressRecords> ChangeAsync(AddressRecords records, AddressChange change, CancellationToken stop)
    {
        Calls += change.Count;
        Assert.Subset(Scene.State.AddressRecords[records.Host].Pending.ToHashSet(), change.Added.Concat(change.Removed).ToHashSet());
        if (Failure is not null)
            return Task.FromResult(records with { Error = Failure });
        Find(records.Host).UnionWith(change.Added);
        Find(records.Host).ExceptWith(change.Removed);
        return Task.FromResult(AddressRecordPlan.Confirm(records, change, Scene.Now, TimeSpan.FromSeconds(30)));
    }

    private SortedSet<string> Find(string host) => Zone.TryGetValue(host, out var found) ? found : Zone[host] = new(StringComparer.Ordinal);
}
