using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Streams;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>
/// Members of a cluster with their real stores, whose cluster ports are on the loopback and without TLS. The first one is a manager.
/// </summary>
internal sealed class SharingWorld : IAsyncDisposable
{
    /// <summary>The caller of each connection, by its port.</summary>
    private readonly ConcurrentDictionary<int, string> callers = new();

    private readonly List<HttpHost> servers = [];

    internal List<Member> Members { get; } = [];

    internal static async Task<SharingWorld> StartAsync(int members)
    {
        var world = new SharingWorld();
        for (var i = 0; i < members; i++)
            await world.AddAsync($"n{i}");
        return world;
    }

    /// <summary>Pulls an image as for a task, from the manager and the other members.</summary>
    internal Task PullAsync(int member, string image)
    {
        var manager = Members[0];
        return Members[member].Store.Store.Registries.PullForTaskAsync(
            image, [RegistryEndpoint.ForManager(manager.Address, Connect(Members[member].Id, manager.Address))], new(),
            TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in servers)
        {
            await server.StopAsync(new(canceled: true));
            await server.DisposeAsync();
        }

        foreach (var member in Members)
            member.Store.Dispose();
    }

    private async Task AddAsync(string id)
    {
        var store = await StoreFixture.StartAsync(
            new() { Members = (_, address) => Connect(id, address), MemberConnectTimeout = TestTimeout.Default });
        var member = new Member(id, $"127.0.0.1:{FreePorts.Next()}", store);
        var images = new SharedImages(store.Store);
        Members.Add(member);
        servers.Add(await HttpHost.StartAsync(
            server => server.Listen(IPEndPoint.Parse(member.Address)),
            async http =>
            {
                var counted = new CountedStream(http.Response.Body, member);
                http.Response.Body = counted;
                if (member.Fault is { } fault && await fault(http))
                    return;
                if (SharedLayers.Handles(http.Request))
                    await images.Layers.HandleAsync(http, callers[http.Connection.RemotePort], member == Members[0] ? AddressOf : null);
                else if (PeerImagePaths.ParseImage(http.Request.Path.Value) is { } image)
                    await images.HandleAsync(http, image);
                else
                    await images.HandleAsync(http);
            },
            NullLoggerFactory.Instance, TestContext.Current.CancellationToken));
    }

    private string? AddressOf(string id) => Members.Find(m => m.Id == id)?.Address;

    private RpcConnect Connect(string caller, string address) => async stop =>
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPEndPoint.Parse(address), stop);
            callers[((IPEndPoint)socket.LocalEndPoint!).Port] = caller;
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    };

    internal sealed class Member(string id, string address, StoreFixture store)
    {
        private long sent;

        internal string Id => id;

        internal string Address => address;

        internal StoreFixture Store => store;

        /// <summary>The bytes that it has sent to the others.</summary>
        internal long Sent => Volatile.Read(ref sent);

        /// <summary>Responds instead of the member; false: the member responds.</summary>
        internal Func<HttpContext, Task<bool>>? Fault { get; set; }

        internal void Count(int bytes) => Interlocked.Add(ref sent, bytes);
    }

    private sealed class CountedStream(Stream inner, Member member) : ForwardStream
    {
        public override bool CanWrite => true;

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            member.Count(buffer.Length);
            await inner.WriteAsync(buffer, cancellationToken);
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);
    }
}
