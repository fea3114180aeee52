using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>A TCP proxy to a registry that breaks the first connection that has carried so many bytes there.</summary>
internal sealed class DisconnectingProxy : IAsyncDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource over = new();
    private readonly IPEndPoint target;
    private readonly int after;
    private readonly Task serving;
    private int broken;

    internal DisconnectingProxy(string target, int after)
    {
        (this.target, this.after) = (IPEndPoint.Parse(target), after);
        listener.Start();
        serving = ServeAsync();
    }

    internal string Address => listener.LocalEndpoint.ToString()!;

    internal bool HasBroken => broken != 0;

    public async ValueTask DisposeAsync()
    {
        await over.CancelAsync();
        await serving;
        listener.Dispose();
        over.Dispose();
    }

    private async Task ServeAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
                connections.Add(CarryAsync(await listener.AcceptTcpClientAsync(over.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task CarryAsync(TcpClient client)
    {
        using var near = client;
        using var far = new TcpClient();
        try
        {
            await far.ConnectAsync(target, over.Token);
            var back = far.GetStream().CopyToAsync(near.GetStream(), over.Token);
            var buffer = new byte[64 * 1024];
            for (var carried = 0; await near.GetStream().ReadAsync(buffer, over.Token) is > 0 and var read;)
            {
                await far.GetStream().WriteAsync(buffer.AsMemory(0, read), over.Token);
                if ((carried += read) > after && Interlocked.Exchange(ref broken, 1) == 0)
                    break;
            }
            near.Close();
            far.Close();
            await back;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // One of the two ends has gone.
        }
    }
}
