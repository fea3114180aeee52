using System.Globalization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Import.Sources;

/// <summary>
/// Names the anonymous volumes of a Compose project, which keeps them when it replaces a container, as a service does not. Services that
/// share one by <c>volumes_from</c> get the same name for it.
/// </summary>
internal static class AnonymousVolumeNames
{
    private const string Slot = "{{.Task.Slot}}";

    private static bool IsAnonymous(MountPoint point) =>
        point is { Type: "volume", Name: { Length: 64 } id } && id.All(char.IsAsciiHexDigitLower);

    /// <summary>Returns each service's first container, which stands for it, with its <see cref="ComposeContainer.VolumeNames"/>.</summary>
    /// <param name="services">The containers of each service, by slot.</param>
    internal static Dictionary<string, ComposeContainer> Assign(string project, IReadOnlyList<List<ComposeContainer>> services)
    {
        var names = services.ToDictionary(members => members[0].Service, _ => new Dictionary<string, string>(StringComparer.Ordinal));
        var byId = new Dictionary<string, string>(StringComparer.Ordinal);
        var mounts =
            from members in services
            from point in members[0].Inspect.Mounts.Where(IsAnonymous)
            let ids = members.ConvertAll(c => c.Inspect.Mounts.FirstOrDefault(m => m.Destination == point.Destination)?.Name ?? c.Name)
            let isPerSlot = ids.Exists(id => id != ids[0])
            orderby isPerSlot descending, members[0].Inspect.HostConfig.VolumesFrom.Count
            select new { members[0].Service, point.Destination, Ids = ids, IsPerSlot = isPerSlot };
        foreach (var mount in mounts)
        {
            var path = string.Concat(mount.Destination.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')).Trim('-');
            var own = $"{project}_{mount.Service}-{path}";
            foreach (var (index, id) in mount.Ids.Index())
                byId.TryAdd(id, mount.IsPerSlot ? string.Create(CultureInfo.InvariantCulture, $"{own}-{index + 1}") : own);
            names[mount.Service][mount.Destination] = mount.IsPerSlot ? $"{own}-{Slot}" : byId[mount.Ids[0]];
        }

        return services.ToDictionary(members => members[0].Service, members => members[0] with { VolumeNames = names[members[0].Service] });
    }
}
