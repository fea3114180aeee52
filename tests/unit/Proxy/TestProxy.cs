using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Proxy;
using Orchestrator.Proxy.Control;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Proxy;

/// <summary>A proxy in this process on loopback, with a client for it. No timeout of it is short unless a test says so.</summary>
internal sealed class TestProxy : IAsyncDisposable
{
    internal const string Host = "shop.test";

    private readonly CancellationTokenSource deadline = new(TestTimeout.Default);
    private readonly List<(CancellationTokenSource Stop, Task Run)> started = [];
    private readonly Dictionary<int, SafeFileHandle> bound = [];
    private readonly ProxyOptions options;

    private TestProxy(Func<ProxyOptions, ProxyOptions>? change)
    {
        Config = new() { HttpPort = Reserve(), HttpsPort = Reserve() };
        options = new(Directory.CreateTempSubdirectory("orch-proxy-").FullName)
        {
            HandshakeTimeout = TestTimeout.Default, BackendWait = TestTimeout.Default, ConnectTimeout = TestTimeout.Default,
            Linger = TestTimeout.Default, TaskKeepAlive = new(Idle: 600, Interval: 1, ProbeCount: 1),
            Listen = port => bound.TryGetValue(port, out var handle) ? Share(handle) : throw new LinuxException("bind", Errno.EACCES),
        };
        options = change?.Invoke(options) ?? options;
        Control = new(options.Directory, TimeProvider.System);
        Http = new(Handler()) { Timeout = TestTimeout.Default };
    }

    internal ProxyConfig Config { get; }

    internal ProxyClient Control { get; }

    /// <summary>Connects to this proxy whatever the URL's host is.</summary>
    internal HttpClient Http { get; }

    internal string Folder => options.Directory;

    internal CancellationToken Deadline => deadline.Token;

    internal static HttpRoute Plain { get; } = new() { Host = Host, Schemes = RouteSchemes.Http };

    internal static HttpRoute Secure { get; } = new() { Host = Host };

    internal static async Task<TestProxy> StartAsync(Func<ProxyOptions, ProxyOptions>? change = null)
    {
        var proxy = new TestProxy(change);
        await proxy.StartProcessAsync();
        await proxy.ApplyAsync(new() { Config = proxy.Config, Certificates = [Certificate(Host)] });
        return proxy;
    }

    internal static HostCertificate Certificate(string host, int days = 1)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var made = new CertificateRequest($"CN={host}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-9), now.AddDays(days));
        return new() { Host = host, Chain = made.ExportCertificatePem(), Key = key.ExportPkcs8PrivateKeyPem() };
    }

    internal static ProxyChanges Service(string name, HttpRoute[] routes, params RouteBackend[] backends) => new()
    {
        Routes = [new() { ServiceId = new(name), ServiceName = name, Routes = routes }],
        Backends = [new() { ServiceId = new(name), Backends = backends }],
    };

    /// <summary>Binds a free port, which the proxy gets when its settings name it.</summary>
    internal int Reserve()
    {
        var handle = TcpListeners.Open(new IPEndPoint(IPAddress.Loopback, 0));
        using var view = new Socket(new SafeSocketHandle(handle.DangerousGetHandle(), ownsHandle: false));
        var port = ((IPEndPoint)view.LocalEndPoint!).Port;
        bound[port] = handle;
        return port;
    }

    /// <summary>Takes a reserved port away, so that the proxy cannot open it by itself.</summary>
    internal SafeFileHandle Withdraw(int port) => bound.Remove(port, out var handle) ? handle : throw new ArgumentException("not reserved");

    /// <summary>Starts another proxy in the directory, as <c>orch proxy</c> would.</summary>
    internal async Task StartProcessAsync()
    {
        var server = await ProxyServer.StartAsync(options, TimeProvider.System, NullLoggerFactory.Instance);
        var stop = new CancellationTokenSource();
        started.Add((stop, RunAsync()));

        async Task RunAsync()
        {
            await using (server)
                await server.RunAsync(stop.Token);
        }
    }

    /// <summary>Completes when the proxy of that number has exited.</summary>
    internal Task Exit(int number) => started[number].Run.WaitAsync(Deadline);

