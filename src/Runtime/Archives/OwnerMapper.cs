using System.Collections.Immutable;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Runtime.Archives;

/// <summary>Converts file owners between the ids on the host and those that a container in a user namespace sees.</summary>
/// <param name="remap">The container's id ranges; null: both ids are the same.</param>
public sealed class OwnerMapper(UserRemap? remap)
{
    private const string Capabilities = "security.capability";

    /// <summary>An owner outside the container's id ranges comes from the image and is shown as it is.</summary>
    public TarEntry ToContainer(TarEntry entry) =>
        remap is null
            ? entry
            : WithPortableCapabilities(entry) with { Uid = ToContainer(entry.Uid, remap.Uids), Gid = ToContainer(entry.Gid, remap.Gids) };

    public FileStatus ToContainer(FileStatus status) =>
        remap is null ? status : status with { Uid = ToContainer(status.Uid, remap.Uids), Gid = ToContainer(status.Gid, remap.Gids) };

    public (uint Uid, uint Gid) ToHost(uint uid, uint gid) =>
        remap is null ? (uid, gid) : (ToHost(uid, remap.Uids), ToHost(gid, remap.Gids));

    /// <summary>
    /// File capabilities that were set in a user namespace have revision 3, which ends with the host's id of the namespace's root. They
    /// would have no effect in any other container (capabilities(7)).
    /// </summary>
    private static TarEntry WithPortableCapabilities(TarEntry entry) =>
        entry.Xattrs.TryGetValue(Capabilities, out var value) && value is { Length: 24 } && value[3] == 3
            ? entry with { Xattrs = entry.Xattrs.SetItem(Capabilities, value[..20].SetItem(3, 2)) }
            : entry;

    private static uint ToContainer(uint id, ImmutableArray<OciIdMapping> ranges)
    {
        foreach (var range in ranges)
        {
            if (id >= range.HostId && id - range.HostId < range.Size)
                return (uint)(range.ContainerId + (id - range.HostId));
        }

        return id;
    }

    private static uint ToHost(uint id, ImmutableArray<OciIdMapping> ranges)
    {
        foreach (var range in ranges)
        {
            if (id >= range.ContainerId && id - range.ContainerId < range.Size)
                return (uint)(range.HostId + (id - range.ContainerId));
        }

        throw new InvalidContainerException("path", $"the owner {id} is outside of the container's user namespace");
    }
}
