using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The leader and the nodes, which take turns in virtual time. Nothing happens between two calls.</summary>
internal sealed class SimulatedCluster
{
    private static readonly TimeSpan BusyTick = TimeSpan.FromMilliseconds(100), IdleTick = TimeSpan.FromSeconds(1);

    internal SimulatedCluster(string root, FileImages images, int workers)
    {
        (Root, Images, Leader) = (root, images, new(workers));
        Hosts = [.. Leader.State.Nodes.Values.Select(node => new SimulatedHost(this, node.Id))];
    }

    internal string Root { get; }

    /// <summary>The paths of the hosts. Below <c>/dev</c> they would count as the system's.</summary>
    internal string HostPaths => Path.Join(Path.GetTempPath(), Path.GetFileName(Root));

    /// <summary>All nodes share them.</summary>
    internal FileImages Images { get; }

    internal SimulatedLeader Leader { get; }

    internal SimulatedRegistry Registry { get; } = new();

    internal VolumeCopies Copies => field ??= new($"{Root}/backups");

    internal List<SimulatedHost> Hosts { get; }

    /// <summary>Every task that has to stop takes for ever to do so.</summary>
    internal bool StopsHang { get; set; }

    /// <summary>Gives the status that a node reports for a task instead of running it; null: the task runs.</summary>
    internal Func<ServiceTask, ServiceTaskStatus?> TaskFault { get; set; } = _ => null;

    /// <summary>Alters the nodes' reports on volumes.</summary>
    internal Func<VolumeReport, VolumeReport> VolumeFault { get; set; } = report => report;

    /// <summary>The last turn has changed nothing.</summary>
    internal bool IsIdle { get; private set; }

    internal async Task<IReadOnlyList<PathReport>> AskNodesAsync(IReadOnlyList<Node> nodes, PathQuery query, CancellationToken stop) =>
        await Task.WhenAll(nodes.Select(node => Hosts.Single(host => host.Id == node.Id).InspectAsync(query, stop)));

    /// <summary>Returns false if the time has passed first.</summary>
    internal async Task<bool> RunUntilAsync(Func<bool> isDone, TimeSpan limit)
    {
        IsIdle = false;
        for (var end = Leader.Now + limit; !isDone();)
        {
            if (Leader.Now >= end)
                return false;
            Leader.Now += IsIdle ? IdleTick : BusyTick;
            var before = Leader.State.Index;
            Leader.Settle();
            foreach (var host in Hosts.Where(host => host.IsOn))
                await host.StepAsync();
            Hosts.ForEach(host => host.ReconnectSharedFolders());
            IsIdle = Leader.State.Index == before;
        }

        return true;
    }
}
