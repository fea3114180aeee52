using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// Gives every new task one address of each family on each of its networks. A task without a network is on the ingress network if its
/// service publishes ports or has routes.
/// </summary>
/// <remarks>
/// An address is free again when its task has been deleted or has ended on its node, never before. Only tasks of one slot can share one
/// (<see cref="SlotAddressPlan"/>).
/// </remarks>
internal static class AddressPlan
{
    /// <param name="waiting">Live new tasks, in any order. They get their addresses in the order of their ids.</param>
    internal static Decision Plan(ClusterState state, IReadOnlyList<ServiceTask> waiting, DateTimeOffset now)
    {
        if (waiting.Count == 0)
            return Decision.Nothing;
        var pools = new AddressPools(state, now);
        var ingress = new Lazy<Network?>(() => state.Networks.Values.FirstOrDefault(n => n.Ingress), LazyThreadSafetyMode.None);
        var attached = new List<TaskAttachments>();
        var explained = new List<TaskExplanation>();
        foreach (var task in waiting.OrderBy(t => t.Id))
        {
            var (attachments, problem) = Attach(state, task, pools, ingress);
            if (problem is null)
                attached.Add(new(task.Id, attachments));
            else if (task.Status.Err != problem)
                explained.Add(new(task.Id, problem, ProblemTypes.TaskUnplaced.Code));
        }

        var commands = pools.Changed.ToList();
        if (attached.Count > 0)
            commands.Add(new AttachTasks(attached) { At = now });
        if (explained.Count > 0)
            commands.Add(new ExplainTasks(explained) { At = now });
        return new(commands);
    }

    private static (IReadOnlyList<NetworkAttachment> Attachments, string? Problem) Attach(
        ClusterState state, ServiceTask task, AddressPools pools, Lazy<Network?> ingress)
    {
        IEnumerable<NetworkAttachmentConfig> wanted = task.Spec.Networks;
        if (MeshAddress.IsNeeded(state, task))
        {
            if (ingress.Value is null)
                return ([], "the cluster has no ingress network for the "
                    + $"{(state.RouteIndex.Forwards(task.ServiceId) ? "routes" : "published ports")}: "
                    + "create one with \"network create --driver overlay --ingress\"");
            wanted = [new() { Target = ingress.Value.Id.Value }];
        }

        var attachments = new List<NetworkAttachment>();
        foreach (var config in wanted)
        {
            var id = new NetworkId(config.Target);
            if (PredefinedNetworks.Find(config.Target) is { } predefined)
            {
                attachments.Add(new() { NetworkId = id, Network = new() { Id = predefined.Id, Name = predefined.Name } });
                continue;
            }

            if (!state.Networks.TryGetValue(id, out var network))
                return ([], $"network {config.Target} not found");
            var addresses = new List<string>(1);
            foreach (var family in NetworkFamilies.From(network))
            {
                var (address, problem) = SlotAddressPlan.Choose(state, task, config, family, pools) ?? pools.Next(network, family);
                if (address is null)
                    return ([], problem);
                addresses.Add(pools.For(network).Format(address.Value));
            }

            attachments.Add(new() { NetworkId = id, Addresses = addresses, Aliases = config.Aliases });
        }

        // Only a task that got all its addresses takes any.
        foreach (var attachment in attachments)
        {
            foreach (var address in attachment.Addresses)
                pools.For(state.Networks[attachment.NetworkId]).Take(InetAddress.ParseHost(address)!.Value);
        }

        return (attachments, null);
    }
}
