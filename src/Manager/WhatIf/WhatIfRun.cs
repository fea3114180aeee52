using Orchestrator.Manager.Standbys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.WhatIf;

/// <summary>One scenario that was played in a <see cref="VirtualCluster"/>: the input of the plans that describe its outcome.</summary>
internal sealed class WhatIfRun
{
    private readonly Dictionary<ServiceId, int> lowest = [];

    private WhatIfRun(VirtualCluster cluster, WhatIfScenario scenario, WhatIfQuorum quorum)
    {
        (Before, After, Now, Scenario, Quorum) = (cluster.Start, cluster.Start, cluster.Now, scenario, quorum);
        Leaving = [.. scenario.Nodes.SelectMany(Before.Tasks.OnNode).Where(task => task.IsLive && task.OccupiesNode)];
        Frozen = quorum.Holds ? [] : FreezeRules.ListFrozen(Before, scenario.Lost);
    }

    internal WhatIfScenario Scenario { get; }
    internal WhatIfQuorum Quorum { get; }
    internal DateTimeOffset Now { get; }
    internal ClusterState Before { get; }
    internal ClusterState After { get; private set; }

    /// <summary>The tasks on the lost and drained nodes, as they were before.</summary>
    internal IReadOnlyList<ServiceTask> Leaving { get; }

    /// <summary>The volumes on the remaining nodes that would get no lease.</summary>
    internal IReadOnlyList<OwnedVolume> Frozen { get; }

    /// <summary>Without a quorum no entry is written, so neither the operator's requests nor any turn take place.</summary>
    internal static async Task<WhatIfReport> PredictAsync(
        VirtualCluster cluster, WhatIfScenario scenario, ManagersView managers, CancellationToken stop)
    {
        var run = new WhatIfRun(cluster, scenario, scenario.CountQuorum(managers));
        run.After = VirtualCluster.Apply(run.Before, scenario.Losses(run.Now));
        run.Observe(run.After);
        if (run.Quorum.Holds)
            run.After = await cluster.RunAsync(VirtualCluster.Apply(run.After, scenario.Requests(run.After, run.Now)), run.Observe, stop);
        return WhatIfReportPlan.Plan(run);
    }

    /// <summary>Counts the serving tasks of any service, without those on nodes that are down.</summary>
    internal static Func<ServiceId, int> CountServing(ClusterState state)
    {
        var lost = state.NodeIndex.Down.Keys.SelectMany(state.Tasks.OnNode).Where(task => task.IsServing).CountBy(task => task.ServiceId)
            .ToDictionary();
        return service => state.Tasks.IndexFor(service).Counts.Serving - lost.GetValueOrDefault(service);
    }

    /// <summary>The fewest tasks that served at any time; null for a service without tasks on the scenario's nodes.</summary>
    internal int? LowestOf(ServiceId service) => lowest.TryGetValue(service, out var count) ? count : null;

    internal string Hostname(NodeId node) => VolumeReasons.Hostname(Before, node);

    /// <returns>Whether every slot that had to leave its node serves on another one, and no shared folder awaits a failover.</returns>
    private bool Observe(ClusterState state)
    {
        var serving = CountServing(state);
        foreach (var service in Leaving.Select(task => task.ServiceId).Distinct())
            lowest[service] = Math.Min(serving(service), lowest.GetValueOrDefault(service, int.MaxValue));
        var awaitsFolder = Scenario.Lost.SelectMany(state.VolumeIndex.OnNode).Select(name => state.Volumes[name])
            .Any(volume => volume.Share is not null && Scenario.Lost.Contains(volume.Primary));
        return Scenario.Scaled.Count == 0 && !awaitsFolder && Leaving.All(task => task.Slot == 0
            || (state.Tasks.InSlot(task.ServiceId, SlotId.For(task)).RemoveAll(t => !t.IsLive) is [var only]
                && only.IsServing && only.NodeId != task.NodeId));
    }
}
