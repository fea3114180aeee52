using System.Collections.Concurrent;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Shim.Containers;

/// <summary>Tracks the parent cgroups of containers. The empty ones are removed when the runtime ends.</summary>
internal sealed class CgroupParentTracker
{
    private readonly ConcurrentDictionary<string, bool> paths = new();

    /// <summary>
    /// Adds the parent of a container's cgroup. Do so before the container is launched, because a failed launch can leave the parent
    /// behind.
    /// </summary>
    internal void AddParentOf(string? cgroup)
    {
        if (Path.GetDirectoryName(cgroup) is { } parent)
            paths.TryAdd(parent, true);
    }

    internal void RemoveEmpty(IEnumerable<string> mounts)
    {
        foreach (var parent in paths.Keys)
        {
            foreach (var mount in mounts)
                CgroupParents.RemoveEmpty(mount + parent);
        }
    }
}
