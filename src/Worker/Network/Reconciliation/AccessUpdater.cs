using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Access;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Resets;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>Puts the managers' access table into effect, ends the connections that it no longer admits, and stores it.</summary>
internal sealed class AccessUpdater(HostState state, HostKernel kernel, NetworkStore store, ConnectionResetter resetter)
{
    /// <summary>The policy by which connections were ended last. An earlier daemon may have died before it could end them.</summary>
    private AccessPolicy enforced = AccessPolicy.Empty;

    /// <summary>Runs on the network thread, before containers and ports are taken over.</summary>
    internal void Recover() => Adopt(new(store.LoadAccess() ?? AccessTable.Empty));

    /// <exception cref="NetworkException">The kernel refuses the rules.</exception>
    internal async Task UseAsync(AccessTable table)
    {
        var policy = new AccessPolicy(table);
        var revokes = await kernel.Thread.RunAsync(() =>
        {
            Adopt(policy);
            kernel.Access.Follow(state);
            (var earlier, enforced) = (enforced, policy);
            return policy.Revokes(earlier);
        });
        if (revokes)
            await resetter.BeginAsync(policy);
        await kernel.Thread.RunAsync(() =>
        {
            store.SaveAccess(kernel.Access.Policy.Table);
            kernel.Access.Reconcile(state);
        });
    }

    private void Adopt(AccessPolicy policy)
    {
        kernel.Access.Policy = policy;
        state.Ipv6Ports =
        [
            .. from port in policy.Ports
               where port.Config.Allow.Contains(AllowedClients.AllIpv6)
               select ((string?)port.Service.Id.Value, port.Protocol, port.Port),
        ];
    }
}
