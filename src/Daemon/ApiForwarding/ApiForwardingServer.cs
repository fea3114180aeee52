using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Engine.Api;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>
/// Serves other nodes' calls to this host's Engine API, over the cluster port. Managers may use this host's containers, and members may
/// download a manager's images. The calls go to the engine's own handlers, so they are never forwarded to a third node.
/// </summary>
/// <param name="engine">The engine's API. Its routes are copied now, so that <see cref="ApiForwarder"/> can wrap them later.</param>
internal sealed class ApiForwardingServer(ApiRouter engine, SharedImages images, TimeProvider time, ILogger log)
{
    /// <summary>The interval at which an open call is checked: its caller may no longer be a manager.</summary>
    private static readonly TimeSpan AccessCheckInterval = TimeSpan.FromSeconds(1);

    private readonly ApiRouter own = engine.Part(
        ApiForwardingRoutes.Containers.Concat(ApiForwardingRoutes.Execs).Concat(ApiForwardingRoutes.Node)
            .Concat(ApiForwardingRoutes.Volumes).Select(r => (r.Method, r.Template)));

    /// <summary>Handles a manager's call to this host's containers.</summary>
    /// <param name="rpc">Checks the caller's certificate.</param>
    /// <param name="refuse">Returns why this node refuses a manager; null if it does not.</param>
    internal async Task HandleAsync(HttpContext http, RpcServer rpc, Func<PeerIdentity, string?> refuse)
    {
        if (await IsRefusedAsync(http, rpc, RpcAccess.Manager, refuse))
            return;
        using var over = new CancellationTokenSource();
        var watching = WatchAsync(http, refuse, over.Token);
        try
        {
            await own.DispatchAsync(http);
        }
        finally
        {
            await over.CancelAsync();
            await watching;
        }
    }

    /// <summary>Sends an image of this host to a member that needs it for a task.</summary>
    internal async Task ShareAsync(HttpContext http, RpcServer rpc)
    {
        if (!await IsRefusedAsync(http, rpc, RpcAccess.Node, _ => null))
            await images.HandleAsync(http);
    }

    /// <summary>Sends one image to a member, if the managers confirm that it needs it.</summary>
    /// <param name="refuse">Returns why a node may not get the image; null if it may.</param>
    internal async Task ShareAsync(HttpContext http, RpcServer rpc, string image, Func<NodeId, Task<string?>> refuse)
    {
        if (await IsRefusedAsync(http, rpc, RpcAccess.Node, _ => null))
            return;
        var refusal = await refuse(Caller(http)!.NodeId);
        if (!await IsRefusedAsync(http, rpc, RpcAccess.Node, _ => refusal))
            await images.HandleAsync(http, image);
    }

    /// <summary>Sends a member a part of a layer that it gets from several nodes.</summary>
    /// <param name="addressOf">On a manager: the address of a node; null: it is down.</param>
    internal async Task SendLayerAsync(HttpContext http, RpcServer rpc, Func<string, string?>? addressOf)
    {
        if (!await IsRefusedAsync(http, rpc, RpcAccess.Node, _ => null))
            await images.Layers.HandleAsync(http, Caller(http)!.NodeId.Value, addressOf);
    }

    /// <summary>Lets another node's registry call this one's.</summary>
    internal async Task RegistryAsync(
        HttpContext http, RpcServer rpc, Func<PeerIdentity, string?> refuse, Func<HttpContext, NodeId, Task> serve)
    {
        if (!await IsRefusedAsync(http, rpc, RpcAccess.Node, refuse))
            await serve(http, Caller(http)!.NodeId);
    }

    /// <summary>Lets a member call this node's volume agent, which checks that a sender of copies is the volume's primary.</summary>
    internal async Task VolumePeerAsync(HttpContext http, RpcServer rpc, VolumeAgent volumes)
    {
        if (!await IsRefusedAsync(http, rpc, RpcAccess.Node, _ => http.Features.Get<IHijackFeature>() is null ? "use HTTP/1.1" : null))
            await VolumeLinks.ServeAsync(http, (stream, stop) => volumes.ServeAsync(Caller(http)!.NodeId, stream, stop));
    }

    private async Task<bool> IsRefusedAsync(HttpContext http, RpcServer rpc, RpcAccess access, Func<PeerIdentity, string?> refuse)
    {
        var (status, sentence) = Refusal(http, rpc, access, refuse);
        if (sentence is null)
            return false;
        log.ApiForwardingRefused(
                    http.Request.Method, http.Request.Path, http.Connection.RemoteIpAddress?.ToString() ?? "", sentence);
        await ErrorResponse.WriteAsync(http, status, sentence);
        return true;
    }

    private static (int Status, string? Sentence) Refusal(
        HttpContext http, RpcServer rpc, RpcAccess access, Func<PeerIdentity, string?> refuse)
    {
        try
        {
            rpc.Admit(http, access);
        }
        catch (RpcException refused)
        {
            return (refused.Status == RpcStatus.Unauthenticated ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden,
                refused.Detail);
        }

        return (StatusCodes.Status403Forbidden, Caller(http) is { } caller ? refuse(caller) : "this port accepts only TLS");
    }

    private static PeerIdentity? Caller(HttpContext http) => http.Features.Get<IPeerFeature>()?.Identity;

    private async Task WatchAsync(HttpContext http, Func<PeerIdentity, string?> refuse, CancellationToken over)
    {
        var caller = Caller(http)!;
        try
        {
            while (true)
            {
                await Task.Delay(AccessCheckInterval, time, over);
                if (refuse(caller) is not { } sentence)
                    continue;
                log.ApiForwardingRefused(
                    http.Request.Method, http.Request.Path, http.Connection.RemoteIpAddress?.ToString() ?? "", sentence);
                // Closes the connection even if a handler has taken it over.
                http.Features.GetRequiredFeature<IConnectionLifetimeFeature>().Abort();
                return;
            }
        }
        catch (OperationCanceledException)
        {
            // The call has ended.
        }
    }
}
