using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.State;

/// <summary>The first words of alerts' keys, and the order of alerts.</summary>
internal static class AlertKeys
{
    internal const string OfCluster = "cluster", OfNode = "node", OfVolume = "volume", OfService = "service", OfRoute = "route";

    /// <summary>A cause comes before its effects.</summary>
    private static readonly string[] Kinds = [OfCluster, OfNode, OfVolume, OfService, OfRoute];

    /// <summary>The ids or names of the subjects of one kind that have an alert.</summary>
    internal static IEnumerable<string> Subjects(ClusterState state, string kind) => state.Alerts.From($"{kind}/")
        .TakeWhile(entry => entry.Value.Kind == kind).Select(entry => entry.Key.Split('/')[1]);

    /// <summary>Causes first, so that a lost node is named above the thousand services that it has taken down.</summary>
    internal static IEnumerable<Alert> InOrder(IEnumerable<Alert> alerts) => alerts.OrderBy(alert => Array.IndexOf(Kinds, alert.Kind))
        .ThenBy(alert => !alert.IsCritical).ThenBy(alert => alert.Name, StringComparer.Ordinal)
        .ThenBy(alert => alert.Key, StringComparer.Ordinal);
}
