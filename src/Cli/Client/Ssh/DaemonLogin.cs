using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Client.Ssh;

/// <summary>One ssh login to a daemon. It carries any number of connections, or only one if the daemon is Docker.</summary>
internal sealed class DaemonLogin : IDisposable
{
    private const int SwitchingProtocols = 101;

    /// <summary>The window of ssh. A smaller one would slow down downloads from far away.</summary>
    private const int StreamWindow = 2 << 20;

    private readonly SshProcess ssh;
    private readonly HttpMessageInvoker? streams;
    private int connects;

    private DaemonLogin(SshAddress address, SshProcess ssh, ManagerListing? listing)
    {
        Address = address;
        Listing = listing;
        this.ssh = ssh;
        if (listing is null)
            return;
        var handler = HttpHandlers.Over((_, _) =>
            Interlocked.Increment(ref connects) == 1 ? new(ssh) : throw new IOException("the login has ended"));
        (handler.InitialHttp2StreamWindowSize, handler.PooledConnectionIdleTimeout) = (StreamWindow, Timeout.InfiniteTimeSpan);
        streams = new(handler);
    }

    internal SshAddress Address { get; }

    /// <summary>Null if the daemon does not multiplex.</summary>
    internal ManagerListing? Listing { get; }

    internal bool HasEnded => connects > 1 || ssh.HasEnded;

    /// <summary>
    /// Stops the pings with which the framework measures whether a stream needs a larger window: ssh's own window would not grow with it.
    /// The framework reads this setting once, for its first handler.
    /// </summary>
    internal static void UseFixedWindows() =>
        AppContext.SetSwitch("System.Net.SocketsHttpHandler.Http2FlowControl.DisableDynamicWindowSizing", isEnabled: true);

    /// <param name="node">The node about which <see cref="ManagerListing.HasNode"/> tells.</param>
    /// <exception cref="EngineUnreachableException">The login has failed, or no daemon responds there.</exception>
    internal static DaemonLogin Open(SshProgram program, SshAddress to, string? node, CancellationToken stop)
    {
        // Without the header Upgrade, a daemon that lacks the route keeps the connection open for the next call.
        var request = BlockingHttpClient.Request(HttpMethod.Post, EngineClient.Query(ManagerListing.Route, ("node", node)), body: null);
        var process = program.LogInAsync(to, RemoteCommands.DialDaemon(to.Socket), request, "HTTP/1.1 ", stop).GetAwaiter().GetResult();
        try
        {
            var reader = new HttpResponseReader(process);
            if (reader.Read(hasBody: true).Status != SwitchingProtocols)
                return new(to, process, listing: null);
            process.PutBack(reader.Rest);
            var listing = process.ReadLineAsync(stop).GetAwaiter().GetResult();
            return new(to, process, ModelJson.Read<ManagerListing>(Encoding.UTF8.GetBytes(listing)));
        }
        catch (Exception broken) when (broken is IOException or JsonException)
        {
            process.Dispose();
            throw new EngineUnreachableException($"the connection to the daemon at {to.Url} broke: {broken.Message}", broken);
        }
    }

    /// <summary>Without multiplexing, the connection is the login itself, and ends it.</summary>
    internal DaemonConnection Connect() => streams is null ? new LoginConnection(ssh) : MultiplexedConnection.Open(streams);

    public void Dispose()
    {
        streams?.Dispose();
        ssh.Dispose();
    }

    private sealed class LoginConnection(SshProcess ssh) : DaemonConnection(ssh)
    {
        private SshProcess Ssh => (SshProcess)Stream;

        internal override bool HasEnded => Ssh.HasEnded;

        internal override void CloseInput() => Ssh.CloseInput();

        internal override void Abort() => Ssh.Kill();
    }
}
