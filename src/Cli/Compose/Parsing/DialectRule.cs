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
    internal static DialectChoice Choose(Dialect? stated, DeployedStack stack, IReadOnlyList<(string Key, MapReader Body)> services)
    {
        if (stated is not null)
            return new(stated) { IsStated = true };

        // The file that the dashboard makes of a stack has the stored labels.
        var stored = FindStored(stack.Services.Select(service => service.Labels))
            ?? FindStored(services.Select(service => service.Body.Map("deploy")?.Labels("labels") ?? []));
        if (stored is not null)
            return new(stored);
        var sign = services.Select(service => FindSwarmSign(service.Body)).FirstOrDefault(found => found is not null);
        var choice = new DialectChoice(sign is null ? Dialect.Compose : Dialect.Swarm);

        // Only a new service stores the choice: a further label would repeat the jobs and migrations of an unchanged file.
        var hasNewService = services.Any(service => stack.Find(service.Key) is null);
        return hasNewService ? choice with { Reason = sign ?? "no service is written for a cluster" } : choice;
    }

    private static Dialect? FindStored(IEnumerable<IReadOnlyDictionary<string, string>> labels) =>
        labels.Select(Dialect.FromLabels).OfType<Dialect>().Distinct().ToList() is [var only] ? only : null;

    private static string? FindSwarmSign(MapReader body)
    {
        if (body.Map("deploy") is not { } deploy)
            return null;
        var mode = (deploy.Take("mode") as ScalarNode)?.Text;
        if (mode is "global" or "global-job")
            return $"{body.Subject} is global";
        if (deploy.Take("placement") is not null)
            return $"{body.Subject} has deploy.placement";
        if (deploy.Labels("labels").Keys.Any(label => label is not (ComposeRules.Label or Dialect.Label or NodePaths.LocalLabel)))
            return $"{body.Subject} has deploy.labels";

        // Compose files have the other keys too. But their servers need "restart", which Swarm ignores.
        if (mode == "replicated-job" || body.Take("restart") is not null)
            return null;
        var setting = deploy.Entries.FirstOrDefault(entry => entry.Key is not ("resources" or "labels"));
        return setting is null ? null : $"{body.Subject} has deploy.{setting.Key} without restart";
    }
}
