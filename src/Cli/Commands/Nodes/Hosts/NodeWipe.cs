using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary><c>orch node rm --wipe</c>: moves a node's tasks away, removes it from the swarm, and removes orch from its host.</summary>
internal static class NodeWipe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <param name="force">Does not ask, and does not wait for tasks to move.</param>
    internal static async Task RunAsync(Invocation call, string name, IReadOnlyList<string> options, bool force, CancellationToken stop)
    {
        using var host = new SshHost(name, options, call.Shell.PathOf("ssh"));
        var facts = await HostInstaller.InspectAsync(host, stop);
        if (facts.Root == "no")
            throw new CommandException($"{name}: this user is not root, and sudo wants a password");
        if (facts.Version is null)
            throw new CommandException($"{name}: orch is not installed there");
        if (!force && !await Confirmation.ConfirmAsync(
            call, $"WARNING! This removes orch from {name}, with all its containers, volumes and images.", stop))
            return;
        if (facts.Active)
            await LeaveAsync(call, host, facts, force, stop);
        await NodeAddCommand.PrintAsync(
            call.Shell, $"{name}: {(await HostInstaller.PurgeAsync(host, facts, stop)).Trim().Split('\n')[^1]}");
    }

    private static async Task LeaveAsync(Invocation call, SshHost host, RemoteHostFacts facts, bool force, CancellationToken stop)
    {
        using var there = NodeJoin.Connect(call.Shell, host, facts);
        var state = (await there.GetAsync<InfoReply>("/info", stop)).Swarm;
        if (state.LocalNodeState == LocalNodeState.Inactive)
            return;
        if (!await NodeJoin.IsMemberAsync(call, state.NodeId, stop))
            throw new CommandException(
                $"{host.Name} is a node of another swarm, so nothing was removed: run 'orch swarm leave' there first");
        await NodeCommands.ChangeAsync(
            call, state.NodeId, node => node.Spec with { Role = NodeRole.Worker, Availability = NodeAvailability.Drain }, stop);
        if (!force)
        {
            await UntilAsync(call, $"{host.Name} still runs tasks of the swarm",
                async () => !await RunsTasksAsync(call.Client, state.NodeId, stop), stop);
            await WaitForVolumesAsync(call, host.Name, new(state.NodeId), stop);
        }

        await UntilAsync(call, $"{host.Name} is still a manager",
            async () => (await call.Client.GetAsync<Node>($"/nodes/{state.NodeId}", stop)).ManagerStatus is null, stop);
        await there.SendAsync(HttpMethod.Post, EngineClient.Query("/swarm/leave", ("force", "1")), stop);
        await call.Client.SendAsync(HttpMethod.Delete, EngineClient.Query($"/nodes/{state.NodeId}", ("force", "1")), stop);
        await NodeAddCommand.PrintAsync(call.Shell, $"{host.Name}: left the swarm");
    }

    /// <exception cref="CommandException">The node has data that exists nowhere else.</exception>
    private static async Task WaitForVolumesAsync(Invocation call, string host, NodeId node, CancellationToken stop)
    {
        List<OwnedVolume> left = [];
        await UntilAsync(call, $"{host} still sends volumes to other nodes", async () =>
        {
            // A manager that cannot respond must not count as one without volumes.
            var volumes = await call.Client.OwnedVolumesOrFailAsync(stop);
            left = [.. volumes.Select(v => v.Volume).Where(volume => volume.OnlyOn(node).Any())];
            return left.TrueForAll(volume => volume is { Move: null, IsActive: true });
        }, stop);
        if (left.Count > 0)
            throw new CommandException($"{host} is drained, but nothing was removed: {VolumeCopies.DescribeOnlyCopies(left, node)}");
    }

    private static async Task<bool> RunsTasksAsync(EngineClient client, string node, CancellationToken stop)
    {
        var filter = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal) { ["node"] = [node] };
        var tasks = await client.GetAsync<IReadOnlyList<ServiceTask>>(
            EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filter))), stop);
        return tasks.Any(t => t.Status.State == TaskState.Running);
    }

    private static async Task UntilAsync(Invocation call, string timeoutMessage, Func<Task<bool>> done, CancellationToken stop)
    {
        var began = call.Shell.Time.GetTimestamp();
        while (!await done())
        {
            if (call.Shell.Time.GetElapsedTime(began) > Timeout)
                throw new CommandException(
                    $"{timeoutMessage} after {Timeout.TotalSeconds:F0} s, so nothing was removed: --force does not wait for tasks");
            await Task.Delay(PollInterval, call.Shell.Time, stop);
        }
    }
}
