using System.CommandLine;
using System.Globalization;
using System.Net.Http.Headers;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Demo;

/// <summary>
/// <c>orch demo</c>: starts a daemon with roots of its own, makes it a cluster of one host, and deploys the stack <c>hello</c> there.
/// </summary>
internal static class DemoCommand
{
    private const string Stack = "hello";
    private const string ServiceName = "hello_web";
    private const int DefaultPort = 8080, ClusterPort = 2377, DataPathPort = 4789;

    /// <summary>A cluster also uses the port after each of its two, so the next cluster leaves a gap.</summary>
    private const int PortStep = 100, MaxPortShift = 1000;

    internal static Command Create(Shell shell)
    {
        var port = Flags.Integer("--port", "Port of the web page (default 8080, or the next free port)");
        var demo = new Command("demo", "Run a demo stack on this machine; 'demo down' removes it").WithAction(
            shell, [port], async (call, stop) => await UpAsync(call, call.Get(port), stop));
        demo.Subcommands.Add(DemoDown.Create(shell));
        return demo;
    }

    private static async Task<int> UpAsync(Invocation call, int? wanted, CancellationToken stop)
    {
        if (!Environment.IsPrivilegedProcess)
            throw new CommandException("the demo runs containers, which needs root: sudo ./orch demo");
        if (wanted is < 1 or > 65535)
            throw new CommandException($"--port {wanted} is not a port: a port is a whole number from 1 to 65535");
        var shell = call.Shell;
        using var client = new EngineClient(new EngineAddress(DemoHost.Socket, "demo"));
        using var inside = call.With(client);
        var started = false;
        try
        {
            var host = new DemoHost(shell.Time);
            var running = await DemoHost.IsRespondingAsync(client, stop);
            var port = await PortAsync(inside, wanted, running, stop);
            await shell.Out.WriteLineAsync($"Web page:  http://localhost:{port}/");
            await shell.Out.WriteLineAsync($"Connect:   export ORCH_HOST=unix://{DemoHost.Socket}\n");
            await shell.Out.FlushAsync(stop);
            if (!running)
            {
                started = true;
                await PrintAsync(shell, $"Starting a daemon in {DemoHost.DataRoot} and {DemoHost.ExecRoot} (log: {DemoHost.LogFile})");
                await host.StartAsync(client, stop);
            }
            await InitializeAsync(inside, stop);
            var route = await DemoRoute.PrepareAsync(client, port, stop);
            var code = await DeployAsync(inside, port, stop);
            if (code != 0)
                return code;
            await FetchAsync(shell, port, stop);
            await PrintAsync(shell, $"GET {route} -> {Heading(await DemoRoute.FetchAsync(client, route, shell.Time, stop))}");
            await ScaleAsync(inside, 5, stop);
            await PrintAsync(shell, Next(port, route));
            return 0;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && started)
        {
            await PrintAsync(shell, "\nInterrupted: removing the demo");
            await DemoDown.RunAsync(inside, CancellationToken.None);
            throw;
        }
    }

    private static async Task PrintAsync(Shell shell, string text)
    {
        await shell.Out.WriteLineAsync(text);
        await shell.Out.FlushAsync(CancellationToken.None);
    }

    /// <summary>The port of a demo that is already running, else the wanted port, else the next free one.</summary>
    private static async Task<int> PortAsync(Invocation call, int? wanted, bool running, CancellationToken stop)
    {
        if (running)
        {
            var services = await call.Client.GetAsync<InfoReply>("/info", stop) is { Swarm.LocalNodeState: LocalNodeState.Active }
                ? await call.ServicesAsync(Flags.Filters(null, ("name", ServiceName)), stop) : [];
            var used = services.SelectMany(s => s.Endpoint.Ports).FirstOrDefault(p => p.TargetPort == 80)?.PublishedPort;
            if (used is > 0 && (wanted is null || wanted == used))
                return used.Value;
        }
        var first = wanted ?? DefaultPort;
        if (DemoHost.IsFree(first))
            return first;
        for (var port = first + 1; port <= 65535; port++)
        {
            if (!DemoHost.IsFree(port))
                continue;
            await PrintAsync(call.Shell, $"Port {first} is in use; using {port}");
            return port;
        }
        throw new CommandException($"no port from {first} to 65535 is free");
    }

    private static async Task InitializeAsync(Invocation call, CancellationToken stop)
    {
        var info = await call.Client.GetAsync<InfoReply>("/info", stop);
        if (info.Swarm.LocalNodeState != LocalNodeState.Active)
        {
            await PrintAsync(call.Shell, "Initializing a swarm on this host");
            await call.Client.SendAsync<SwarmInitRequest, string>(HttpMethod.Post, "/swarm/init", PlanInit(DemoHost.IsFree), stop);
        }
    }

