using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Linux;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Advice;
using Orchestrator.Tests.Simulation.Histories;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>The real command line and API on a simulated cluster: the manager host1, and the workers host2 to host4.</summary>
internal sealed class AdviceLab : IAsyncDisposable
{
    /// <summary>The keys of a service whose program keeps running.</summary>
    internal const string Sleeper = "image: 'localhost:1/app', command: [sleep, 1d]";

    internal const string Volume = "app_data";

    private readonly SharedCluster shared;
    private readonly SimulatedDaemon daemon;

    /// <summary>The client blocks its thread while another one responds, and the pool is slow to add threads.</summary>
    static AdviceLab() => ThreadPool.SetMinThreads(4 * Environment.ProcessorCount, 1);

    private AdviceLab(SimulatedCluster cluster)
    {
        (Cluster, shared) = (cluster, new(cluster));
        var logs = new SimulatedLogs();
        daemon = new(cluster, new(cluster.Leader) { Cluster = shared, Logs = logs, ArchivedLogs = logs }) { Input = [.. "y\n"u8] };
        daemon.Router.Map("GET", "/volumes", Permission.Basic, request => request.ReplyAsync(new VolumeListReply()));
        daemon.Router.Map("GET", "/info", Permission.Basic, request =>
            request.ReplyAsync(new InfoReply { Swarm = new() { NodeId = cluster.Leader.Self.Value } }));
        daemon.Router.Map("GET", "/orch/registry/nodes", Permission.Basic, request =>
            request.ReplyAsync<IReadOnlyList<RegistryNodeStatus>>([]));
        daemon.Router.Map("POST", "/auth", Permission.Basic, request =>
            request.ReplyAsync(new RegistryLoginReply { Status = "Login Succeeded" }));
        daemon.Router.Map("GET", "/orch/volumes/{name}/stat", Permission.Basic, ServeFilesAsync);
        daemon.Router.Map("GET", "/orch/volumes/{name}/archive", Permission.Basic, ServeFilesAsync);
        daemon.Router.Map("PUT", "/orch/volumes/{name}/archive", Permission.Basic, ServeFilesAsync);
        daemon.Router.Map("DELETE", "/orch/nodes/{node}/volumes/{name}", Permission.Basic, RemoveVolumeAsync);
        Reader = new(TryAsync, look => PassAsync(Math.Min(look, 20)));
    }

    internal SimulatedCluster Cluster { get; }

    internal AdviceReader Reader { get; }

    internal ClusterState State => Cluster.Leader.State;

    internal DateTimeOffset Now => Cluster.Leader.Now;

    /// <summary>The node that has <see cref="Volume"/>.</summary>
    internal SimulatedHost Primary => Cluster.Hosts.Single(host => host.Id == State.Volumes[Volume].Primary);

    internal static async Task<AdviceLab> StartAsync()
    {
        var root = Directory.CreateDirectory($"/dev/shm/orch-test-{Guid.NewGuid():N}").FullName;
        var builds = new BuildStorage(root, TimeProvider.System);
        var store = await ImageStore.OpenAsync(new() { DataRoot = root }, builds, CancellationToken.None);
        var lab = new AdviceLab(new(root, store.Files, workers: 3));
        await lab.daemon.StartAsync();
        return lab;
    }

    internal Task PassAsync(int seconds) => shared.PassAsync(TimeSpan.FromSeconds(seconds));

    internal void CheckRequests() => shared.ChecksRequests = true;

    /// <summary>Lets commands list the nodes' volumes. The list lacks the standby copies, which are not on a simulated disk.</summary>
    internal void ServeDisks() => daemon.Router.Map("GET", "/orch/storage", Permission.Basic, ListDisksAsync);

    internal void EachTurn(Action loop) => shared.EachTurn += loop;

    /// <summary>The command must succeed.</summary>
    internal async Task RunAsync(string line) => (await TryAsync([.. ShellWords.Split(line).Value])).Succeeded();

    /// <summary>Time stands still until the command has changed something, so a slow machine shows the same output.</summary>
    internal async Task<ShellResult> TryAsync(string[] words)
    {
        var (before, command) = (shared.Proposals, Task.Run(() => daemon.RunAsync(["--config", $"{Cluster.Root}/client", .. words])));
        while (await Task.WhenAny(command, Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System)) != command)
        {
            if (shared.Proposals > before && !words.Contains("--detach"))
                await PassAsync(1);
        }

