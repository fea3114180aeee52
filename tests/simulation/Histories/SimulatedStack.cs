using System.Text;
using System.Threading.Channels;
using Orchestrator.Linux;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>The stack <c>app</c> in a simulated cluster, whose files are in memory.</summary>
internal sealed class SimulatedStack(SimulatedCluster cluster, SimulatedDaemon daemon) : IStackDriver
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly Laptop laptop = new($"{cluster.Root}/laptop");
    private readonly SimulatedLeader leader = cluster.Leader;

    /// <summary>The client blocks its thread while another one responds, and the pool is slow to add threads.</summary>
    static SimulatedStack() => ThreadPool.SetMinThreads(4 * Environment.ProcessorCount, 1);

    public StringBuilder Transcript { get; } = new();

    private DeployStatus? Deploy => leader.State.Deploys.GetValueOrDefault("app")?.Status;

    internal static async Task<IStackDriver> StartAsync(int workers)
    {
        var root = Directory.CreateDirectory($"/dev/shm/orch-test-{Guid.NewGuid():N}").FullName;
        var builds = new BuildStorage(root, TimeProvider.System);
        var store = await ImageStore.OpenAsync(new() { DataRoot = root }, builds, CancellationToken.None);
        var cluster = new SimulatedCluster(root, store.Files, workers);
        var daemon = new SimulatedDaemon(cluster);
        await daemon.StartAsync();
        return new SimulatedStack(cluster, daemon);
    }

    public Task<ShellResult> TryAsync(string line) => TryAsync(line, commit: null);

    public async Task<ShellResult> DeployAsync(Project project, string flags)
    {
        foreach (var mount in project.Mounts.Values.Where(mount => mount.Kind == SourceKind.NodePath))
            Directory.CreateDirectory(cluster.Hosts[^1].Top + mount.Source);
        var compose = ComposeFile.Format(project, "/backups");
        Transcript.Append(compose.Compose).Append(compose.Settings);
        if (project.Entrance == Entrance.Pasted)
            return await ChangeAsync("# pasted into the dashboard", () => SimulatedBrowser.PasteAsync(daemon, compose.Compose));
        var line = $"stack deploy -c {await laptop.SaveAsync(project, compose)} {flags} app";
        return await TryAsync(line, project.Entrance == Entrance.Commit ? laptop.LocateCheckout(project) : null);
    }

    public Task<int?> ReadNumberAsync() => Task.FromResult(leader.State.StackHistories.GetValueOrDefault("app")?.NewestNumber);

    public async Task<Observation?> ObserveAsync(string service) => (await AwaitContainerAsync(service))?.Observe();

    public Task<string> DescribeProblemsAsync() =>
        Task.FromResult(string.Join("; ", leader.Finder.Report(default).Problems.Select(problem => problem.Rendered().Message)));

    public Task PauseAsync() => cluster.RunUntilAsync(() => false, IStackDriver.Pause);

    public async Task WriteAsync(string service, string path, string content)
    {
        var container = await RequireContainerAsync(service);
        container.Write(path, content);
        HostOf(container).RecordEvent(container);
    }

    public async Task ActAsync(FileAct act)
    {
        var container = await RequireContainerAsync("web");
        container.Site!.Run(act);
        HostOf(container).Events++;
    }

    public async Task CrashAsync(string service) => (await RequireContainerAsync(service)).Dispose();

    public async Task CrashDaemonsAsync()
    {
        await leader.RestartAsync();
        cluster.Hosts.ForEach(host => host.RestartDaemon());
        await PauseAsync();
    }

    public Task SwitchRegistryAsync(bool isAway) => Task.FromResult(cluster.Registry.IsAway = isAway);

    public async Task StoreSecretAsync(string value) => (await RunAsync(["stack", "env", "set", "app", $"SECRET={value}"])).Succeeded();

    public Task MoveTagAsync(int number) => Task.FromResult(cluster.Registry.Pushed = number);

    public async Task<string?> FindVolumeAsync(string target) => (await RequireContainerAsync(Targets.Writer(target))).Mounts
        .FirstOrDefault(mount => mount.Type == "volume" && mount.Target.StartsWith($"/app/{target}", StringComparison.Ordinal))?.Source;

    /// <summary>A simulated node has no Engine API, so it lists no volume.</summary>
    public Task RemoveDanglingAsync(IEnumerable<string> volumes) => Task.CompletedTask;

    public async Task BackUpAsync(string volume)
    {
        await RequestAsync(new BackUpVolume(volume) { At = leader.Now });
        cluster.Copies.BackUp(volume);
        await PauseAsync();
    }

    public async Task RestoreAsync(string volume)
    {
        await RequestAsync(new RestoreVolume(volume, $"{leader.State.Index}", "latest", Node: null, From: null) { At = leader.Now });
        var epoch = leader.State.Volumes[volume].Epoch;
        await AwaitAsync("the restore", () => leader.State.Volumes[volume].Status.ActiveEpoch > epoch);
    }

    public async Task<string> PowerOffAsync(string service, IEnumerable<string> copied)
    {
        await PauseAsync();
        var records = copied.Select(name => leader.State.Volumes.GetValueOrDefault(name));
        await AwaitAsync("a standby copy", () => records.All(volume => volume is null or { Status.Standbys.Count: > 0 }));
        var host = HostOf(await RequireContainerAsync(service));
        host.PowerOff();
        return host.Id.Value;
    }

    public Task PowerOnAsync(string host)
    {
        cluster.Hosts.Single(one => one.Id.Value == host).PowerOn();
        return PauseAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await daemon.DisposeAsync();
        foreach (var container in cluster.Hosts.SelectMany(host => host.Containers.Values))
            container.Dispose();
        laptop.Dispose();
        FileTree.Delete(cluster.Root);
        if (Directory.Exists(cluster.HostPaths))
            FileTree.Delete(cluster.HostPaths);
    }

    /// <summary>Time stands still during a command, so it is detached.</summary>
    private Task<ShellResult> TryAsync(string line, string? commit)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Except(["--detach", "--detach=false"]);
        return ChangeAsync($"$ orch {line}", () => RunAsync([.. words, "--detach"], commit));
    }

    /// <summary>The leader's verdict on the deploy gives the exit code.</summary>
    private async Task<ShellResult> ChangeAsync(string heading, Func<Task<ShellResult>> submit)
    {
        var earlier = Deploy?.Id;
        var result = await submit();
        Transcript.Append($"{heading}\n{result.Output}{result.Error}");
        await AwaitAsync("the end of the deploy", () => Deploy is null or { HasEnded: true });
        if (Deploy is { HasSucceeded: false } failed && failed.Id != earlier)
        {
            Transcript.AppendLine($"{failed.State}: {failed.Failure?.Message}");
            result = result with { ExitCode = 1 };
        }

        Transcript.AppendLine($"(exit code {result.ExitCode})");
        await cluster.RunUntilAsync(() => cluster.IsIdle, IStackDriver.Pause);
        return result;
    }

    /// <summary>A removal polls until the dependent services have stopped, so time passes while its request sleeps.</summary>
    private async Task<ShellResult> RunAsync(string[] words, string? commit = null)
    {
        var sleeps = Channel.CreateUnbounded<Action>();
        leader.Sleeps = words is ["stack", "rm", ..] ? sleeps.Writer : null;
        var command = Task.Run(() => daemon.RunAsync(words, commit)); // the client blocks its thread
        while (await Task.WhenAny(command, sleeps.Reader.WaitToReadAsync().AsTask()) != command)
        {
            await PauseAsync();
            (await sleeps.Reader.ReadAsync())();
        }

        leader.Sleeps = null;
        return await command;
    }

    private async Task RequestAsync(VolumeCommand command)
    {
        if ((await leader.Cluster.ProposeAsync(command, CancellationToken.None)).Refusal is { } refusal)
            throw new InvalidOperationException(refusal.Message);
    }

    private async Task AwaitAsync(string what, Func<bool> isDone)
    {
        if (!await cluster.RunUntilAsync(isDone, Timeout))
            throw new TimeoutException($"{what} did not come: {await DescribeProblemsAsync()}");
    }

    private async Task<SimulatedContainer?> AwaitContainerAsync(string service)
    {
        var running = cluster.Hosts.SelectMany(host => host.Containers.Values).Where(one => one.IsRunning && one.Service == service);
        return await cluster.RunUntilAsync(running.Any, Timeout) ? running.First() : null;
    }

    private async Task<SimulatedContainer> RequireContainerAsync(string service) =>
        await AwaitContainerAsync(service) ?? throw new TimeoutException($"{service} does not run: {await DescribeProblemsAsync()}");

    private SimulatedHost HostOf(SimulatedContainer container) => cluster.Hosts.Single(host => host.Containers.ContainsValue(container));
}
