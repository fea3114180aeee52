using Orchestrator.Linux;
using Orchestrator.Worker.Network.Drivers;

namespace Orchestrator.Worker.Network.Sandboxes;

/// <summary>
/// Connects running containers to networks and disconnects them, together with the networks' plugins. If a part fails, the rest is
/// undone.
/// </summary>
/// <param name="thread">The network thread.</param>
internal sealed class RunningConnections(
    NamespaceThread thread, SandboxConnections connections, DefaultGateway wayOut, PluginEndpoints plugins)
{
    internal async Task<SandboxFile> ConnectAsync(string sandboxId, EndpointRequest wanted)
    {
        var running = await thread.RunAsync(() => connections.Running(sandboxId));
        wanted = await plugins.OpenAsync(running.Request, wanted);
        EndpointInfo? chosen = null;
        try
        {
            chosen = await thread.RunAsync(() => connections.Choose(sandboxId, wanted));
            var joined = await plugins.JoinAsync(running.Request, wanted, chosen, running.Sandbox.NetnsPath);
            return await thread.RunAsync(() => wayOut.Follow(connections.Connect(sandboxId, wanted, joined)));
        }
        catch
        {
            if (chosen is not null)
                await thread.RunAsync(() => connections.ReleaseAddress(chosen));
            await plugins.ReleaseAsync([wanted]);
            throw;
        }
    }

    internal async Task<SandboxFile> DisconnectAsync(string sandboxId, string networkId)
    {
        var (before, after) = await thread.RunAsync(
            () => (connections.Running(sandboxId), wayOut.Follow(connections.Disconnect(sandboxId, networkId))));
        await plugins.ReleaseAsync(before.Request.Endpoints.Where(endpoint => endpoint.NetworkId == networkId));
        return after;
    }
}
