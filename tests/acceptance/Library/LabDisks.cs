using static Orchestrator.Tests.Acceptance.Library.CommandRunner;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>A file system for each host of a lab, so that a power cut loses what was not synced.</summary>
/// <remarks>Needs loop devices, e2fsprogs and xfsprogs.</remarks>
internal sealed class LabDisks : IAsyncDisposable
{
    private readonly LabCluster lab;
    private readonly ScratchFolder images = new();
    private readonly Dictionary<string, string> devices = [];

    private LabDisks(LabCluster lab) => this.lab = lab;

    /// <summary>Moves the data of all hosts to new disks. Dispose of the result before the lab.</summary>
    internal static async Task<LabDisks> AttachAsync(LabCluster lab)
    {
        Assert.SkipUnless(File.Exists("/dev/loop-control"), "needs loop devices");
        await lab.PowerOffAsync([.. lab.Hosts]);
        // Shared, so that a disk that is unmounted here is unmounted in the other hosts too.
        await Machine.RunAsync($"mount --bind --make-shared {lab.Folder} {lab.Folder}");
        var disks = new LabDisks(lab);
        try
        {
            foreach (var host in lab.Hosts)
                await disks.FormatAsync(host, $"-d {lab.DataRoot(host)}");
            await disks.PowerOnAsync([.. lab.Hosts]);
            return disks;
        }
        catch
        {
            await disks.DisposeAsync();
            throw;
        }
    }

    /// <summary>Gives a host that is off a new disk.</summary>
    internal async Task FormatAsync(string host, string options = "")
    {
        File.Delete(images.At(host));
        await Machine.RunAsync($"mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 {options} {images.At(host)} 8G");
    }

    /// <summary>The disk goes first, because the end of a host's mounts syncs it. The cut hides the I/O errors from other hosts.</summary>
    internal async Task PowerOffAsync(params string[] hosts)
    {
        foreach (var host in hosts)
            await lab.CutAsync(host);
        foreach (var host in hosts)
            await Machine.RunAsync($"xfs_io -x -c shutdown {lab.DataRoot(host)}");
        // The device's cache still has committed metadata. If another mount namespace holds the device, the kernel would write these
        // blocks later, over those of the next boot.
        foreach (var host in hosts)
            await Machine.RunAsync($"sync {devices[host]}");
        await lab.PowerOffAsync(hosts);
        foreach (var host in hosts)
        {
            await Machine.EventuallyAsync($"umount {lab.DataRoot(host)}");
            devices.Remove(host);
        }
    }

    internal async Task PowerOnAsync(params string[] hosts)
    {
        foreach (var host in hosts)
        {
            // A new device each time: another mount namespace may still hold the file system that was shut down.
            var device = await Machine.RunAsync($"losetup --find --show {images.At(host)}");
            var mount = await Machine.TryAsync($"mount -o noinit_itable,errors=remount-ro {device} {lab.DataRoot(host)}");
            await Machine.RunAsync($"losetup --detach {device}"); // takes effect with the last unmount
            mount.Succeeded();
            devices[host] = device;
            await lab.HealAsync(host);
        }
        await lab.PowerOnAsync(hosts);
    }

    /// <summary>Every write to the host's disk waits until the outage has ended.</summary>
    internal async Task FreezeAsync(string host, Func<Task> outage)
    {
        await Machine.RunAsync($"fsfreeze --freeze {MountPointOf(host)}");
        try
        {
            await outage();
        }
        finally
        {
            await Machine.RunAsync($"fsfreeze --unfreeze {MountPointOf(host)}");
        }
    }

    /// <summary>The file system meets an error, and takes no write until the host's next start.</summary>
    internal Task TurnReadOnlyAsync(string host) =>
        File.WriteAllTextAsync($"/sys/fs/ext4/{Path.GetFileName(devices[host])}/trigger_fs_error", "test");

    /// <summary>Copies the disk of a running host, as a provider does.</summary>
    internal Task TakeSnapshotAsync(string host) =>
        FreezeAsync(host, () => Machine.RunAsync($"cp --sparse=always {images.At(host)} {SnapshotOf(host)}"));

    internal string SnapshotOf(string host) => images.At($"{host}.snapshot");

    /// <summary>Puts the disk of a host that is off back to its snapshot.</summary>
    internal void RestoreSnapshot(string host) => File.Move(SnapshotOf(host), images.At(host), overwrite: true);

    public async ValueTask DisposeAsync()
    {
        await lab.PowerOffAsync([.. lab.Hosts]);
        foreach (var host in devices.Keys)
            await Machine.RunAsync($"umount --lazy {lab.DataRoot(host)}");
        await Machine.RunAsync($"umount --lazy {lab.Folder}");
        images.Dispose();
    }

    /// <summary>Without a disk of its own, the data root is a folder on the machine's disk, which must never be frozen.</summary>
    private string MountPointOf(string host) =>
        devices.ContainsKey(host) ? lab.DataRoot(host) : throw new InvalidOperationException($"{host} is off");
}
