using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Orchestrator.Daemon.Roles;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.ClusterRegistry;

namespace Orchestrator.Daemon.Registry;

/// <summary>
/// The cluster's registry on this node. It begins when a manager first sends its table, and lasts as long as the membership.
/// </summary>
/// <param name="catalog">The catalog of repositories and tags, which the managers keep.</param>
internal sealed class NodeRegistry(SwarmParts parts, CredentialHolder credentials, IRegistryCatalog catalog)
{
    /// <summary>The interval at which the port is retried and its certificate is checked.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(15);

    private readonly Wakeup wakeup = new();
    private volatile RegistryTable? table;
    private volatile RegistryServer? server;
    private volatile RegistryPort? port;
    private volatile PeerRegistries? peers;

    private ImageStore Images => parts.Worker.Images;

    /// <summary>The socket on which this host's engine uses the registry. Only root may use it.</summary>
    private string Socket => Path.Combine(parts.Options.ExecRoot, "registry.sock");

    /// <summary>The content on this node and the state of its port; null: the registry was never used.</summary>
    internal RegistryNodeStatus? Status
    {
        get
        {
            var wanted = table?.Spec?.Port ?? 0;
            return server is not { } running ? null
                : running.Status with { Port = wanted, Open = wanted > 0 && port?.Open == wanted, Problem = port?.ProblemOf(wanted) };
        }
    }

    /// <summary>The reason why the registry's port is not open; null: it is, or none is wanted.</summary>
    internal string? Problem => table?.Spec?.Port is > 0 and var wanted ? port?.ProblemOf(wanted) : null;

    /// <summary>Null until a manager has sent the table.</summary>
    internal RegistryServer? Server => server;

    /// <summary>The newest table from the managers; null: the registry was never used.</summary>
    internal RegistryTable? Table => table;

    /// <exception cref="IOException">The node does not answer.</exception>
    internal async Task<RegistryNodeStatus> StatusAsync(RegistryNode node, CancellationToken stop) =>
        node.Id == credentials.Current.NodeId ? Status ?? new() { NodeId = node.Id }
        : peers is { } others ? await others.StatusAsync(node, stop)
        : throw new IOException("this node's registry is still starting");

    internal void SetTable(RegistryTable next)
    {
        table = next;
        wakeup.Set();
    }

    /// <summary>The reason why a node may not call this one's registry; null: it may.</summary>
    internal string? Refuse(PeerIdentity peer) =>
        table is { } known && known.Nodes.Any(n => n.Id == peer.NodeId)
            ? null
            : $"node {peer.NodeId} does not take part in the cluster's registry";

    /// <summary>Handles a call from another node's registry.</summary>
    internal Task ServeAsync(HttpContext http, NodeId caller)
    {
        if (server is { } running)
            return running.HandlePeerAsync(http, caller, () => Status ?? new());
        http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return Task.CompletedTask;
    }

    internal async Task RunAsync(CancellationToken stop)
    {
        while (table is null)
            await wakeup.WaitAsync(stop);
        using var others = new PeerRegistries(() => table, credentials, parts.Time);
        using var own = new RegistryServer(Images, new()
        {
            Self = credentials.Current.NodeId, Catalog = catalog, Peers = others, Table = () => table,
            Time = parts.Time, Log = parts.Logs.CreateLogger("Orchestrator.Worker.Images.ClusterRegistry"),
            Audit = parts.Logs.CreateLogger(LogFilter.AuditCategory),
        });
        ApiSocket.Clear(Socket);
        await using var inner = await HttpHost.StartAsync(
            options =>
            {
                options.Limits.MaxRequestBodySize = null;
                options.ListenUnixSocket(Socket, endpoint => endpoint.Protocols = HttpProtocols.Http1);
            },
            http => own.HandleAsync(http, isNode: true), parts.Logs, stop);
        File.SetUnixFileMode(Socket, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await using var outer =
            new RegistryPort(catalog, credentials, http => own.HandleAsync(http, isNode: false), parts.Time, parts.Logs);
        (server, port, peers) = (own, outer, others);
        var connect = RpcConnects.Unix(Socket);
        Images.UseCluster(
            domain => RegistryHostPlan.IsOwn(domain, table, outer.Open > 0) ? connect : null,
            domain => table?.Spec?.Mirrors.Any(m => m.Registry == domain) == true ? connect : null);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var keeping = own.ReplicateAsync(ending.Token);
        try
        {
            await await Task.WhenAny(keeping, FollowAsync(outer, ending.Token));
        }
        finally
        {
            Images.UseCluster(null);
            (server, port, peers) = (null, null, null);
            await ending.CancelAsync();
            await keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await inner.StopAsync(new(canceled: true));
            File.Delete(Socket);
        }
    }

    private async Task FollowAsync(RegistryPort outer, CancellationToken stop)
    {
        while (true)
        {
            await outer.FollowAsync(table!, stop);
            await wakeup.WaitAsync(PollInterval, parts.Time, stop);
        }
    }
}