        return await command;
    }

    /// <summary>Interrupts the command as soon as it has changed something. Returns its output.</summary>
    internal async Task<string> InterruptAsync(string line)
    {
        using var interrupt = new CancellationTokenSource();
        await using var output = new StringWriter();
        var before = shared.Proposals;
        var command = Task.Run(() => daemon.ServeAsync([.. ShellWords.Split(line).Value], output, interrupt.Token));
        while (shared.Proposals == before && !command.IsCompleted)
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System);
        await interrupt.CancelAsync();
        await command;
        return output.ToString();
    }

    /// <summary>Deploys the stack <c>app</c>, and lets ten seconds pass.</summary>
    /// <param name="services">The entries of a mapping in YAML's flow style.</param>
    /// <param name="rest">The other top-level keys.</param>
    internal async Task DeployAsync(string services, string rest = "", string flags = "")
    {
        var file = await WriteAsync("project/compose.yml", $"services: {{{services}}}\n{rest}\n");
        await RunAsync($"stack deploy --detach --resolve-image never {flags} -c {file} app");
        await PassAsync(10);
    }

    /// <summary>Deploys the service <c>web</c> with these further keys.</summary>
    internal Task DeployWebAsync(string keys = "", string rest = "") => DeployAsync($"web: {{{Sleeper}, {keys}}}", rest);

    /// <summary>Returns the file's path.</summary>
    internal async Task<string> WriteAsync(string name, string content)
    {
        var path = Path.Join(Cluster.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, content);
        return path;
    }

    /// <summary>The cluster guards only a volume that a task has written.</summary>
    internal Task WriteRowAsync()
    {
        Primary.Containers.Values.Single(container => container.IsRunning).Write("data/row", "precious");
        Primary.Events++;
        return PassAsync(2);
    }

    internal async Task CreateSecretAsync(string name, string content) =>
        await RunAsync($"secret create {name} {await WriteAsync(name, content)}");

    internal void Apply(Command command) => Cluster.Leader.Apply(command);

    internal void Raise(string host, string type, string subject = "") => Apply(
        new RegisterNode(new(host), State.Nodes[new(host)].Description!, "")
        {
            At = Now, Conditions = [new() { Type = type, Subject = subject, Message = $"{host} has this trouble" }],
        });

    internal void Describe(string host, Func<NodeDescription, NodeDescription> change) =>
        Apply(new RegisterNode(new(host), change(State.Nodes[new(host)].Description!), "") { At = Now });

    /// <summary>The primary of <see cref="Volume"/> reports this from now on.</summary>
    internal void Report(Func<VolumeStatus, VolumeStatus> change)
    {
        Cluster.VolumeFault = report => report.Status is { } status ? report with { Status = change(status) } : report;
        var volume = State.Volumes[Volume];
        NodeVolumeReport now =
            new(volume.Primary, new() { Name = Volume, Id = volume.Id, Epoch = volume.Epoch, Status = change(volume.Status) });
        Apply(new ReportVolumes([now]) { At = Now });
    }

    /// <summary>Stands for the daemon, which forwards the request to the node that it names.</summary>
    private Task ServeFilesAsync(ApiRequest request)
    {
        var router = new ApiRouter(Release.Version, Cluster.Leader, NullLogger<ApiRouter>.Instance);
        new VolumeFileApi(HostOf(request.Query("node")).Store).Map(router);
        return router.DispatchAsync(request.Http);
    }

    private Task ListDisksAsync(ApiRequest request) => request.ReplyAsync<IReadOnlyList<NodeStorage>>(
    [
        .. Cluster.Hosts.Where(host => host.IsOn).Select(host => new NodeStorage
        {
            NodeId = host.Id, Hostname = host.Id.Value, Usage = new() { Volumes = [.. host.Store.List().Select(VolumeApi.Show)] },
        }),
    ]);

    private async Task RemoveVolumeAsync(ApiRequest request)
    {
        await HostOf(request.Argument("node")).Store.RemoveUnusedAsync(new RemovalOrder(request.Argument("name")), request.Stop);
        await request.ReplyAsync(204);
    }

    private SimulatedHost HostOf(string? name) => Cluster.Hosts.Single(host => host.Id.Value == name);

    public async ValueTask DisposeAsync()
    {
        await daemon.DisposeAsync();
        shared.Dispose();
        foreach (var container in Cluster.Hosts.SelectMany(host => host.Containers.Values))
            container.Dispose();
        FileTree.Delete(Cluster.Root);
        if (Directory.Exists(Cluster.HostPaths))
            FileTree.Delete(Cluster.HostPaths);
    }
}
