using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>
/// The paths of containers' cgroups. Every path contains the instance's own group, so that the instance can find its containers.
/// </summary>
internal static class CgroupParentPlan
{
    internal static void Check(string? parent, List<Problem> problems)
    {
        if (string.IsNullOrEmpty(parent))
            return;
        var parts = parent.Trim('/').Split('/');
        if (parts.Any(p => p is "" or "." or "..") || parent.Any(c => char.IsControl(c) || c == '\\'))
            problems.Add(
                new Problem("HostConfig.CgroupParent",
                    $"invalid cgroup parent '{parent}': write a path below the root of the hierarchies, as in /batch/nightly"));
        else if (parts[^1].EndsWith(".slice", StringComparison.Ordinal))
            problems.Add(new Problem("HostConfig.CgroupParent", $"cgroup parent '{parent}' is a systemd slice, which orch cannot use because it manages cgroups itself (cgroupfs): use a path such as /batch/nightly"));
    }

    /// <param name="own">The instance's group, <c>/orch-INSTANCE</c> or below the daemon's parent.</param>
    /// <param name="parent">The parent that the container asks for; null: the daemon's.</param>
    internal static string PathFor(string own, string? parent, string id) => string.IsNullOrEmpty(parent)
        ? $"{own}/{id}"
        : $"/{parent.Trim('/')}/{own[(own.LastIndexOf('/') + 1)..]}/{id}";
}
