using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary><c>orch node rm --wipe</c>: moves a node's tasks away, removes it from the swarm, and removes orch from its host.</summary>
internal static class NodeWipe
{
    /// <param name="force">Does not ask, and does not wait for tasks to move.</param>
    internal static async Task RunAsync(Invocation call, string name, IReadOnlyList<string> options, bool force, CancellationToken stop)
    {
        using var host = new SshHost(call.Shell, name, options);
        var facts = await HostInstaller.InspectAsync(host, stop);
        if (facts.Version is null)
            throw new CommandException($"{name}: orch is not installed there");
        if (!force && !await Confirmation.ConfirmAsync(
            call, $"WARNING! This removes orch from {name}, with all its containers, volumes and images.", stop))
            return;
        if (facts.Active)
            await LeaveAsync(call, host, force, stop);
        await NodeAddCommand.PrintAsync(call.Shell, $"{name}: {await HostInstaller.PurgeAsync(host, stop)}");
    }

    private static async Task LeaveAsync(Invocation call, SshHost host, bool force, CancellationToken stop)
    {
        using var there = host.Connect();
        var state = (await there.GetAsync<InfoReply>("/info", stop)).Swarm;
        if (state.LocalNodeState == LocalNodeState.Inactive)
            return;
        if (!await NodeJoin.IsMemberAsync(call, state.NodeId, stop))
            throw new CommandException(
                $"{host.Name} is a node of another swarm, so nothing was removed: run 'orch swarm leave' there first");
        await new NodeRemoval(call, new(state.NodeId), host.Name).RetireAsync(there, force, stop);
        await NodeAddCommand.PrintAsync(call.Shell, $"{host.Name}: left the swarm");
    }
}
