using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Orchestrator.Lab;
using Orchestrator.Linux;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Support;

/// <summary>This process as an external host in a lab's network, at the switch: it reaches every host of the lab.</summary>
internal sealed class ExternalHost : IAsyncDisposable
{
    private readonly NamespaceThread thread = new("outsider");
    private readonly CancellationTokenSource over = new();
    private readonly List<Task> relays = [];

    private ExternalHost(IPAddress address) => Address = address;

    /// <summary>The address at which hosts reach it.</summary>
    internal IPAddress Address { get; }

    internal static async Task<ExternalHost> EnterAsync(LabCluster lab)
    {
        var external = new ExternalHost(lab.State.Gateway);
        using var ns = LabHost.OpenNetwork(lab.State.Switch?.Process ?? throw new InvalidOperationException("the lab has no switch"));
        await external.thread.RunAsync(() => Namespaces.EnterNetwork(ns));
        return external;
    }

    /// <summary>A host's cluster port. A socket belongs to the namespace of the thread that made it, whoever uses it.</summary>
    internal RpcConnect To(string address, int port = 2377) => async stop =>
    {
        var socket = await thread.RunAsync(
            () => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true });
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(address), port, stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    };

    /// <summary>A channel that presents a certificate and does not verify the server.</summary>
    internal static RpcConnect InsecureChannel(RpcConnect transport, NodeCredentials own) => async stop =>
    {
        var options = MutualTls.Client(own, TimeProvider.System, PeerExpectation.AnyNode, MutualTls.Http2);
        options.RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null;
        var tls = new SslStream(await transport(stop));
        await tls.AuthenticateAsClientAsync(options, stop);
        return tls;
    };

    /// <summary>Listens in the lab's network for somebody on this machine's loopback.</summary>
    internal async Task ListenAsync(int port, IPEndPoint behind)
    {
        var listener = await thread.RunAsync(() =>
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(Address, port));
            socket.Listen();
            return socket;
        });
        relays.Add(RelayAsync(listener, behind));
    }

    public async ValueTask DisposeAsync()
    {
        await over.CancelAsync();
        await Task.WhenAll(relays);
        thread.Dispose();
        over.Dispose();
    }

    private async Task RelayAsync(Socket listener, IPEndPoint behind)
    {
        var carried = new List<Task>();
        using (listener)
        {
            try
            {
                while (true)
                    carried.Add(CarryAsync(await listener.AcceptAsync(over.Token), behind));
            }
            catch (OperationCanceledException)
            {
                // The test is over.
            }
        }

        await Task.WhenAll(carried);
    }

    private async Task CarryAsync(Socket caller, IPEndPoint behind)
    {
        using var near = new NetworkStream(caller, ownsSocket: true);
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(behind, over.Token);
            var far = client.GetStream();
            await await Task.WhenAny(near.CopyToAsync(far, over.Token), far.CopyToAsync(near, over.Token));
        }
        catch (Exception ended) when (ended is IOException or SocketException or OperationCanceledException)
        {
            // Either end has gone.
        }
    }
}
