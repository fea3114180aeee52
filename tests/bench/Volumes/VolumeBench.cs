using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>
/// Copies of a volume between two hosts (<c>orch lab</c>), beside rsync over ssh: the first copy as a whole <c>orch volume move</c> with
/// its task's restart, and a standby copy after 1 % has changed in place.
/// </summary>
internal static class VolumeBench
{
    private const int PageBytes = 8192;

    internal static async Task<int> RunAsync(string[] arguments)
    {
        int Argument(int index, int otherwise) =>
            arguments.Length > index ? int.Parse(arguments[index], CultureInfo.InvariantCulture) : otherwise;
        var (megabytes, files) = (Argument(0, 2000), Argument(1, 200_000));
        await MeasureAsync($"{megabytes} MB in 2 files", 2, megabytes * 500_000L);
        await MeasureAsync($"{files} files of 2 kB", files, 2000);
        return 0;
    }

    private static async Task MeasureAsync(string shape, int files, long fileBytes)
    {
        await using var lab = await BenchLab.UpAsync(2, managers: 1);
        string Data(string host) => Path.Combine(lab.Data(host), "volumes", "bench", "_data");
        await CreateServiceAsync(lab, "bench", "");
        var (from, to) = await HostsAsync(lab, "bench", volume => volume.IsActive);
        await FillAsync(lab, Data(from), files, fileBytes);
        var theirs = await (await RsyncPeer.StartAsync(lab, from, to)).CopyAsync(Data(from));
        var began = Stopwatch.GetTimestamp();
        await lab.RunAsync("exec", "host1", "--", "orch", "volume", "move", "bench", to);
        await HostsAsync(lab, "bench", volume => volume is { Epoch: > 1, IsActive: true });
        Print($"first copy of {shape}", Stopwatch.GetElapsedTime(began), theirs);
        await MeasureNextCopyAsync(lab, shape, files, fileBytes);
        var sizes = CpuTime.Pids([lab.Data(from), lab.Data(to)]).Select(pid => IdleMemory.Pss($"{pid}"));
        Console.WriteLine($"  largest PSS of a daemon or shim afterwards: {sizes.Max():F1} MiB");
    }

    private static async Task MeasureNextCopyAsync(BenchLab lab, string shape, int files, long fileBytes)
    {
        await CreateServiceAsync(lab, "copied", $",volume-label={VolumeLabels.Copies}=1,volume-label={VolumeLabels.Every}=60s");
        var (from, to) = await HostsAsync(lab, "copied", volume => volume.IsActive);
        var data = Path.Combine(lab.Data(from), "volumes", "copied", "_data");
        await FillAsync(lab, data, files, fileBytes);
        var rsync = await RsyncPeer.StartAsync(lab, from, to);
        await rsync.CopyAsync(data);

        // A replica has this folder from a copy's first message until the copy is durable.
        var update = Path.Combine(lab.Data(to), "volumes", ".owned", "copied", "replica", "update");
        await TimeCopyAsync(update);
        await TimeCopyAsync(update); // the first may have begun before the volume was full
        Change(data, files, fileBytes);
        await SyncAsync(lab, data);
        var ours = await TimeCopyAsync(update);
        Print($"next copy of {shape}, 1 % changed", ours, await rsync.CopyAsync(data));
    }

    private static Task<string> CreateServiceAsync(BenchLab lab, string name, string options) => lab.RunAsync(
        "exec", "host1", "--", "orch", "service", "create", "--quiet", "--name", name, "--update-monitor", "1s", "--stop-signal", "KILL",
        "--mount", $"type=volume,source={name},target=/data{options}", "busybox:latest", "sleep", "1d");

    /// <summary>Waits for a state of the volume, and returns its primary and the other host.</summary>
    private static async Task<(string From, string To)> HostsAsync(BenchLab lab, string name, Func<OwnedVolume, bool> isReady)
    {
        using var timeout = new CancellationTokenSource(BenchLab.Timeout);
        while (true)
        {
            var volume = (await lab.Driver("host1").GetAsync<VolumeOverview>($"orch/volumes/{name}", timeout.Token)).Volume;
            if (isReady(volume))
                return volume.Primary.Value == await lab.NodeAsync("host1") ? ("host1", "host2") : ("host2", "host1");
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, timeout.Token);
        }
    }

    private static async Task<TimeSpan> TimeCopyAsync(string update)
    {
        using var timeout = new CancellationTokenSource(2 * BenchLab.Timeout);
        while (!Directory.Exists(update))
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, timeout.Token);
        var began = Stopwatch.GetTimestamp();
        while (Directory.Exists(update))
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, timeout.Token);
        return Stopwatch.GetElapsedTime(began);
    }

    private static string PathOf(string data, long file) => Path.Combine(data, $"{file / 1000}", $"{file}");

    private static Task FillAsync(BenchLab lab, string data, int files, long fileBytes)
    {
        for (var number = 0; number < files; number++)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf(data, number))!);
            using var file = File.OpenHandle(PathOf(data, number), FileMode.CreateNew, FileAccess.Write);
            for (var offset = 0L; offset < fileBytes; offset += 1 << 16)
                RandomAccess.Write(file, RandomNumberGenerator.GetBytes((int)Math.Min(1 << 16, fileBytes - offset)), offset);
        }

        return SyncAsync(lab, data);
    }

    /// <summary>Overwrites one random page of each hundred; a small file is one page.</summary>
    private static void Change(string data, int files, long fileBytes)
    {
        var pages = Math.Max(1, fileBytes / PageBytes);
        for (var first = 0L; first + 100 <= files * pages; first += 100)
        {
            var (number, page) = Math.DivRem(first + RandomNumberGenerator.GetInt32(100), pages);
            using var file = File.OpenHandle(PathOf(data, number), FileMode.Open, FileAccess.Write);
            RandomAccess.Write(file, RandomNumberGenerator.GetBytes((int)Math.Min(PageBytes, fileBytes)), page * PageBytes);
        }
    }

    private static Task<string> SyncAsync(BenchLab lab, string data) => lab.RunAsync("exec", "host1", "--", "sync", "-f", data);

    private static void Print(string what, TimeSpan ours, (double Copied, double Synced) rsync) => Console.WriteLine(
        $"{what}\n  orch {ours.TotalSeconds:F2} s; rsync {rsync.Copied:F2} s (ratio {ours.TotalSeconds / rsync.Copied:F2}), "
        + $"with a sync {rsync.Synced:F2} s (ratio {ours.TotalSeconds / rsync.Synced:F2})");
}
