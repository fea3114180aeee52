using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Derives the <see cref="ComposeRules"/> of one service from its keys and the stack's dialect.</summary>
/// <param name="onFailure">The stack's setting.</param>
internal sealed class ServiceRules(DeployedStack stack, Dialect dialect, MapReader body, DeployFailureAction? onFailure)
{
    /// <summary>Gives the service its restart policy, and the labels that record its rules.</summary>
    internal ComposeService Apply(ComposeService service)
    {
        var isStated = service.ServiceLabels.ContainsKey(ComposeRules.Label);
        var chosen = isStated ? ComposeRules.ListWords(service.ServiceLabels) : Choose(service);
        var words = new SortedSet<string>(chosen, StringComparer.Ordinal);
        foreach (var word in words.Except(ComposeRules.All, StringComparer.Ordinal))
        {
            body.Problems.Add(
                body.Map("deploy")!.LocationWithin("labels", ComposeRules.Label),
                $"{body.Subject}.deploy.labels: {ComposeRules.Label} accepts {string.Join(", ", ComposeRules.All)}, not '{word}'");
        }

        words.Add(ComposeRules.Keys);
        if (stack.ReadsOverride)
            words.Add(ComposeRules.Override);
        var isMeantToEnd = words.Contains(ComposeRules.OneShot) || service.RunsAtEveryDeploy is not null;
        if (isMeantToEnd && service is { RestartPolicy: null, Mode.IsJob: false })
            service = service with { RestartPolicy = new() { Condition = RestartCondition.OnFailure } };
        var labels = new Dictionary<string, string>(service.ServiceLabels, StringComparer.Ordinal)
        {
            [ComposeRules.Label] = string.Join(',', words), [Dialect.Label] = dialect.Name, [ReleaseLabel.Name] = ReleaseLabel.Value,
        };
        return service with { ServiceLabels = labels };
    }

    private IEnumerable<string> Choose(ComposeService service) => new RuleKeys(dialect)
    {
        IsJob = service.Mode.IsJob,
        IsSingleContainer = body.Map("deploy")?.Entries.All(setting => setting.Key is "resources" or "labels") ?? true,
        FailsFast = service.Canary is not null || onFailure == DeployFailureAction.Rollback,
        IsMeantToRun = service is not { RestartPolicy: null, Ports.Count: 0, Routes.Count: 0, Autoscale: null },
        StatesRun = service.RunsAtEveryDeploy is not null,
    }.ListWords();
}
