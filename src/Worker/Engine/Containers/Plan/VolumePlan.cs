using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The mounts that <c>--volumes-from</c> takes over from another container.</summary>
/// <param name="Mounts">The other container's volumes and binds, including those that it has taken over itself.</param>
/// <param name="ReadOnly">Mounts all of them read-only, even if the other container can write to them.</param>
internal sealed record InheritedMounts(IReadOnlyList<StoredMount> Mounts, bool ReadOnly);

/// <summary>Decides which volumes a container has, where, and under which names.</summary>
internal static class VolumePlan
{
    /// <summary>Reads <c>CONTAINER[:ro|rw]</c>; null when the text has another form.</summary>
    internal static (string Container, bool ReadOnly)? ParseFrom(string text)
    {
        var parts = text.Split(':');
        return parts switch
        {
            [{ Length: > 0 } name] => (name, false),
            [{ Length: > 0 } name, "ro"] => (name, true),
            [{ Length: > 0 } name, "rw" or "z" or "Z"] => (name, false),
            _ => null,
        };
    }

    /// <summary>
    /// The container's own mounts take precedence over those from other containers, and among these the last one counts. A path that is
    /// declared as a volume becomes a new volume if nothing else is mounted there.
    /// </summary>
    /// <param name="anonymous">Paths that the image or the request declares as volumes.</param>
    /// <param name="inherited">Mounts from other containers, in the order of the request.</param>
    /// <param name="names">Returns a new name for each volume that has none.</param>
    /// <param name="mountpoint">Returns the directory of a volume on the host.</param>
    internal static ImmutableArray<StoredMount> Build(
        MountPlan own, IEnumerable<string> anonymous, IReadOnlyList<InheritedMounts> inherited, Func<string> names, Func<string,
        string> mountpoint)
    {
        var taken = own.Mounts.Select(m => m.Destination).Concat(own.Volumes.Select(v => v.Target)).ToHashSet(StringComparer.Ordinal);
        var all = new Dictionary<string, StoredMount>(StringComparer.Ordinal);
        foreach (var lender in inherited)
        {
            foreach (var mount in lender.Mounts.Where(m => !taken.Contains(m.Destination)))
            {
                all[mount.Destination] = mount with
                {
                    ReadOnly = mount.ReadOnly || lender.ReadOnly,
                    Bind = lender.ReadOnly && mount.Bind is { } bind ? bind with { ReadOnlyNonRecursive = false } : mount.Bind,
                    NoCopy = true,
                };
            }
        }

        foreach (var volumeRequest in own.Volumes)
            all[volumeRequest.Target] = Volume(volumeRequest, names, mountpoint);
        foreach (var target in anonymous.Select(MountPlan.Clean).Where(t => !taken.Contains(t) && !all.ContainsKey(t))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal))
            all[target] = Volume(new VolumeMountRequest { Target = target, Driver = own.VolumeDriver }, names, mountpoint);
        return [.. all.Values.OrderBy(m => m.Destination.Count(c => c == '/')).ThenBy(m => m.Destination, StringComparer.Ordinal)];
    }

    /// <summary>The mounts that other containers can take over from this one: its volumes and binds, not its tmpfs.</summary>
    internal static IReadOnlyList<StoredMount> Inheritable(StoredContainer container) =>
    [
        .. MountPlan.Build(container.HostConfig, []).Points.Where(p => p.Type == "bind").Select(p => new StoredMount
        {
            Type = "bind", Source = p.Source, Destination = p.Destination, Mode = p.Mode, ReadOnly = !p.Rw, Propagation = p.Propagation,
            Bind = container.HostConfig.Mounts.FirstOrDefault(m => MountPlan.Clean(m.Target) == p.Destination)?.BindOptions,
        }),
        .. container.Volumes,
    ];

    /// <summary>All of a container's mounts as inspect shows them.</summary>
    internal static IReadOnlyList<MountPoint> Points(StoredContainer container) =>
    [
        .. MountPlan.Build(container.HostConfig, []).Points,
        .. container.Volumes.Select(v => new MountPoint
        {
            Type = v.Type,
            Name = v.Type == "volume" ? v.Name : null,
            Source = v.Source,
            Destination = v.Destination,
            Driver = v.Type == "volume" ? "local" : null,
            Mode = v.Mode,
            Rw = !v.ReadOnly,
            Propagation = v.Propagation,
        }),
    ];

    private static StoredMount Volume(VolumeMountRequest volumeRequest, Func<string> names, Func<string, string> mountpoint)
    {
        var name = volumeRequest.Name.Length > 0 ? volumeRequest.Name : names();
        return new StoredMount
        {
            Type = "volume",
            Name = name,
            Driver = volumeRequest.Driver,
            Source = mountpoint(name),
            Destination = volumeRequest.Target,
            Subpath = volumeRequest.Subpath,
            Mode = volumeRequest.Mode,
            ReadOnly = volumeRequest.ReadOnly,
            NoCopy = volumeRequest.NoCopy,
            Anonymous = volumeRequest.Name.Length == 0,
            Labels = volumeRequest.Labels,
            Options = volumeRequest.Options,
        };
    }
}
