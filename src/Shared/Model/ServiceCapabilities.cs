using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Shared.Model;

/// <summary>
/// The service capabilities: those <see cref="ClusterCapabilities"/> that are settings of a service. An older node would ignore such a
/// setting, and run something other than what was asked for.
/// </summary>
public static class ServiceCapabilities
{
    private static readonly ClusterCapability[] All = [.. ClusterCapabilities.All.Where(c => c.IsUsedBy is not null)];

    /// <summary>Returns one problem for each setting of the service that is not available in the cluster.</summary>
    public static IEnumerable<Problem> Check(ServiceSpec spec, IEnumerable<Node> nodes) => UsedBy(spec).SelectMany(c => c.Check(nodes));

    /// <summary>Removes the unavailable settings that older releases ignored, and adds a warning for each.</summary>
    public static ServiceSpec RemoveIgnored(ServiceSpec spec, IReadOnlyCollection<Node> nodes, List<string> warnings)
    {
        foreach (var capability in UsedBy(spec))
        {
            if (capability.Remove is not { } remove || capability.ListOutdated(nodes) is not { } outdated)
                continue;
            warnings.Add($"{spec.Name}: {capability.Name} needs orch {capability.Release} on every node and is ignored: "
                + $"upgrade {outdated}, then deploy again");
            spec = remove(spec);
        }

        return spec;
    }

    /// <summary>The capabilities that the settings of this service need.</summary>
    public static IEnumerable<ClusterCapability> UsedBy(ServiceSpec spec) => All.Where(c => c.IsUsedBy!(spec));
}