    /// <summary>As SIGTERM does.</summary>
    internal async Task TerminateAsync(int number)
    {
        await started[number].Stop.CancelAsync();
        await Exit(number);
    }

    internal Task ApplyAsync(ProxyChanges changes) => Control.ApplyAsync(changes, Deadline);

    internal Task ServeAsync(HttpRoute route, params RouteBackend[] backends) => ApplyAsync(Service("web", [route], backends));

    internal async Task<ProxyStatus> StatusAsync() => (await Control.StatusAsync(Deadline))!;

    internal async Task<ControlReply> CallAsync(ControlRequest request, params SafeFileHandle[] files)
    {
        using var connection = await ControlConnection.ConnectAsync(Folder, Deadline);
        return await connection!.CallAsync(request, files, Deadline);
    }

    internal async Task<int> InFlightAsync(RouteBackend backend) =>
        (await CallAsync(new(ControlCall.InFlight) { Address = backend.Address })).InFlight;

    /// <summary>A request is logged and counted after its client has the response.</summary>
    internal async Task<List<AccessLogEntry>> LogAsync(int count)
    {
        var entries = new List<AccessLogEntry>();
        await UntilAsync(async () => (entries = await Control.ReadLogAsync(new(), Deadline).ToListAsync()).Count >= count);
        return entries;
    }

    internal async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Deadline);
    }

    internal SocketsHttpHandler Handler() => new()
    {
        UseProxy = false, UseCookies = false, AllowAutoRedirect = false,
#pragma warning disable CA5359, MA0039 // The tests' certificates sign themselves.
        SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
#pragma warning restore CA5359, MA0039
        ConnectCallback = async (context, _) => await ConnectAsync(context.DnsEndPoint.Port == 443 ? Config.HttpsPort : Config.HttpPort),
    };

    internal async Task<NetworkStream> ConnectAsync(int? port = null)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port ?? Config.HttpPort!.Value, Deadline);
        return new(socket, ownsSocket: true);
    }

    internal async Task<SslStream> HandshakeAsync(string serverName, byte[]? first = null, int? port = null)
    {
        var plain = await ConnectAsync(port ?? Config.HttpsPort);
        await plain.WriteAsync(first ?? [], Deadline);
        var (tls, settings) = (new SslStream(plain), Handler().SslOptions);
        settings.TargetHost = serverName;
        await tls.AuthenticateAsClientAsync(settings, Deadline);
        return tls;
    }

    /// <summary>Sends the text as it is, and returns all that comes until the proxy closes the connection.</summary>
    internal async Task<string> SendAsync(string request, Stream? connection = null)
    {
        await using var stream = connection ?? await ConnectAsync();
        using var received = new MemoryStream();
        try
        {
            await stream.WriteAsync(Encoding.Latin1.GetBytes(request), Deadline);
            await stream.CopyToAsync(received, Deadline);
        }
        catch (IOException)
        {
            // A reset also ends the response, and tests check what came before it.
        }

        return Encoding.Latin1.GetString(received.ToArray());
    }

    /// <summary>Returns all that has arrived by the time that the text is among it.</summary>
    internal async Task<string> ReadUntilAsync(Socket socket, string part)
    {
        var (text, buffer) = ("", new byte[4096]);
        while (!text.Contains(part, StringComparison.Ordinal))
        {
            var count = await socket.ReceiveAsync(buffer, Deadline);
            Assert.True(count > 0, $"the connection has ended after: {text}");
            text += Encoding.Latin1.GetString(buffer, 0, count);
        }

        return text;
    }

    internal Task<string> GetAsync(string target, string headers = "", string host = Host, Stream? connection = null) =>
        SendAsync($"GET {target} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n{headers}\r\n", connection);

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        foreach (var (stop, run) in started)
        {
            await stop.CancelAsync();
            await run;
            stop.Dispose();
        }

        foreach (var handle in bound.Values)
            handle.Dispose();
        deadline.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>The port stays reserved when the proxy closes it, so no other test can take it before a restart.</summary>
    private static SafeFileHandle Share(SafeFileHandle handle) => new(handle.DangerousGetHandle(), ownsHandle: false);
}
