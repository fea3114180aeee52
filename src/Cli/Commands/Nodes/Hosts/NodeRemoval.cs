using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>The steps that take a node out of its cluster. Each can be repeated.</summary>
/// <param name="name">The node's name in messages.</param>
internal sealed class NodeRemoval(Invocation call, NodeId node, string name)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(400);

    private readonly TimeProvider time = call.Shell.Time;

    private string Path => $"/nodes/{node.Value}";

    /// <summary>Moves the node's tasks and volumes away, lets it leave, and removes it.</summary>
    /// <param name="there">A client of the node's daemon. Null: the node is removed without a call to its daemon.</param>
    /// <param name="force">Does not wait for tasks and volumes.</param>
    internal async Task RetireAsync(EngineClient? there, bool force, CancellationToken stop)
    {
        await NodeCommands.ChangeAsync(call, node.Value, old => old.Spec with { Availability = NodeAvailability.Drain }, stop);
        if (!force)
            await WaitUntilEmptyAsync(stop);
        await DemoteAsync(stop);
        if (there is not null)
            await there.SendAsync(HttpMethod.Post, EngineClient.Query("/swarm/leave", ("force", "1")), stop);
        await RemoveAsync(force: true, stop);
    }

    /// <summary>If the command's own manager is this node, its context leads to another one afterwards.</summary>
    internal async Task DemoteAsync(CancellationToken stop)
    {
        await NodeCommands.ChangeAsync(
            call, node.Value, old => old.Spec.Role == NodeRole.Worker ? null : old.Spec with { Role = NodeRole.Worker }, stop);
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Timeout; await Task.Delay(PollInterval, time, stop))
        {
            try
            {
                if ((await call.Client.GetAsync<Node>(Path, stop)).ManagerStatus is null)
                    return;
            }
            catch (EngineException unavailable) when (unavailable.Status == 503)
            {
                if (call.Client.Address.Context?.Cluster?.NodeId == node.Value && call.Client.Server?.Url == call.Client.Address.Url)
                    call.Reconnect();
            }
        }

        throw new CommandException($"{name} is still a manager after {Humanized.Span(Timeout)}, so nothing was removed");
    }

    internal Task RemoveAsync(bool force, CancellationToken stop) => NodeJoin.WithLeaderAsync(time, async () =>
    {
        await call.Client.SendAsync(HttpMethod.Delete, EngineClient.Query(Path, ("force", force ? "1" : null)), stop);
        return true;
    }, stop);

    /// <summary>A move may take any time, so the limit counts only while none is under way.</summary>
    /// <exception cref="CommandException">Tasks stay, or the node has data that exists nowhere else.</exception>
    private async Task WaitUntilEmptyAsync(CancellationToken stop)
    {
        for (var movedAt = time.GetTimestamp(); time.GetElapsedTime(movedAt) < Timeout; await Task.Delay(PollInterval, time, stop))
        {
            var runsTasks = await RunsTasksAsync(stop);

            // A manager that cannot respond must not count as one without volumes.
            var volumes = await call.Client.OwnedVolumesOrFailAsync(stop);
            List<OwnedVolume> left = [.. volumes.Select(v => v.Volume).Where(volume => volume.StillNeeds(node))];
            if (left.Exists(volume => volume.Move is not null))
                movedAt = time.GetTimestamp();
            else if (!runsTasks && left.Count == 0)
                return;
            else if (!runsTasks && left.TrueForAll(volume => volume.IsActive))
                throw new CommandException($"{name} is drained, but nothing was removed: {Describe(left)}");
        }

        throw new CommandException($"{name} still has tasks or volumes after {Humanized.Span(Timeout)}, so nothing was removed. "
            + $"'orch node ps {node.Value}' lists the tasks; --force does not wait for them");
    }

    private string? Describe(List<OwnedVolume> left) => VolumeCopies.DescribeOnlyCopies(left.WithData(), node)
        ?? $"only that node has {string.Join(" and ", left.Select(volume => volume.Title))}. Copy them away, and use \"--force\"";

    private async Task<bool> RunsTasksAsync(CancellationToken stop)
    {
        var path = EngineClient.Query("/tasks", ("filters", EngineClient.Filters(Flags.Filters(null, ("node", node.Value)))));
        return (await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(path, stop)).Any(task => task.Status.State == TaskState.Running);
    }
}
