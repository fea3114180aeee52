using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime;

/// <summary>Translates ids between a user namespace and the host.</summary>
public static class IdMap
{
    /// <summary>The host's id for an id of the container. Both are the same without any mapping.</summary>
    /// <exception cref="RuntimeException">The container has no such id.</exception>
    public static uint ToHost(ImmutableArray<OciIdMapping> map, uint id, string kind)
    {
        if (map.IsEmpty)
            return id;
        foreach (var range in map)
        {
            if (id >= range.ContainerId && id - range.ContainerId < range.Size)
                return range.HostId + (id - range.ContainerId);
        }
        throw new RuntimeException($"{kind} {id} is not mapped in the container's user namespace, which has these ranges: {Text(map)}");
    }

    /// <summary>The mapping in the format of /proc/PID/uid_map: one line for each range.</summary>
    public static string Text(ImmutableArray<OciIdMapping> map) =>
        string.Join('\n', map.Select(m => string.Create(CultureInfo.InvariantCulture, $"{m.ContainerId} {m.HostId} {m.Size}")));
}
