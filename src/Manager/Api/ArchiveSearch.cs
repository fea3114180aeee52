using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>One node's part of an <see cref="ArchiveSearch"/>.</summary>
internal sealed record NodeArchive(Node Node, ArchiveQuery Query)
{
    internal ArchiveSummary Summary { get; init; } = new();

    /// <summary>The reason why the node's logs are not known, as the predicate of a sentence about the node.</summary>
    internal string? Problem { get; init; }
}

/// <summary>
/// Finds the logs of tasks that have no record. The cluster does not remember where those tasks ran, so a search costs one call for each
/// node, whatever the number of tasks.
/// </summary>
internal sealed class ArchiveSearch(RunningManager manager)
{
    /// <summary>Each call costs a TLS handshake.</summary>
    private const int MaxParallel = 64;

    /// <param name="queryFor">The query for one node.</param>
    internal async Task<IReadOnlyList<NodeArchive>> AskAsync(
        IEnumerable<Node> nodes, Func<Node, ArchiveQuery> queryFor, CancellationToken stop)
    {
        using var slots = new SemaphoreSlim(MaxParallel);
        return await Task.WhenAll(nodes.Select(node => AskAsync(new(node, queryFor(node) with { Node = node.Id }), slots, stop)));
    }

    /// <summary>The nodes that may have run the service's tasks in the period.</summary>
    internal static IEnumerable<Node> Candidates(ClusterState state, DateTimeOffset since) =>
        state.Nodes.Values.Where(node => node.Description is not null
            && !(node.Status.State == NodeState.Down && node.Status.SilentSince < since));

    /// <summary>Yields a node's lines with tasks that have what clients ask about a line's task.</summary>
    internal async IAsyncEnumerable<TaskLine> ReadAsync(
        NodeArchive archive, Service service, [EnumeratorCancellation] CancellationToken stop)
    {
        var tasks = new Dictionary<TaskId, ServiceTask>();
        await foreach (var (archived, record) in manager.ArchivedLogs.ReadAsync(archive.Query, stop))
        {
            if (!tasks.TryGetValue(archived.Id, out var task))
                tasks[archived.Id] = task = Rebuild(archived, service, archive.Node.Id);
            yield return new(task, record);
        }
    }

    /// <summary>The task's own spec is no longer known. Clients read only from it whether the log has frames.</summary>
    internal static ServiceTask Rebuild(ArchivedTask archived, Service service, NodeId node)
    {
        var task = new ServiceTask
        {
            Id = archived.Id, ServiceId = service.Id, ServiceName = service.Spec.Name, Slot = archived.Slot, NodeId = node,
            Spec = new() { ContainerSpec = new() { Tty = service.Spec.TaskTemplate.ContainerSpec?.Tty ?? false } },
            JobIteration = archived.Iteration > 0 ? new(archived.Iteration) : null,
            DesiredState = TaskState.Remove, Status = new() { State = TaskState.Remove, Message = "only its log is kept" },
        };
        return task with { Name = TaskText.Name(task) };
    }

    private async Task<NodeArchive> AskAsync(NodeArchive asked, SemaphoreSlim slots, CancellationToken stop)
    {
        if (asked.Node.Id != manager.Self && asked.Node.Status.State == NodeState.Down)
            return asked with { Problem = "down" };
        if (asked.Node.Id != manager.Self && asked.Node.Description is { IsBehindNat: true, WireGuard: null })
            return asked with { Problem = "behind NAT" };
        await slots.WaitAsync(stop);
        try
        {
            return asked with { Summary = await manager.ArchivedLogs.DescribeAsync(asked.Query, stop) };
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            return asked with { Problem = failure is NodeSilentException ? "unreachable" : $"failing ({failure.Message})" };
        }
        finally
        {
            slots.Release();
        }
    }
}
