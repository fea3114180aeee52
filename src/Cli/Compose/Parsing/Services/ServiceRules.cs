using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Decides which <see cref="ComposeRules"/> one service of a deploy follows. A new service gets all that fit it. A service that exists gets
/// no rule that would replace its tasks, unless the file states the label itself.
/// </summary>
internal sealed class ServiceRules
{
    private readonly DeployedStack stack;
    private readonly MapReader body;

    /// <summary>The words of the label in the file; null if the file leaves them to the deploy.</summary>
    private readonly string[]? stated;

    internal ServiceRules(DeployedStack stack, MapReader body, string key)
    {
        this.stack = stack;
        this.body = body;
        Deployed = stack.Find(key);
        var labels = body.Map("deploy")?.Labels("labels") ?? [];
        stated = labels.ContainsKey(ComposeRules.Label) ? ComposeRules.ListWords(labels) : null;
        HasKeys = stated?.Contains(ComposeRules.Keys, StringComparer.Ordinal) ?? (Deployed is null || Had(ComposeRules.Keys));
    }

    /// <summary>Null for a new service.</summary>
    internal ServiceSpec? Deployed { get; }

    internal string Stack => stack.Name;

    /// <summary>See <see cref="ComposeRules.Keys"/>.</summary>
    internal bool HasKeys { get; }

    /// <summary>The service was written for a cluster. Compose too reads resources, and labels change nothing that runs.</summary>
    internal bool IsSwarmStyle =>
        body.Take("deploy") is MappingNode deploy && deploy.Entries.Any(entry => entry.Key is not ("resources" or "labels"));

    /// <summary>Gives the service its restart policy, and the label that records its rules.</summary>
    /// <param name="onFailure">The stack's setting. A stack that rolls back wants to know of a failure soon.</param>
    internal ComposeService Apply(ComposeService service, DeployFailureAction? onFailure)
    {
        var words = new SortedSet<string>(stated ?? Choose(service, onFailure), StringComparer.Ordinal);
        foreach (var word in words.Except(ComposeRules.All, StringComparer.Ordinal))
        {
            body.Problems.Add(
                body.Map("deploy")!.LocationWithin("labels", ComposeRules.Label),
                $"{body.Subject}.deploy.labels: {ComposeRules.Label} has the words {string.Join(", ", ComposeRules.All)}, not '{word}'");
        }

        if (stack.ReadsOverride)
            words.Add(ComposeRules.Override);
        if (words.Contains(ComposeRules.OneShot) && service is { RestartPolicy: null, Mode.IsJob: false })
            service = service with { RestartPolicy = new() { Condition = RestartCondition.OnFailure } };
        if (words.Count == 0)
            return service;
        var labels = new Dictionary<string, string>(service.ServiceLabels, StringComparer.Ordinal)
        {
            [ComposeRules.Label] = string.Join(',', words),
        };
        return service with { ServiceLabels = labels };
    }

    private IEnumerable<string> Choose(ComposeService service, DeployFailureAction? onFailure)
    {
        if (!HasKeys)
            yield break;
        yield return ComposeRules.Keys;
        if (service.Mode.IsJob)
            yield break;
        if (service.RestartPolicy is null && MayEnd(service))
            yield return ComposeRules.OneShot;
        if (!IsSwarmStyle && service.Canary is null && onFailure != DeployFailureAction.Rollback)
            yield return ComposeRules.SlowStart;
    }

    /// <summary>
    /// Compose would not restart a failed container either, but then a server would stay down after its node's failure. The decision is
    /// made once, because a route or more replicas must not replace the tasks.
    /// </summary>
    private bool MayEnd(ComposeService service)
    {
        if (Had(ComposeRules.OneShot))
            return true;
        if (Deployed is { TaskTemplate.RestartPolicy: null })
            return false;
        return !IsSwarmStyle && service is { Ports.Count: 0, Routes.Count: 0, Autoscale: null };
    }

    private bool Had(string rule) => Deployed is not null && ComposeRules.Has(Deployed.Labels, rule);
}
