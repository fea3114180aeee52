using System.Diagnostics;
using System.Globalization;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>A service and its volume, both named <c>bench</c>, in a lab.</summary>
/// <param name="target">The volume's path in the container.</param>
internal sealed class LabVolume(BenchLab lab, string target)
{
    internal const string Name = "bench";

    private static readonly TimeSpan FirstCopyTimeout = TimeSpan.FromMinutes(20);

    private string Mount => $"type=volume,source={Name},target={target}";

    internal static Task PauseAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System);

    internal static async Task UntilAsync(Func<bool> isDone)
    {
        using var timeout = new CancellationTokenSource(BenchLab.Timeout);
        while (!isDone())
            await Task.Delay(TimeSpan.FromMilliseconds(2), TimeProvider.System, timeout.Token);
    }

    internal Task<string> OrchAsync(params string[] arguments) => lab.RunAsync("exec", ["host1", "--", "orch", .. arguments]);

    internal string Data(string host) => Path.Combine(lab.Data(host), "volumes", Name, "_data");

    internal string Replica(string host) => Path.Combine(Owned(host), Name, "replica");

    /// <summary>The hosts share one file system.</summary>
    internal Task SyncAsync() => lab.RunAsync("exec", "host1", "--", "sync", "-f", lab.Data("host1"));

    /// <param name="arguments">Further flags, the image and its command.</param>
    internal async Task<(string Primary, string Other)> CreateAsync(params string[] arguments)
    {
        await OrchAsync(["service", "create", "--quiet", "--name", Name, "--update-monitor", "1ms", "--mount", Mount, .. arguments]);
        return await UntilAsync(volume => volume.IsActive);
    }

    /// <summary>Waits for a state of the volume, and returns its hosts.</summary>
    internal async Task<(string Primary, string Other)> UntilAsync(Func<OwnedVolume, bool> isReady)
    {
        using var timeout = new CancellationTokenSource(FirstCopyTimeout);
        while (true)
        {
            var volume = (await lab.Driver("host1").GetAsync<VolumeOverview>($"orch/volumes/{Name}", timeout.Token)).Volume;
            if (isReady(volume))
            {
                var primary = await lab.HostAsync(volume.Primary.Value);
                return (primary, primary == "host1" ? "host2" : "host1");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, timeout.Token);
        }
    }

    /// <summary>Restarts the task, and returns when the other host has an instant.</summary>
    /// <param name="settings">Further labels, as <c>NAME=VALUE</c>.</param>
    internal async Task AddStandbyAsync(params string[] settings)
    {
        await UpdateAsync("--force", "--mount-add", string.Join(",volume-label=", [Mount, $"{VolumeLabels.Copies}=1", .. settings]));
        await UntilAsync(volume => volume.Status.Standbys.Any(standby => standby.SnapshotTime is not null));
    }

    /// <summary>Restarts the task, and returns when the standby's copy is gone.</summary>
    internal async Task RemoveStandbyAsync(string standby)
    {
        await UpdateAsync("--force", "--mount-add", $"{Mount},volume-label={VolumeLabels.Copies}=0");
        await lab.RunAsync(
            "exec", standby, "--", "timeout", "300", "sh", "-c", "while [ -d \"$0\" ]; do sleep 0.1; done", Replica(standby));
    }

    /// <summary>The mount is visible only in the host.</summary>
    internal Task KeepReplicasInMemoryAsync(string host, int megabytes) => lab.RunAsync(
        "exec", host, "--", "mount", "--mkdir", "-t", "tmpfs", "-o", $"size={megabytes}m", "replicas", Owned(host));

    /// <summary>Returns at the end of the next copy. An idle volume would get none.</summary>
    internal Task CauseCopyAsync(string primary, string standby)
    {
        Directory.SetLastWriteTimeUtc(Data(primary), TimeProvider.System.GetUtcNow().UtcDateTime);
        return TimeCopyAsync(standby);
    }

    /// <summary>A replica has the folder <c>update</c> from a copy's first message until the copy is durable.</summary>
    internal async Task<TimeSpan> TimeCopyAsync(string standby)
    {
        var update = Path.Combine(Replica(standby), "update");
        await UntilAsync(() => !Directory.Exists(update));
        await UntilAsync(() => Directory.Exists(update));
        var began = Stopwatch.GetTimestamp();
        await UntilAsync(() => !Directory.Exists(update));
        return Stopwatch.GetElapsedTime(began);
    }

    internal Task UpdateAsync(params string[] flags) => OrchAsync(["service", "update", "--quiet", .. flags, Name]);

    /// <summary>The largest resident size that a host's daemon has had, in MiB (proc(5), VmHWM).</summary>
    internal double PeakMemory(string host) => DaemonValue(host, "status", "VmHWM:") / 1024;

    /// <summary>The bytes that a host's daemon has read from files, also from the page cache.</summary>
    internal double ReadBytes(string host) => DaemonValue(host, "io", "rchar:");

    private string Owned(string host) => Path.Combine(lab.Data(host), "volumes", ".owned");

    private double DaemonValue(string host, string file, string key)
    {
        var daemon = CpuTime.Pids([lab.Data(host)]).Single(pid => PeerDaemon.CommandLine(pid).Split('\0') is [_, "daemon", ..]);
        var line = File.ReadLines($"/proc/{daemon}/{file}").First(line => line.StartsWith(key, StringComparison.Ordinal));
        return double.Parse(line[key.Length..].TrimEnd('k', 'B'), CultureInfo.InvariantCulture);
    }
}
