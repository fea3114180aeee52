using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shim.Ports;

namespace Orchestrator.Shim.Dns;

/// <summary>The containers' resolvers. They run in the shim, so that names are resolved while the daemon does not run.</summary>
internal sealed class DnsShimService : IShimService, IAsyncDisposable
{
    private const int LowestPort = 32768;
    private const int HighestPort = 60999;
    private const int PortAttempts = 16;

    private readonly AsyncLock changeLock = new();
    private readonly ContainerSockets containers = new();
    private readonly Dictionary<string, SandboxResolver> resolvers = new(StringComparer.Ordinal);
    private readonly InheritedSockets inherited = new();
    private readonly HostSockets host;
    private readonly DnsForwarder forwarder;
    private readonly TimeProvider time;
    private readonly ILogger<DnsShimService> log;
    private volatile NameIndex index = new(DnsTable.Empty);

    internal DnsShimService(string? hostNetnsPath, string resolvConfPath, TimeProvider time, ILogger<DnsShimService> log)
    {
        host = new HostSockets(hostNetnsPath);
        forwarder = new DnsForwarder(host, containers, new(resolvConfPath), time);
        this.time = time;
        this.log = log;
    }

    public string Name => DnsOperations.ServiceName;

    public async Task HandleAsync(
        string operation, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, ValueTask> reply, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        switch (operation)
        {
            case "listen":
                var port = await ListenAsync(Read(request, NetworkWireJson.DnsListen));
                await reply(NetworkWireJson.DnsListening.Write(new DnsListening(port)));
                break;
            case "change":
                var changed = Read(request, NetworkWireJson.DnsListen);
                if (resolvers.TryGetValue(changed.SandboxId, out var resolver))
                    resolver.Change(changed);
                else
                    await ListenAsync(changed);
                break;
            case "table":
                index = new NameIndex(Read(request, NetworkWireJson.DnsTable));
                break;
            case "changes":
                index = index.After(Read(request, NetworkWireJson.DnsChanges))
                    ?? throw new ShimException("names: the changes belong to another table");
                break;
            case "forget":
                await ForgetAsync(Read(request, NetworkWireJson.DnsForget).SandboxId);
                break;
            case "sync":
                await SyncAsync(Read(request, NetworkWireJson.DnsSync));
                break;
            default:
                throw new ShimException($"names: unknown operation '{operation}'");
        }
    }

    public async Task HandleAsync(string operation, ShimMessage request, Func<ShimMessage, ValueTask> reply, CancellationToken stop)
    {
        if (operation != DnsOperations.Inherit)
        {
            request.Close();
            await HandleAsync(operation, request.Payload, payload => reply(new ShimMessage(payload)), stop);
            return;
        }

        using var heldLock = await changeLock.AcquireAsync(CancellationToken.None);
        foreach (var file in request.Files)
            inherited.Add(file);
    }

    public async ValueTask DisposeAsync()
    {
        inherited.Clear();
        foreach (var id in resolvers.Keys.ToList())
            await ForgetAsync(id);
        containers.Dispose();
        host.Dispose();
    }

    private async Task<int> ListenAsync(DnsListen listen)
    {
        await ForgetAsync(listen.SandboxId);
        var sockets = await containers.RunAsync(listen.NetnsPath, () => Bind(listen));
        resolvers.Add(listen.SandboxId, new SandboxResolver(listen, sockets, () => index, forwarder, new(time, log)));
        return sockets.Port;
    }

    private async Task ForgetAsync(string sandboxId)
    {
        if (resolvers.Remove(sandboxId, out var resolver))
            await resolver.DisposeAsync();
    }

    private async Task SyncAsync(DnsSync sync)
    {
        index = new NameIndex(sync.Table);
        var wanted = sync.Listeners.Select(listen => listen.SandboxId).ToHashSet(StringComparer.Ordinal);
        foreach (var id in resolvers.Keys.Where(id => !wanted.Contains(id)).ToList())
            await ForgetAsync(id);
        foreach (var listen in sync.Listeners)
        {
            try
            {
                if (!resolvers.ContainsKey(listen.SandboxId))
                    await ListenAsync(listen);
            }
            catch (LinuxException error)
            {
                // The container's namespace has been removed in the meantime. The others still need their resolvers.
                log.ResolverStopped(listen.SandboxId, error.Message);
            }
        }

        inherited.Clear();
    }

    /// <summary>
    /// Binds both sockets to one port in the calling thread's network namespace. If another process has taken the port, uses another
    /// one and redirects queries to it.
    /// </summary>
    private ResolverSockets Bind(DnsListen listen)
    {
        var port = listen.Port;
        for (var attempt = 1; ; attempt++)
        {
            var streams = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            var kept = inherited.Take(streams, port);
            var datagrams = kept ?? new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            try
            {
                if (kept is null)
                    datagrams.Bind(new IPEndPoint(DnsRules.Address, port));
                streams.Bind(new IPEndPoint(DnsRules.Address, port));
                streams.Listen();
                if (port != listen.Port)
                    DnsRules.Redirect(port);
                return new(port, datagrams, streams);
            }
            catch (Exception error)
            {
                datagrams.Dispose();
                streams.Dispose();
                if (error is not SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } || attempt == PortAttempts)
                    throw;
                port = RandomNumberGenerator.GetInt32(LowestPort, HighestPort + 1);
            }
        }
    }

    private static T Read<T>(ReadOnlyMemory<byte> request, JsonType<T> type)
        => type.Read(request.Span) ?? throw new ShimException("names: empty request");
}
