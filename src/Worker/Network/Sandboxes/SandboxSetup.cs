using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Drivers;
using Orchestrator.Worker.Network.Ports;

namespace Orchestrator.Worker.Network.Sandboxes;

/// <summary>
/// Creates and removes containers' network namespaces together with what the shim holds for them. Undoes everything if a part fails.
/// </summary>
/// <param name="thread">The network thread.</param>
/// <param name="plugins">Makes the interfaces on plugins' networks.</param>
internal sealed class SandboxSetup(
    NamespaceThread thread, HostSandboxes sandboxes, PortReservations ports, DnsShimClient dns, PluginEndpoints plugins)
{
    /// <summary>Updates names, virtual addresses and relays after containers have changed.</summary>
    internal required Func<CancellationToken, Task> Publish { get; init; }

    /// <param name="ns">An unused namespace.</param>
    internal async Task<Sandbox> AttachAsync(SandboxRequest asked, SandboxNamespace ns, CancellationToken stop)
    {
        var request = await plugins.OpenAsync(asked);
        var (endpoints, listen) = await ReserveAsync(request, ns);
        try
        {
            endpoints = await plugins.JoinAsync(request, endpoints, listen.NetnsPath);
            var wayOut = endpoints.Any(endpoint => endpoint.HostLink is not null)
                ? await thread.RunAsync(() => sandboxes.DefaultRouteEndpoint(request, endpoints))
                : null;
            // The plugin whose network has the default route also publishes the ports.
            var own = wayOut?.HostLink is null ? request : request with { HostPorts = [] };

            // The shim creates the resolver's sockets while the interfaces are created here.
            var listening = dns.ListenAsync(listen, stop);
            SandboxFile file;
            ImmutableArray<LinkRange> reached;
            try
            {
                var reserved = await ports.HoldAsync(own, stop);
                (file, reached) = await thread.RunAsync(() => sandboxes.Build(own, endpoints, reserved, ns));
            }
            catch
            {
                // The undo below needs the listener to exist or to have failed, not to be in progress.
                await Task.WhenAny(listening);
                throw;
            }

            var port = await listening;
            if (port != ns.DnsPort)
                throw new NetworkException(
                    $"container {request.Hostname}: the DNS resolver could not listen on port {ns.DnsPort} of the new network namespace");
            var outdated = await thread.RunAsync(() => sandboxes.Commit(file, ns, reached));
            var published = wayOut is null ? [] : await plugins.PublishAsync(request, wayOut);
            if (endpoints.Any(endpoint => endpoint.NeedsDefaultGateway))
                file = await thread.RunAsync(() => sandboxes.AddDefaultGateway(file));
            if (outdated || HasNames(request) || !file.Sandbox.Ports.IsEmpty)
                await Publish(stop);
            return file.Sandbox with { PluginPorts = published };
        }
        catch (Exception error)
        {
            await UndoAsync(request, endpoints, error);
            if (error is ShimException)
                throw new NetworkException($"container {request.Hostname}: {error.Message}", error);
            throw;
        }
    }

    internal async Task DetachAsync(string sandboxId, CancellationToken stop)
    {
        var file = await thread.RunAsync(() => sandboxes.BeginRemoval(sandboxId));
        if (file is null)
            return;
        try
        {
            await TakeDownAsync(file.Request, file.Sandbox.Endpoints, stop);
        }
        catch (ShimException error)
        {
            throw new NetworkException(
                $"container {file.Request.Hostname}: disconnecting it from its networks failed: {error.Message}", error);
        }
        finally
        {
            await thread.RunAsync(() => sandboxes.End(sandboxId));
        }
    }

    private async Task<(ImmutableArray<EndpointInfo> Endpoints, DnsListen Listen)> ReserveAsync(SandboxRequest request, SandboxNamespace ns)
    {
        try
        {
            return await thread.RunAsync(() => sandboxes.Reserve(request, ns));
        }
        catch
        {
            await plugins.ReleaseAsync(request.Endpoints);
            throw;
        }
    }

    private async Task UndoAsync(SandboxRequest request, ImmutableArray<EndpointInfo> endpoints, Exception error)
    {
        try
        {
            await TakeDownAsync(request, endpoints, CancellationToken.None);
        }
        catch (Exception undo) when (undo is IOException or ShimException)
        {
            throw new NetworkException(
                $"container {request.Hostname}: {error.Message}; and undoing it failed: {undo.Message}", new AggregateException(
                    error, undo));
        }
        finally
        {
            await thread.RunAsync(() => sandboxes.End(request.Id));
        }
    }

    private async Task TakeDownAsync(SandboxRequest request, ImmutableArray<EndpointInfo> endpoints, CancellationToken stop)
    {
        await thread.RunAsync(() => sandboxes.Remove(request.Id, endpoints));
        await plugins.ReleaseAsync(request.Endpoints);
        await dns.ForgetAsync(request.Id, stop);
        if (!request.HostPorts.IsEmpty)
            await ports.ReleaseAsync(request.Id, stop);
        if (HasNames(request) || !request.HostPorts.IsEmpty)
            await Publish(stop);
    }

    private static bool HasNames(SandboxRequest request) =>
        request.Endpoints.Any(endpoint => !endpoint.Aliases.IsEmpty || !endpoint.Links.IsEmpty);
}
