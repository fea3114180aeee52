using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>
/// Chooses a stack's dialect: the one that the file states, or else the one that the stack has stored. Without both, a file is Swarm's if
/// the <c>deploy</c> of one of its services shows that, and otherwise Compose's.
/// </summary>
internal static class DialectRule
{
    /// <param name="services">The services that are deployed, by their keys.</param>
    /// <param name="version">The file's <c>version</c>. Swarm's files have 3 or 3.x, and Compose needs none.</param>
    internal static DialectChoice Choose(
        Dialect? stated, DeployedStack stack, IReadOnlyList<(string Key, MapReader Body)> services, string? version)
    {
        if (stated is not null)
            return new(stated) { IsStated = true };

        // The file that the dashboard makes of a stack has the stored labels.
        var stored = FindStored(stack.Services.Select(service => service.Labels))
            ?? FindStored(services.Select(service => service.Body.Map("deploy")?.Labels("labels") ?? []));
        if (stored is not null)
            return new(stored);
        var detected = services.Any(service => IsForSwarm(service.Body, version)) ? Dialect.Swarm : Dialect.Compose;

        // Only a new service stores the choice: a further label would repeat the jobs and migrations of an unchanged file.
        return new(detected) { IsNewlyDetected = services.Any(service => stack.Find(service.Key) is null) };
    }

    private static Dialect? FindStored(IEnumerable<IReadOnlyDictionary<string, string>> labels) =>
        labels.Select(Dialect.FromLabels).OfType<Dialect>().Distinct().ToList() is [var only] ? only : null;

    private static bool IsForSwarm(MapReader body, string? version)
    {
        if (body.Map("deploy") is not { } deploy)
            return false;
        var mode = (deploy.Take("mode") as ScalarNode)?.Text;
        if (mode is "global" or "global-job" || HasKey("placement"))
            return true;
        if (deploy.Labels("labels").Keys.Any(label => !ComposeRules.IsRuleLabel(label) && label != NodePaths.LocalLabel))
            return true;

        // Compose files have the other keys too. But their servers need "restart", which Swarm ignores.
        if (mode == "replicated-job" || body.Take("restart") is not null)
            return false;
        var hasKeyOfBoth = version is ['3', ..] && HasKey("replicas", "restart_policy", "mode");
        return hasKeyOfBoth || HasKey("update_config", "rollback_config", "endpoint_mode");

        bool HasKey(params string[] keys) => Array.Exists(keys, key => deploy.Take(key) is not null);
    }
}