    /// <summary>On a node of another cluster, the demo's cluster takes other ports for its manager and for its tunnels.</summary>
    internal static SwarmInitRequest PlanInit(Func<int, bool> isFree)
    {
        for (var shift = 0; shift <= MaxPortShift; shift += PortStep)
        {
            if (isFree(ClusterPort + shift))
                return new() { ListenAddr = $"0.0.0.0:{ClusterPort + shift}", DataPathPort = (uint)(DataPathPort + shift) };
        }

        throw new CommandException($"the demo needs one of the ports {ClusterPort}, {ClusterPort + PortStep}, …, and all are in use");
    }

    private static async Task<int> DeployAsync(Invocation call, int port, CancellationToken stop)
    {
        var shell = call.Shell;
        await LoadBaseAsync(call, stop);
        var paths = await DemoFiles.WriteAsync(DemoHost.Example, stop);
        var at = shell with
        {
            Environment = new Dictionary<string, string>(shell.Environment) { ["PORT"] = port.ToString(CultureInfo.InvariantCulture) },
            Folder = Path.GetDirectoryName(paths[0])!,
        };
        await PrintAsync(shell, "Deploying the stack 'hello'");
        var project = new Project(await StackFiles.ReadAsync(at, paths), Stack, new(at, at.Folder));
        var options = new DeployOptions { Tags = new("never") };
        var terminal = new TerminalDeploy(call, options) { Monitor = TimeSpan.Zero }; // the demo fetches the page
        return await DeployPipeline.RunAsync(call, project, options, terminal, stop);
    }

    private static async Task LoadBaseAsync(Invocation call, CancellationToken stop)
    {
        var have = await call.Client.GetAsync<IReadOnlyList<ImageSummary>>(
            EngineClient.Query("/images/json", ("filters", EngineClient.Filters(Flags.Filters(null, ("reference", BaseImage.Name))))),
            stop);
        if (have.Count > 0)
            return;
        await PrintAsync(call.Shell, $"Building the image {BaseImage.Name} from this host's busybox");
        using var body = new ByteArrayContent(await BaseImage.ArchiveAsync(stop))
        {
            Headers = { ContentType = new MediaTypeHeaderValue("application/x-tar") },
        };
        using var response = await call.Client.OpenAsync(HttpMethod.Post, EngineClient.Query("/images/load", ("quiet", "1")), body, stop);
        await ProgressStream.WriteAsync(response, call.Shell.Out, stop);
    }

    /// <summary>Requests the page, each time over a new connection, until three replicas have answered.</summary>
    private static async Task FetchAsync(Shell shell, int port, CancellationToken stop)
    {
        var handler = HttpHandlers.Create(proxy: null);
        handler.PooledConnectionLifetime = TimeSpan.Zero;
        using var http = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(5) };
        var seen = new HashSet<string>(StringComparer.Ordinal);
        HttpRequestException? last = null;
        for (var i = 0; i < 100 && seen.Count < 3; i++)
        {
            try
            {
                var line = Heading(await http.GetStringAsync(new Uri($"http://localhost:{port}/"), stop));
                if (seen.Add(line))
                    await PrintAsync(shell, $"GET http://localhost:{port}/ -> {line}");
            }
            catch (HttpRequestException e)
            {
                last = e;
                await Task.Delay(TimeSpan.FromMilliseconds(50), shell.Time, stop);
            }
        }
        if (seen.Count < 3)
            throw new CommandException($"only {seen.Count} of 3 replicas answered requests for the page{(last is null ? "" : $" (last failure: {last.Message})")}");
    }

    private static string Heading(string page) => page.Split(["<h1>", "</h1>"], StringSplitOptions.None) is [_, var text, ..] ? text : page;

    private static async Task ScaleAsync(Invocation call, ulong replicas, CancellationToken stop)
    {
        await PrintAsync(call.Shell, $"Scaling {ServiceName} to {replicas}");
        var service = await call.ServiceAsync(ServiceName, stop);
        var wait = new ServiceWaiter(call) { IsScaling = true };
        await wait.RecordBaselineAsync(Flags.Filters(null, ("service", service.Id.Value)), stop);
        await ServiceUpdateCommand.SendAsync(
            call, service, service.Spec with { Mode = new ServiceMode { Replicated = new ReplicatedMode { Replicas = replicas } } }, stop);
        var code = await wait.WaitAsync([service.Id.Value], $"orch service ps {ServiceName}", stop);
        stop.ThrowIfCancellationRequested();
        if (code != 0)
            throw new CommandException($"{ServiceName} could not be scaled");
    }

    private static string Next(int port, Uri route) => $"""

        The demo is running: http://localhost:{port}/   (reload it: another replica answers)
        With HTTPS:          {route}   (its certificate is from the CA that "./orch route ca" prints)

          export ORCH_HOST=unix://{DemoHost.Socket}
          ./orch service ps {ServiceName}
          ./orch service logs {ServiceName}
          ./orch service scale {ServiceName}=2
          ./orch route ls
          ./orch route logs
          ./orch ps
          docker -H $ORCH_HOST service ls      docker's own client works too

        Remove it with: ./orch demo down
        """;
}
