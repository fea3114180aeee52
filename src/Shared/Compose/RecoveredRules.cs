using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Compose;

/// <summary>
/// Writes a service's restart policy in the form from which a deploy derives its <see cref="ComposeRules"/> again. A label in the file
/// would keep those rules through the user's later edits.
/// </summary>
internal sealed class RecoveredRules(ServiceSpec service, RecoveredFile file)
{
    private readonly RestartPolicy? policy = service.TaskTemplate.RestartPolicy;

    /// <summary>The value of <c>restart</c>; null if the file has no policy, or has it in <c>deploy</c>.</summary>
    internal string? ShortPolicy => IsImplied || !Has(ComposeRules.SlowStart) ? null : policy switch
    {
        { Delay: not null } or { Window: not null } => null,
        { Condition: RestartCondition.OnFailure, MaxAttempts: > 0 and var attempts } =>
            FormattableString.Invariant($"on-failure:{attempts}"),
        { MaxAttempts: > 0 } => null,
        { Condition: RestartCondition.None } => "no",
        { Condition: RestartCondition.OnFailure } => "on-failure",
        { Condition: RestartCondition.Any } => "always",
        _ => null,
    };

    /// <summary>The value of <c>deploy.restart_policy</c>.</summary>
    internal RestartPolicy? LongPolicy => IsImplied || ShortPolicy is not null ? null : policy;

    /// <summary>A deploy gives this policy to a service that may complete.</summary>
    private bool IsImplied => Has(ComposeRules.OneShot)
        && policy is { Condition: RestartCondition.OnFailure, Delay: null, MaxAttempts: null or 0, Window: null };

    /// <summary>The service's labels, without those that a deploy of the file derives.</summary>
    /// <param name="isSingleContainer">See <see cref="RuleKeys.IsSingleContainer"/>.</param>
    internal IEnumerable<KeyValuePair<string, string>> ListLabels(bool isSingleContainer)
    {
        var labels = RecoveredFile.Own(service.Labels);
        if (file.Dialect is not { } dialect)
            return labels;
        var own = service.Orch ?? new();
        var derived = new RuleKeys(dialect)
        {
            IsJob = service.Mode.IsJob, IsSingleContainer = isSingleContainer, FailsFast = own.Canary is not null || file.RollsBack,
            IsMeantToRun = (policy is not null && !IsImplied) || service.EndpointSpec is { Ports.Count: > 0 }
                || own is not { Routes.Count: 0, Autoscale: null },
            StatesRun = own.RunsAtEveryDeploy is not null,
        }.ListWords();
        var stored = ComposeRules.ListWords(service.Labels).Except([ComposeRules.Keys, ComposeRules.Override]);
        var isDerived = stored.ToHashSet().SetEquals(derived);
        return labels.Where(label => !ComposeRules.IsRuleLabel(label.Key) || (label.Key == ComposeRules.Label && !isDerived));
    }

    private bool Has(string word) => file.Dialect is not null && ComposeRules.Has(service.Labels, word);
}
