namespace Orchestrator.Shared.Compose;

/// <summary>The keys of a service's file from which a deploy derives its <see cref="ComposeRules"/>.</summary>
public sealed record RuleKeys(Dialect Dialect)
{
    public required bool IsJob { get; init; }

    /// <summary><c>deploy</c> has only resources and labels. Any other key is for a cluster, which replaces what ends.</summary>
    public required bool IsSingleContainer { get; init; }

    /// <summary>It has a canary, or its stack rolls back. Both want to know of a failure soon.</summary>
    public required bool FailsFast { get; init; }

    /// <summary>It has a restart policy, a port, a route or autoscaling.</summary>
    public required bool IsMeantToRun { get; init; }

    public required bool StatesRun { get; init; }

    /// <summary>Without the words that every service of the stack gets.</summary>
    public IEnumerable<string> ListWords()
    {
        if (IsJob)
            yield break;
        if (IsSingleContainer && !FailsFast)
            yield return ComposeRules.SlowStart;
        if (IsMeantToRun)
            yield break;
        yield return ComposeRules.OneShot;
        var staysEnded = (IsSingleContainer && Dialect.LeavesEnded) || StatesRun;
        if (!staysEnded)
            yield return ComposeRules.Recycled;
    }
}
