using Orchestrator.Shared.Compose;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Chooses a stack's dialect: the one that the file states, or else the one that the stack has stored. Without both, a file is Swarm's if
/// the <c>deploy</c> of one of its services shows that, and otherwise Compose's.
/// </summary>
internal static class DialectRule
{
    /// <param name="services">The services that are deployed.</param>
    /// <param name="version">The file's <c>version</c>. Swarm's files have 3 or 3.x, and Compose needs none.</param>
    internal static DialectChoice Choose(Dialect? stated, DeployedStack stack, IReadOnlyList<MapReader> services, string? version)
    {
        // A file may state the dialect as a label, like one that the dashboard has made of a stack with mixed dialects.
        var inFile = services.Select(service => Dialect.FromLabels(service.Map("deploy")?.Labels("labels") ?? []));
        var deployed = stack.Services.Select(one => Dialect.FromLabels(one.Labels) ?? stack.RecordedDialect ?? Dialect.Of(one.Labels));
        var known = stated ?? FindOnly(deployed) ?? FindOnly(inFile);
        if (known is not null)
            return new(known);
        var isForSwarm = services.Any(service => IsForSwarm(service, version, services));
        return new(isForSwarm ? Dialect.Swarm : Dialect.Compose, IsNewlyDetected: true);
    }

    private static Dialect? FindOnly(IEnumerable<Dialect?> dialects) =>
        dialects.OfType<Dialect>().Distinct().ToList() is [var only] ? only : null;

    private static bool IsForSwarm(MapReader body, string? version, IReadOnlyList<MapReader> services)
    {
        if (body.Map("deploy") is not { } deploy)
            return false;
        var mode = (deploy.Take("mode") as ScalarNode)?.Text;
        if (mode is "global" or "global-job" || HasKey("placement"))
            return true;
        if (deploy.Labels("labels").Keys.Any(label => !ComposeRules.IsRuleLabel(label) && label != NodePaths.LocalLabel))
            return true;

        // Compose files have the other keys too. But their servers need "restart", which Swarm ignores.
        if (mode == "replicated-job" || HasRestart(body))
            return false;

        // One replica is the weakest sign, so any service's "restart" outweighs it.
        var hasReplicas = deploy.Take("replicas") is ScalarNode { Text: var count } && (count != "1" || !services.Any(HasRestart));
        var hasKeyOfBoth = version is ['3', ..] && (hasReplicas || HasKey("restart_policy", "mode"));
        return hasKeyOfBoth || HasKey("update_config", "rollback_config", "endpoint_mode");

        bool HasKey(params string[] keys) => Array.Exists(keys, key => deploy.Take(key) is not null);
    }

    private static bool HasRestart(MapReader service) => service.Take("restart") is not null;
}
