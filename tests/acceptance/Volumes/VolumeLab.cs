using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>
/// A cluster whose manager host1 runs no tasks, with one service that mounts the volume <c>data</c>. The task appends a line to
/// <c>/data/ticks</c> ten times a second, and one to <c>/data/starts</c> when it starts. It does not end on SIGTERM while <c>/data/hold</c>
/// exists.
/// </summary>
internal sealed class VolumeLab(LabCluster lab) : IAsyncDisposable
{
    internal const string Manager = "host1";

    private const string Program = "trap 'while [ -e /data/hold ]; do sleep 0.1; done; exit' TERM; "
        + "echo started >>/data/starts; while :; do echo tick >>/data/ticks; sleep 0.1; done";

    internal LabCluster Hosts => lab;

    /// <param name="labels">Of the volume, such as <c>orch.copies=1</c>.</param>
    internal static Task<VolumeLab> UpAsync(params string[] labels) => UpWithAsync([], labels);

    /// <param name="flags">Further flags of <c>orch lab up</c>.</param>
    internal static async Task<VolumeLab> UpWithAsync(string[] flags, params string[] labels)
    {
        var made = new VolumeLab(await LabCluster.UpAsync(3, ["--managers", "1", .. flags]));
        try
        {
            await made.OrchAsync(
                "service", "create", "--detach", "--name", "db", "--init", "--constraint", "node.role==worker", "--restart-delay", "100ms",
                "--stop-grace-period", "5m",
                "--mount", "type=volume,src=data,dst=/data" + string.Concat(labels.Select(label => $",volume-label={label}")),
                "busybox:latest", "sh", "-c", Program);
            return made;
        }
        catch
        {
            await made.DisposeAsync();
            throw;
        }
    }

    internal static string Other(string worker) => worker == "host2" ? "host3" : "host2";

    internal async Task<string> OrchAsync(params string[] arguments) => (await lab.OrchAsync(Manager, arguments)).Succeeded().Output;

    /// <summary>Waits until the volume's record meets the condition.</summary>
    internal async Task<VolumeOverview> UntilAsync(string what, Func<OwnedVolume, bool> condition)
    {
        static VolumeOverview[] Parse(string json) =>
            json.StartsWith('[') ? [.. ModelJson.Read<IReadOnlyList<VolumeOverview>>(Encoding.UTF8.GetBytes(json))] : [];

        return Parse(await Shell.EventuallyAsync(
            what, async () => (await lab.GetAsync(Manager, "/orch/volumes")).GetRawText(),
            json => Parse(json) is [var one] && condition(one.Volume)))[0];
    }

    /// <summary>Waits until a task runs in this epoch or a later one, and returns its host and its container.</summary>
    internal async Task<(string Host, string Container)> RunningAsync(ulong epoch = 1)
    {
        var overview = await UntilAsync($"epoch {epoch} is active", volume => volume.Epoch >= epoch && volume is { IsActive: true,
            Move: null });
        var host = overview.Names[overview.Volume.Primary.Value];
        var running = await Shell.EventuallyAsync($"a task on {host}", () => ContainersAsync(host), ids => ids.Length == 1);
        return (host, running[0]);
    }

    internal async Task<string[]> ContainersAsync(string host) =>
        Lines(await lab.OrchAsync(host, "ps", "--quiet", "--filter", "label=com.docker.swarm.service.name=db"));

    internal async Task<string> ExecAsync((string Host, string Container) task, string script) =>
        (await lab.OrchAsync(task.Host, "exec", task.Container, "sh", "-c", script)).Succeeded().Output.Trim();

    /// <summary>The names of a worker's local volumes.</summary>
    internal async Task<string[]> VolumesAsync(string host) => Lines(await lab.OrchAsync(host, "volume", "ls", "--quiet"));

    /// <summary>Reads a file of a worker's local volume from outside of all containers.</summary>
    internal Task<string> ReadAsync(string host, string volume, string file) => RunOnFileAsync(host, volume, "cat", file);

    /// <summary>Runs a command of BusyBox with a file of a worker's local volume, outside of all containers.</summary>
    internal async Task<string> RunOnFileAsync(string host, string volume, string command, string file)
    {
        var folder = (await lab.OrchAsync(host, "volume", "inspect", "--format", "{{.Mountpoint}}", volume)).Succeeded().Output.Trim();
        return (await lab.InsideAsync(host, "busybox", command, $"{folder}/{file}")).Succeeded().Output.Trim();
    }

    internal async Task<int> TicksAsync((string Host, string Container) task) =>
        int.Parse(await ExecAsync(task, "cat /data/ticks | wc -l"), CultureInfo.InvariantCulture);

    /// <summary>Waits until the standby has an instant from after this call.</summary>
    internal Task<VolumeOverview> CopiedAsync()
    {
        var now = TimeProvider.System.GetUtcNow();
        return UntilAsync("a new standby copy", volume => volume.Status.Standbys.Any(standby => standby.SnapshotTime > now));
    }

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    private static string[] Lines(ShellResult result) => result.Succeeded().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
