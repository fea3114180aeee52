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
        var sign = services.Select(service => FindSwarmSign(service.Body, version)).FirstOrDefault(found => found is not null);
        var choice = new DialectChoice(sign is null ? Dialect.Compose : Dialect.Swarm);

        // Only a new service stores the choice: a further label would repeat the jobs and migrations of an unchanged file.
        var hasNewService = services.Any(service => stack.Find(service.Key) is null);
        return hasNewService ? choice with { Reason = sign ?? "no service has Swarm-specific settings" } : choice;
    }

    private static Dialect? FindStored(IEnumerable<IReadOnlyDictionary<string, string>> labels) =>
        labels.Select(Dialect.FromLabels).OfType<Dialect>().Distinct().ToList() is [var only] ? only : null;

    private static string? FindSwarmSign(MapReader body, string? version)
    {
        if (body.Map("deploy") is not { } deploy)
            return null;
        var mode = (deploy.Take("mode") as ScalarNode)?.Text;
        if (mode is "global" or "global-job")
            return $"{body.Subject} is global";
        if (deploy.Take("placement") is not null)
            return $"{body.Subject} has deploy.placement";
        if (deploy.Labels("labels").Keys.Any(label => !StackReleases.IsRuleLabel(label) && label != NodePaths.LocalLabel))
            return $"{body.Subject} has deploy.labels";

        // Compose files have the other keys too. But their servers need "restart", which Swarm ignores.
        if (mode == "replicated-job" || body.Take("restart") is not null)
            return null;
        if (FindKey("update_config", "rollback_config", "endpoint_mode") is { } ignoredByCompose)
            return $"{body.Subject} has deploy.{ignoredByCompose} without restart";
        if (version is ['3', ..] && FindKey("replicas", "restart_policy", "mode") is { } readByBoth)
            return $"{body.Subject} has deploy.{readByBoth} without restart in a version 3 file";
        return null;

        string? FindKey(params string[] keys) => Array.Find(keys, key => deploy.Take(key) is not null);
    }
}
