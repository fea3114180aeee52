using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords;

/// <summary>Three nodes with the addresses <c>192.0.2.N</c>, whose leader keeps its routes' records in a zone in memory.</summary>
internal sealed class RecordScene : IAddressSteps
{
    internal const string Host = "shop.example";

    private readonly IAddressSteps steps;
    private AddressReconciler reconciler;

    /// <param name="access">A provider in place of the zone in memory.</param>
    internal RecordScene(DnsAccess? access = null)
    {
        steps = access is null ? this : new AddressSteps(access, () => Scene.Now);
        reconciler = new(steps, new(), new());
        foreach (var node in Enumerable.Range(1, 3))
            Label(node, $"192.0.2.{node}");
        SetMode("on");
    }

    public bool HasOwnServer => false;

    public bool HasSlowChanges => false;

    public DateTimeOffset? PausedUntil => null;

    internal ProblemScene Cluster { get; } = new(nodes: 3);

    internal Scene Scene => Cluster.Scene;

    internal Dictionary<string, SortedSet<string>> Zone { get; } = new(StringComparer.Ordinal);

    internal string? Failure { get; set; }

    internal int Calls { get; private set; }

    /// <summary>The last numbers of the addresses of <see cref="Host"/>.</summary>
    internal string Served => string.Concat(Find(Host).Select(address => address[^1]));

    internal ServiceId AddRoutes(params string[] hosts) => AddRoutes("web", hosts.AsEnumerable());

    internal ServiceId AddRoutes(string service, IEnumerable<string> hosts) =>
        Cluster.Create(Scene.Spec(service, 0) with
        {
            Orch = new() { Routes = [.. hosts.Select(host => new HttpRoute { Host = host, Schemes = RouteSchemes.Http })] },
        });

    /// <param name="address">Null removes the label.</param>
    internal void Label(int number, string? address)
    {
        var (node, labels) = (Scene.State.Nodes[new($"node-{number}")], new Dictionary<string, string>(StringComparer.Ordinal));
        if (address is not null)
            labels[PublicAddressLabel.Key] = address;
        Cluster.Do(new UpdateNode(node.Id, node.Version.Index, node.Spec with { Labels = labels }) { At = Scene.Now });
    }

    /// <summary>The node loses its label, and advertises <c>10.0.0.N</c>.</summary>
    internal void MakePrivate(int node)
    {
        Label(node, null);
        Cluster.Do(new RegisterNode(new($"node-{node}"), Scene.NodeOf(node).Description!, $"10.0.0.{node}") { At = Scene.Now });
    }

    internal void SetMode(string mode)
    {
        var swarm = Scene.State.Swarm!;
        var spec = swarm.Spec with { Acme = new() { Directory = "https://ca.test", DnsProvider = "ovh", DnsRecords = mode } };
        Cluster.Do(new UpdateSwarm(swarm.Version.Index, spec) { At = Scene.Now });
        ChangeLeader();
    }

    internal void ChangeLeader() => reconciler = new(steps, new(), new());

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

    /// <summary>For a provider, whose steps end later.</summary>
    internal async Task RunAsync(int seconds = 1)
    {
        for (var passed = 0; passed < seconds; passed++, Scene.Advance(1))
        {
            for (var turn = 0; turn < 8; turn++)
            {
                foreach (var command in reconciler.Turn(Scene.State, Scene.Now, CancellationToken.None).Commands)
                    Cluster.Do(command);
                await Task.WhenAll(reconciler.Running);
            }
        }
    }

    public Task<AddressRecords> ObserveAsync(ClusterState state, AddressRecords records, CancellationToken stop)
    {
        var found = new FoundAddresses([.. Find(records.Host)]) { IsResolved = Find(records.Host).Count > 0 };
        return Task.FromResult(found.Addresses.Count == 0 && AddressRecordPlan.FindWildcard(state, records.Host) is not null
            ? new() { Host = records.Host }
            : AddressRecordPlan.Observe(state, records, found, Scene.Now) with { IsPublicZone = true });
    }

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
