using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Volumes.Csi;

/// <summary>A cluster volume that this host's plugin was asked to mount: everything that undoing it needs, and no secret.</summary>
internal sealed record CsiMount
{
    public required string Id { get; init; }
    public required string Name { get; init; }
    public required string Driver { get; init; }
    public required string PluginVolumeId { get; init; }
    public required ulong Publication { get; init; }
    public required bool IsStaged { get; init; }

    /// <summary>The plugin has published a block device. Many plugins publish a folder, whatever type they are asked for.</summary>
    public bool IsDevice { get; init; }

    /// <summary>The path at which the plugin publishes the volume, as the plugin sees it.</summary>
    public required string Target { get; init; }

    /// <summary>The same path as the host sees it.</summary>
    public required string HostPath { get; init; }

    internal static string StagingOf(string target) => target + ".staged";
}

/// <summary>Keeps a file for each <see cref="CsiMount"/>, from before the first call of its plugin until after the last.</summary>
internal sealed class CsiMountRecords
{
    private readonly string folder;
    private ImmutableDictionary<string, CsiMount> mounts = ImmutableDictionary.Create<string, CsiMount>(StringComparer.Ordinal);

    internal CsiMountRecords(string folder, CorruptRecordStore unreadable)
    {
        this.folder = folder;
        foreach (var path in Directory.Exists(folder) ? Directory.GetFiles(folder, "*.json") : [])
        {
            try
            {
                var mount = CsiJson.CsiMount.Read(File.ReadAllBytes(path))
                    ?? throw new JsonException("null");
                mounts = mounts.SetItem(mount.Id, mount);
            }
            catch (Exception damage) when (damage is JsonException or IOException)
            {
                unreadable.Move(path, "the mount of a cluster volume", damage.Message);
            }
        }
    }

    /// <summary>By the ids of the volumes.</summary>
    internal ImmutableDictionary<string, CsiMount> All => Volatile.Read(ref mounts);

    internal void Save(CsiMount mount)
    {
        Directory.CreateDirectory(folder);
        AtomicFile.Replace(PathOf(mount), CsiJson.CsiMount.Write(mount));
        FileOps.SyncDirectory(folder);
        ImmutableInterlocked.Update(ref mounts, all => all.SetItem(mount.Id, mount));
    }

    internal void Delete(CsiMount mount)
    {
        File.Delete(PathOf(mount));
        ImmutableInterlocked.Update(ref mounts, all => all.Remove(mount.Id));
    }

    private string PathOf(CsiMount mount) => Path.Combine(folder, mount.Id + ".json");
}

[JsonTypes(typeof(CsiMount), Options = JsonOptions.RefuseNull)]
internal static partial class CsiJson;
