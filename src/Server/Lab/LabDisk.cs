using Orchestrator.Cli.Commands;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Lab;

/// <summary>The disk of a host with <c>--disk</c>: ext4 in a sparse file, mounted as the host's data root until <c>lab down</c>.</summary>
internal static class LabDisk
{
    private static readonly TimeSpan FormatTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Creates the disk at the host's first start, and mounts it unless it is mounted.</summary>
    internal static async Task AttachAsync(LabPaths paths, string host, long bytes, TimeProvider time, CancellationToken stop)
    {
        var (image, point) = (paths.Disk(host), Directory.CreateDirectory(paths.Data(host)).FullName);
        if (Mounts.IsMounted(Mounts.RealPath(point)))
            return;
        if (!File.Exists(image))
            await FormatAsync(image, bytes, time, stop);
        LoopDevice.Mount(image, point, "ext4", "errors=remount-ro,noinit_itable");
    }

    private static async Task FormatAsync(string image, long bytes, TimeProvider time, CancellationToken stop)
    {
        var program = ChildEnvironment.FindProgram("mkfs.ext4") ?? ChildEnvironment.FindProgram("mkfs.ext4", SearchPath.Default)
            ?? throw new CommandException("--disk needs mkfs.ext4: install the package e2fsprogs");
        var unfinished = image + ".new";
        using (var file = File.OpenHandle(unfinished, FileMode.Create, FileAccess.Write))
            RandomAccess.SetLength(file, bytes);

        // A small disk gets the blocks and the share of inodes of a server's disk, and no reserve for root.
        var exit = await new ChildProcess([program, "-q", "-T", "default", "-m", "0", unfinished]).RunAsync(FormatTimeout, time, stop);
        if (exit.Code != 0)
            throw new CommandException($"mkfs.ext4 cannot format {image}: {exit.Errors.Trim()}");
        File.Move(unfinished, image);
    }
}
