using static Orchestrator.Tests.Acceptance.Library.CommandRunner;

namespace Orchestrator.Tests.Acceptance.Cleanup;

/// <summary>A file system in memory for the data root of a lab's host.</summary>
internal sealed class SmallDisk(LabCluster lab, string host) : IAsyncDisposable
{
    private const int Megabytes = 200;

    internal string Root { get; } = lab.DataRoot(host);

    internal int UsedPercent => 100 - (int)(100 * new DriveInfo(Root).AvailableFreeSpace / (Megabytes << 20));

    /// <summary>The disk has 1 GiB at first, so that nothing gives way while a test prepares it.</summary>
    internal async Task MountAsync()
    {
        await lab.PowerOffAsync(host);
        // The shell stays in the folder that the mount covers.
        await Machine.RunAsync($"sh -ec 'cd {Root}; mount -t tmpfs -o size=1g small {Root}; cp -a . {Root}'");
        await lab.PowerOnAsync(host);
    }

    internal Task ShrinkAsync() => Machine.RunAsync($"mount -o remount,size={Megabytes}m {Root}");

    /// <summary>Makes a file in the volume <c>data</c> so large that the disk is that full.</summary>
    internal void Fill(int percent)
    {
        var file = $"{Root}/volumes/data/_data/filler";
        File.Delete(file);
        File.WriteAllBytes(file, new byte[Math.Max(0, percent - UsedPercent) * (Megabytes / 100) << 20]);
    }

    /// <summary>The highest use within the period, in percent.</summary>
    internal async Task<int> PeakAsync(int seconds)
    {
        var peak = 0;
        for (var sample = 0; sample < 20 * seconds; sample++)
        {
            peak = Math.Max(peak, UsedPercent);
            await Wait.SecondsAsync(0.05);
        }
        return peak;
    }

    public async ValueTask DisposeAsync()
    {
        await lab.PowerOffAsync(host);
        await Machine.RunAsync($"umount --lazy {Root}");
    }
}
