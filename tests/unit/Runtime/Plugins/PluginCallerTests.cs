using System.Net.Sockets;
using System.Text;
using Orchestrator.Runtime.Plugins;

namespace Orchestrator.Tests.Unit.Runtime.Plugins;

public sealed class PluginCallerTests
{
    private static readonly PluginMethod<NoRequest, PluginResponse> Method = new(
        "Driver.Do", PluginJson.NoRequest, PluginJson.PluginResponse, TimeSpan.FromSeconds(10));

    [Fact]
    public async Task A_plugin_that_closes_each_connection_after_a_moment_can_be_called_again_at_once()
    {
        var path = Path.Combine(Path.GetTempPath(), $"orch-pc-{Guid.NewGuid():N}.sock");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        using var stop = new CancellationTokenSource();
        var serving = ServeAsync(listener, stop.Token);
        try
        {
            using var caller = new PluginCaller(new PluginLocation("old", new Uri("unix://" + path)), TimeProvider.System);
            for (var call = 0; call < 3; call++)
                Assert.Null((await caller.TryAsync(Method, NoRequest.Value, TimeSpan.FromSeconds(10), CancellationToken.None)).Err);
        }
        finally
        {
            await stop.CancelAsync();
            await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            File.Delete(path);
        }
    }

    /// <summary>Answers one request on each connection, as servers of HTTP/1.0 do.</summary>
    private static async Task ServeAsync(Socket listener, CancellationToken stop)
    {
        while (true)
        {
            using var connection = await listener.AcceptAsync(stop);
            await connection.ReceiveAsync(new byte[4096], stop);
            await connection.SendAsync(Encoding.ASCII.GetBytes("HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\n{}"), stop);
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, stop);
        }
    }
}
