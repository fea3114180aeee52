using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>Finds the files of a volume or a path that a copy on a device lacks. It reads no content, and writes to neither.</summary>
internal static class DeviceCopyCheck
{
    private const int MaxNames = 3;

    /// <summary>Some file systems and archives round a file's time.</summary>
    private const int TimeToleranceSeconds = 2;

    /// <summary>The device is mounted as an anonymous volume, so the store unmounts it after a crash too.</summary>
    internal static async Task<DeviceCopyStatus> RunAsync(VolumeStore store, DeviceCopyQuery query, CancellationToken stop)
    {
        var name = VolumeStore.GenerateName();
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [VolumeStore.AnonymousLabel] = "" };
        var source = query.Volume is null ? query.Part : Path.Join(store.MountpointOf(query.Volume), query.Part);
        try
        {
            if (FileOps.Status(source) is null)
                return new() { Error = $"it does not have {query.Volume ?? query.Part}" };
            await store.HoldAsync(new VolumeCreateRequest { Name = name, Labels = labels, DriverOpts = query.Options }, name, default);
            var copy = Path.Join(await store.MountAsync(name, name, use: null, fill: null), query.Subpath);
            return new() { Missing = [.. ListMissing(source, copy, stop).Take(MaxNames)] };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or VolumeException)
        {
            return new() { Error = failure.Message.Replace($"volume {name}", "the new volume", StringComparison.Ordinal) };
        }
        finally
        {
            await store.ReleaseAsync([name], name);
            await store.RemoveUnusedAsync(name, CancellationToken.None);
        }
    }

    /// <summary>A copy that has another size, or is older than its original, counts as missing. Links are not followed.</summary>
    internal static IEnumerable<string> ListMissing(string source, string copy, CancellationToken stop)
    {
        var open = new Stack<string>([""]);
        while (open.TryPop(out var name))
        {
            stop.ThrowIfCancellationRequested();
            var (path, original) = (Path.Join(source, name), FileOps.Status(Path.Join(source, name)));
            if (original is { Kind: not (FileKind.Directory or FileKind.Regular or FileKind.Symlink) })
                continue; // a socket or a pipe has no data
            if (original is not { } file || FileOps.Status(Path.Join(copy, name)) is not { } copied || !IsCopy(file, copied))
            {
                yield return name.Length > 0 ? name : Path.GetFileName(source);
                continue;
            }

            foreach (var entry in file.Kind == FileKind.Directory ? Directory.EnumerateFileSystemEntries(path) : [])
                open.Push(Path.Join(name, Path.GetFileName(entry)));
        }
    }

    private static bool IsCopy(FileStatus original, FileStatus copy) => original.Kind == copy.Kind
        && (original.Kind != FileKind.Regular
            || (original.Size == copy.Size && original.ModifiedSeconds <= copy.ModifiedSeconds + TimeToleranceSeconds));
}
