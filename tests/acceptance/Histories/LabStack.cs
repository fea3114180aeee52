using System.Globalization;
using System.Text;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Acceptance.Apps;
using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Acceptance.Histories;

/// <summary>The stack <c>app</c> in a lab of its own. All changes go through the command line.</summary>
internal sealed class LabStack(LabCluster lab) : IStackDriver
{
    private const string StartTime = "cut -d \" \" -f 22 /proc/1/stat";

    private readonly Laptop laptop = new($"/run/orch-test-{Guid.NewGuid():N}"); // no host of a lab sees /run
    private readonly LabRegistry registry = new(lab);
    private readonly CommandRunner orch =
        new(["env", "ORCH_MONITOR=100ms", "BACKUP_KEY=test", "GIT_CONFIG_GLOBAL=/dev/null", .. lab.Orch().Prefix]);

    public StringBuilder Transcript { get; } = new();

    internal CommandRunner Observer { get; } = lab.Observer();

    /// <summary>The commands of <see cref="Transcript"/>.</summary>
    internal List<(string Line, int ExitCode)> Commands { get; } = [];

    internal static async Task<IStackDriver> StartAsync(int workers) => await StartAsync(OrchBinary.Path, workers);

    internal static async Task<LabStack> StartAsync(string program, int workers)
    {
        var lab = workers > 0 ? await AppTasks.UpAsync(program) : await LabCluster.UpAsync(program, 1);
        try
        {
            foreach (var host in lab.Hosts)
                await lab.Orch(host).RunAsync($"tag busybox:latest {ComposeFile.Image}");
            await lab.Orch().RunAsync("swarm update --dispatcher-heartbeat 3s --node-lost-after 15s");
            return new LabStack(lab);
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    public async Task<ShellResult> TryAsync(string line)
    {
        var result = await orch.TryAsync(line);
        Transcript.Append($"$ orch {line}\n{result.Output}{result.Error}(exit code {result.ExitCode})\n");
        Commands.Add((line, result.ExitCode));
        return result;
    }

    private async Task<string> RunAsync(string line) => (await TryAsync(line)).Succeeded().Output.Trim();

    public async Task<ShellResult> DeployAsync(Project project, string flags)
    {
        Assert.True(project.Entrance == Entrance.Folder, "only the simulation deploys a commit or a pasted text");
        foreach (var mount in project.Mounts.Values.Where(mount => mount.Kind == SourceKind.NodePath))
            await lab.ScriptAsync(lab.Hosts[^1], $"mkdir -p {mount.Source}");
        var compose = ComposeFile.Format(project, $"{lab.Root}/backups");
        Transcript.Append(compose.Compose).Append(compose.Settings);
        return await TryAsync($"stack deploy -c {await laptop.SaveAsync(project, compose)} {flags} app");
    }

    public async Task<int?> ReadNumberAsync() => (await Observer.TryAsync("stack history --format {{.Version}} app")).Output
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Max(line => (int?)int.Parse(line, CultureInfo.InvariantCulture));

    public async Task<string> DescribeProblemsAsync() => (await TryAsync("problems")).Output;

    public Task PauseAsync() => Task.Delay(IStackDriver.Pause, TimeProvider.System);

    public Task CrashDaemonsAsync() => lab.CrashDaemonsAsync([.. lab.Hosts]);

    public Task SwitchRegistryAsync(bool isAway) => isAway ? registry.StopAsync() : registry.StartAsync();

    public Task StoreSecretAsync(string value) => RunAsync($"stack env set app SECRET={value}");

    public Task MoveTagAsync(int number) => registry.PushAsync(number);

    public Task BackUpAsync(string volume) => RunAsync($"volume backup {volume}");

    public Task RestoreAsync(string volume) => RunAsync($"volume restore --only {volume}");

    public async Task RemoveDanglingAsync(IEnumerable<string> volumes)
    {
        foreach (var volume in volumes.Intersect((await RunAsync("volume ls -q --filter dangling=true")).Split('\n')))
            await TryAsync($"volume rm {volume}");
    }

    public async Task<string> PowerOffAsync(string service, IEnumerable<string> copied)
    {
        // With an earlier copy, the lab's speed would decide whether the failover makes a migration due.
        var earliest = TimeProvider.System.GetUtcNow() + OutdatedMigrationSteps.MaxClockSkew;
        foreach (var volume in copied)
            await AwaitCopyAsync(volume, earliest);
        var host = await FindHostAsync(service);
        await registry.StopAsync(host);
        await lab.PowerOffAsync(host);
        return host;
    }

    public Task PowerOnAsync(string host) => lab.PowerOnAsync(host);

    public Task<Observation?> ObserveAsync(string service)
    {
        var began = TimeProvider.System.GetTimestamp();
        return Shell.EventuallyAsync(
            $"a container of {service}", () => ReadContainerAsync(service),
            seen => seen is not null || TimeProvider.System.GetElapsedTime(began) > TestTimeout.Default, Wait.Timeout);
    }

    /// <summary>Null if the service has no container now.</summary>
    private async Task<Observation?> ReadContainerAsync(string service)
    {
        var result = await Observer.TryAsync(Exec(service, $$"""
            echo $RELEASE ${SECRET##*-} / $PUSHED
            echo $(sed -n "s|^[^ ]* /app/\([^ ]*\) [^ ]* ro[, ].*|\1|p" /proc/mounts)
            for file in $(find /app -type f); do echo ${file#/app/}:$(head -1 $file); done
            {{LabSite.ListScript}}
            """));
        if (result.ExitCode != 0)
            return null;
        var parts = result.Output.Split(LabSite.Heading);
        var lines = parts[0].Split('\n');
        var files = lines[2..^1].Select(line => line.Split(':', 2)).ToDictionary(file => file[0], file => file[1]);
        var (variables, image) = (ParseNumbers(lines[0].Split('/')[0]), ParseNumbers(lines[0].Split('/')[1]));
        return new(service, variables[0], files, lines[1].Split(' '))
        {
            Secret = variables.ElementAtOrDefault(1), Image = image is [var pushed] ? pushed : null,
            Site = parts is [_, var listing] ? LabSite.ParseListing(listing) : null,
        };

        static int[] ParseNumbers(string text) =>
            [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => int.Parse(word, CultureInfo.InvariantCulture))];
    }

    public Task WriteAsync(string service, string path, string content) =>
        Observer.EventuallyAsync(Exec(service, $"echo {content} >/app/{path}"));

    public Task ActAsync(FileAct act) => Observer.EventuallyAsync(Exec("web", LabSite.FormatRequest(act)));

    public async Task CrashAsync(string service)
    {
        var began = await Observer.EventuallyAsync(Exec(service, StartTime));
        await Shell.EventuallyAsync(
            $"the crash of {service}", () => Observer.TryAsync(Exec(service, $"[ $({StartTime}) = {began} ]; kill -USR1 1")),
            result => result.ExitCode != 0);
    }

    private async Task<string> FindHostAsync(string service)
    {
        var tasks = await orch.EventuallyAsync($"service ps --format '{{{{.Node}}}} {{{{.CurrentState}}}}' app_{service}", " Running");
        return tasks.Split('\n').Select(task => task.Split(' ')).First(task => task[1] == "Running")[0];
    }

    public async Task<string?> FindVolumeAsync(string target)
    {
        var service = Targets.Writer(target);
        var host = lab.Orch(await FindHostAsync(service));
        var container = await host.EventuallyAsync($"ps -q --filter name=app_{service}", @"^\w+$");
        var mounts = await host.LinesAsync("inspect -f '{{range .Mounts}}{{println .Type .Destination .Name}}{{end}}' " + container);
        return mounts.FirstOrDefault(mount => mount.StartsWith($"volume /app/{target}", StringComparison.Ordinal))?.Split(' ')[2];
    }

    /// <summary>Waits until a standby has the content that the volume has after an instant.</summary>
    private Task AwaitCopyAsync(string volume, DateTimeOffset instant) => Shell.EventuallyAsync(
        $"a new copy of {volume}", () => lab.ListAsync<VolumeOverview>("host1", "/orch/volumes"),
        all => all.Where(one => one.Volume.Name == volume).All(one => one.Volume.Status.Standbys.Any(copy => copy.SnapshotTime > instant)),
        Wait.Timeout);

    public ValueTask DisposeAsync()
    {
        laptop.Dispose();
        return lab.DisposeAsync();
    }

    private static string Exec(string service, string script) => $"exec app_{service} sh -ec '{script}'";
}
