using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Agent.OneOffs;

/// <summary>The parts of a host that one-off commands use.</summary>
internal sealed record OneOffServices(
    ContainerHost Containers, TaskImages Images, VolumeStore Volumes, VolumeAgent OwnedVolumes, AttachedContainers Attached);

/// <summary>
/// Runs one-off commands. Each has a container that is no task and lasts as long as its client's connection. To networks and owned volumes
/// it is a container that was started by hand: leases freeze it, a failover kills it, and a move waits for it.
/// </summary>
public sealed class OneOffRunner
{
    /// <summary>The exit code when the command could not be run, as of <c>orch run</c>.</summary>
    private const int Failed = 125;

    /// <summary>The time between the signal and the kill of a command whose client is gone.</summary>
    internal static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private readonly OneOffServices services;
    private readonly ContainerHost containers;
    private readonly LoopServices loop;
    private volatile bool isClosed;

    internal OneOffRunner(OneOffServices services, LoopServices loop) =>
        (this.services, containers, this.loop) = (services, services.Containers, loop);

    /// <summary>Whether the node takes commands.</summary>
    public bool IsOpen => !isClosed;

    /// <summary>Call it before <see cref="RemoveAllAsync"/>, so that the clients learn why their commands end.</summary>
    internal void Close() => isClosed = true;

    /// <summary>Kills and removes the containers of all commands: at a daemon's start, and when the node shuts down or leaves.</summary>
    internal static async Task RemoveAllAsync(ContainerHost containers, LoopWork work, CancellationToken stop)
    {
        foreach (var found in containers.Snapshots().Where(found => TaskLabels.IsOneOff(found.Container)))
            await work.TryAsync($"removing container {found.Container.Name}", () => RemoveAsync(containers, found.Id), stop);
    }

    /// <summary>The client gets the exit code after the container has released its volumes and addresses.</summary>
    /// <param name="stop">The daemon stops, or the node leaves its cluster.</param>
    public async Task RunAsync(OneOffOrder order, RelayChannel client, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop, client.Closed);
        var (code, error) = (Failed, (string?)null);
        try
        {
            var exit = await ExecuteAsync(order, client, ends.Token);
            (code, error) = (exit.StatusCode, exit.Error?.Message);
        }
        catch (Exception failure) when (!LoopWork.EndsProcess(failure))
        {
            code = failure is ContainerStartException { ExitCode: 126 or 127 } start ? start.ExitCode : Failed;
            error = stop.IsCancellationRequested ? $"the command was killed: the daemon of node {Environment.MachineName} stops"
                : failure is ContainerNotFoundException ? $"the command was killed on node {Environment.MachineName}"
                : failure.Message;
        }

        if (isClosed && code != 0)
            (code, error) = (Failed, $"the command was killed: node {Environment.MachineName} shuts down or leaves the cluster");
        await new LoopWork("one-off commands", loop.Time, loop.Log).TryAsync(
            $"removing container {order.Name}", () => RemoveAsync(containers, order.Name), CancellationToken.None,
            failure => error ??= $"container {order.Name} is left on node {Environment.MachineName}: {failure.Message}");
        containers.Claims.Remove(order.Assignment.Task.Id);
        await services.Attached.FlushAsync(ends.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await client.ExitAsync(code, error, loop.Time, stop);
    }

    private static async Task RemoveAsync(ContainerHost containers, string reference)
    {
        try
        {
            await containers.RemoveAsync(reference, new() { Force = true, Volumes = true }, CancellationToken.None);
        }
        catch (ContainerNotFoundException)
        {
            // The container was never created, or an operator has removed it.
        }
    }

    private async Task<ContainerWaitReply> ExecuteAsync(OneOffOrder order, RelayChannel client, CancellationToken stop)
    {
        foreach (var notice in order.Notices)
            await client.SendAsync(RelayFrameKind.Notice, text: notice);
        var request = OneOffContainerPlan.Build(order, Environment.MachineName);
        var payloads = NodePayloads.None.With(order.Secrets, order.Configs);
        var files = TaskFilesPlan.Build(order.Assignment, payloads, Environment.MachineName);
        containers.Claims.Add(order.Assignment.Task.Id, request.Image ?? "", []);
        await FetchImageAsync(order, client, stop);
        DemandVolumes(order);
        var id = (await containers.CreateAsync(request, order.Name, files, stop)).Id;

        // A session that is opened before the start gets the output from its first byte.
        await using var attachment = await containers.AttachAsync(id, stop);
        await containers.StartAsync(id, CancellationToken.None);
        try
        {
            await client.SendAsync(RelayFrameKind.Started);
            await new OneOffStdio(containers, id, attachment.Session, client).RunAsync(order.Request, stop);
            var exit = await containers.WaitAsync(id, WaitCondition.NotRunning, stop);
            if (containers.TryFind(id)?.State is not { EndedByOomKill: true } killed)
                return exit;
            var reason = killed.KilledForNode
                ? $"node {Environment.MachineName} ran out of memory"
                : "it needs more memory than the service's limit";
            return exit with { Error = new() { Message = $"the command was killed: {reason}" } };
        }
        catch (OperationCanceledException)
        {
            // The end of the session ends the program's input, which must not pass for complete. So the program is stopped first.
            // On a terminal it expects SIGHUP, and shells ignore SIGTERM.
            var grace = client.Closed.IsCancellationRequested ? Grace : TimeSpan.Zero;
            await containers.StopAsync(id, grace, order.Request.Tty ? "SIGHUP" : null, CancellationToken.None);
            throw;
        }
    }

    private async Task FetchImageAsync(OneOffOrder order, RelayChannel client, CancellationToken stop)
    {
        var task = order.Assignment.Task;
        if (services.Images.Has(task))
            return;
        await client.SendAsync(RelayFrameKind.Notice, text: $"Node {Environment.MachineName} downloads the image.");
        await services.Images.FetchAsync(
            task, () => order.Login ?? RegistryAuth.Anonymous,
            wait => new(wait is null ? Task.CompletedTask : client.SendAsync(RelayFrameKind.Notice, text: wait.Reason)), stop);
    }

    /// <summary>A volume may have left since the manager chose this node, and the container would then create an empty one.</summary>
    private void DemandVolumes(OneOffOrder order)
    {
        if (services.OwnedVolumes.WaitReason(order.Assignment) is { } reason)
            throw new TaskFailedException($"{reason}: try again");
        if (order.OwnedVolumes.FirstOrDefault(name => services.Volumes.Find(name)?.Volume.Owner is null) is not { } gone)
            return;
        var subject = PlacementGroup.Find(order.Assignment.Task.Spec, gone) is null ? $"volume {gone}" : "the service";
        throw new TaskFailedException($"{subject} has left node {Environment.MachineName}: try again");
    }
}
