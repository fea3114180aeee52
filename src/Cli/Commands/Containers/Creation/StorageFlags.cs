using System.CommandLine;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>The container's file systems: volumes, bind mounts, tmpfs, and its root.</summary>
internal sealed class StorageFlags
{
    private readonly Option<string[]> volume = Flags.List("--volume", "Bind mount a volume", "list", "-v");
    private readonly Option<string[]> mount = Flags.List("--mount", "Attach a filesystem mount to the container", "mount");
    private readonly Option<string[]> tmpfs = Flags.List("--tmpfs", "Mount a tmpfs directory", "list");
    private readonly Option<string[]> volumesFrom = Flags.List("--volumes-from", "Mount volumes from the specified container(s)", "list");
    private readonly Option<string?> volumeDriver = Flags.Text("--volume-driver", "Optional volume driver for the container");
    private readonly Option<string[]> storageOpt = Flags.List("--storage-opt", "Storage driver options for the container", "list");
    private readonly Option<string?> shmSize = Flags.Text("--shm-size", "Size of /dev/shm", "bytes");
    private readonly Option<bool> readOnly = Flags.Switch("--read-only", "Mount the container's root filesystem as read only");

    internal IEnumerable<Option> All => [volume, mount, tmpfs, volumesFrom, volumeDriver, storageOpt, shmSize, readOnly];

    internal ContainerCreateRequest Apply(Invocation call, ContainerCreateRequest request)
    {
        // A path alone asks for an anonymous volume there.
        var volumes = (call.Get(volume) ?? []).ToLookup(v => v.Contains(':'));
        return request with
        {
            Volumes = volumes[false].Distinct(StringComparer.Ordinal).ToDictionary(v => v, _ => new EmptyObject(), StringComparer.Ordinal),
            HostConfig = (request.HostConfig ?? new HostConfig()) with
            {
                Binds = [.. volumes[true].Select(v => Bind(call.Shell, v))],
                Mounts = [.. (call.Get(mount) ?? []).Select(m => MountFlag.Parse(m, call.Shell.Folder))],
                Tmpfs = (call.Get(tmpfs) ?? []).Select(t => t.Split(':', 2)).GroupBy(t => t[0])
                    .ToDictionary(g => g.Key, g => g.Last().ElementAtOrDefault(1) ?? "", StringComparer.Ordinal),
                VolumesFrom = call.Get(volumesFrom) ?? [],
                VolumeDriver = call.Get(volumeDriver),
                StorageOpt = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(storageOpt)),
                ShmSize = FlagValues.Parse(call, shmSize, ByteSizes.Parse) ?? 0,
                ReadonlyRootfs = call.Get(readOnly),
            },
        };
    }

    /// <summary>
    /// Makes a source that begins with <c>.</c> or <c>~</c> absolute: the daemon knows neither the caller's folder nor its home.
    /// </summary>
    internal static string Bind(Shell shell, string text)
    {
        if (text[0] is not ('.' or '~'))
            return text;
        var colon = text.IndexOf(':');
        var source = text[0] == '~' ? shell.Home + text[1..colon] : text[..colon];
        return Path.GetFullPath(source, shell.Folder) + text[colon..];
    }
}
