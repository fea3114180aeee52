using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.ProjectFiles.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The real API of a simulated cluster on a Unix socket, and the real command line as its client.</summary>
internal sealed class SimulatedDaemon : IHttpApplication<HttpContext>, IAsyncDisposable
{
    /// <summary>A stated commit saves each deploy a start of Git.</summary>
    private static readonly Dictionary<string, string> Variables = new()
    {
        ["PATH"] = Environment.GetEnvironmentVariable("PATH")!, ["HOME"] = "/nonexistent", ["ORCH_MONITOR"] = "100ms",
        ["BACKUP_KEY"] = "test", [GitCommit.Variable] = new('1', 40),
    };

    private readonly string socket;
    private readonly TimeProvider time;
    private readonly ApiRouter router;
    private readonly KestrelServer server;

    internal SimulatedDaemon(SimulatedCluster cluster, ManagerNode? manager = null)
    {
        (socket, time) = ($"{cluster.Root}/api.sock", cluster.Leader);
        router = new(Release.Version, time, NullLogger<ApiRouter>.Instance);
        var (node, logs) = (manager ?? new ManagerNode(cluster.Leader), NullLoggerFactory.Instance);
        var host = new ClusterApiHost(node, (image, _, _) => Task.FromResult(cluster.Registry.Resolve(image)));
        ClusterApi.Map(router, node, host with { AskNodes = cluster.AskNodesAsync }, time, logs);
        new StackPathApi(node, () => null, cluster.Images, time).Map(router);
        var paths = new StackPathAccess(node, cluster.AskNodesAsync, time);
        router.Around("POST", "/orch/stacks/{name}/paths", _ => async request =>
            await request.ReplyAsync(await paths.AskAsync(request, await request.BodyAsync<PathQuery>())));
        router.Map("GET", "/version", Permission.Deploy, request => request.ReplyAsync(new VersionReply { Version = Release.Version }));
        router.Map("GET", "/_ping", Permission.Deploy, _ => Task.CompletedTask);
        cluster.Registry.Map(router);

        var options = new KestrelServerOptions();
        options.ListenUnixSocket(socket);
        server = new(Options.Create(options), new SocketTransportFactory(Options.Create(new SocketTransportOptions()), logs), logs);
    }

    internal ApiRouter Router => router;

    /// <summary>The standard input of each command.</summary>
    internal byte[] Input { get; init; } = [];

    internal Task StartAsync() => server.StartAsync(this, CancellationToken.None);

    /// <param name="commit">The folder into which a watch has fetched a commit; null for a user's command.</param>
    internal Task<ShellResult> RunAsync(string[] words, string? commit = null)
    {
        var confined = new Dictionary<string, string>(Variables) { [ProjectPath.ConfineVariable] = "1" };
        return RunAsync(words, shell => commit is null ? shell : shell with { Folder = commit, Environment = confined });
    }

    internal async Task<ShellResult> RunAsync(string[] words, Func<Cli.Commands.Shell, Cli.Commands.Shell> adjust)
    {
        await using StringWriter output = new(), error = new();
        using var raw = new MemoryStream();
        var shell = adjust(CreateShell(output, error, raw));
        var code = await CommandLine.RunAsync(["-H", $"unix://{socket}", .. words], shell, CancellationToken.None);
        if (code == 130)
            throw new OperationCanceledException("the command line has caught a signal that was meant for the test");
        return new(string.Join(' ', words), code, output + Encoding.UTF8.GetString(raw.ToArray()), error.ToString());
    }

    /// <summary>For a command that runs until it is stopped.</summary>
    internal Task ServeAsync(string[] words, TextWriter output, CancellationToken stop)
    {
        var shell = CreateShell(output, output, Stream.Null) with { Time = TimeProvider.System };
        return CommandLine.RunAsync(["-H", $"unix://{socket}", .. words], shell, stop);
    }

    internal async Task<IReadOnlyList<PathReport>> AskNodesAsync(PathQuery query)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, stop) => ConnectAsync(stop) });
        using var body = new ByteArrayContent(ModelJson.Write(query)) { Headers = { ContentType = new("application/json") } };
        using var response = await client.PostAsync(new Uri("http://localhost/orch/stacks/app/paths"), body);
        return ModelJson.Read<IReadOnlyList<PathReport>>(await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync());
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => router.DispatchAsync(context);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async ValueTask DisposeAsync()
    {
        await server.StopAsync(CancellationToken.None);
        server.Dispose();
    }

    private Cli.Commands.Shell CreateShell(TextWriter output, TextWriter error, Stream raw) => new()
    {
        Out = new(output), Error = new(error), OpenInput = () => new MemoryStream(Input), RawOut = raw, RawError = raw,
        Environment = Variables, Folder = Path.GetDirectoryName(socket)!, Time = time,
    };

    private async ValueTask<Stream> ConnectAsync(CancellationToken stop)
    {
        var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), stop);
        return new NetworkStream(connection, ownsSocket: true);
    }
}
