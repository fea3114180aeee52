namespace Orchestrator.Tests.Acceptance.Chaos.Checking;

internal sealed record Violation(string Code, string Detail)
{
    public override string ToString() => $"{Code}: {Detail}";

    /// <summary>One violation for all cases, or none without a case.</summary>
    internal static IEnumerable<Violation> ForAll<T>(string code, string subject, IEnumerable<T> cases) =>
        cases.ToList() is [var first, ..] all ? [new(code, $"{subject}: {all.Count}, such as {first}")] : [];
}

/// <summary>Compares a history with orch's promises. It reads nothing else.</summary>
internal static class Checker
{
    /// <summary>A scheduled run may wait this long for a leader, a node and an image.</summary>
    private const int MaxLateMinutes = 2;

    /// <summary>A proxy holds a request for 15 s while the service has no task. Its timer is coarser than the clients' clock.</summary>
    private const double MinHoldSeconds = 14.9;

    internal static IReadOnlyList<Violation> Check(History history) =>
    [
        .. DataChecker.Check(history),
        .. Violation.ForAll("request-failed", "requests that no fault explains", history.Requests.Where(r => IsUnexplained(history, r))),
        .. Violation.ForAll("wrong-page", "responses of another version", history.Requests.Where(r => HasWrongPage(history, r))),
        .. Violation.ForAll("job-repeated", "runs without a minute of their own", FindRepeatedRuns(history).Select(Period.Format)),
        .. Violation.ForAll("job-missed", "periods without a run or a fault", FindMissedRuns(history)),
        .. history.Usages.Where(usage => usage.After > usage.Before + usage.MaxGrowth)
            .Select(usage => new Violation("leak", $"{usage.Host} had {usage.Before} {usage.Resource}, and keeps {usage.After}")),
        .. history.Steps.Where(step => step.Failure is not null).Select(step => new Violation("step-failed", $"{step}: {step.Failure}")),
    ];

    private static bool IsUnexplained(History history, Request request) =>
        request.Failure is not null && !HasWaitedForStore(history, request) && !history.StepsDuring(request.Period).Any(step =>
            step.Impact == Impact.Fault || (step.Impact == Impact.Reboot && (step.Host == request.Host || !request.IsForSite)));

    /// <summary>The pause between two runs of the store depends on the machine's load, so its length is left to benchmarks.</summary>
    private static bool HasWaitedForStore(History history, Request request) =>
        request.Kind == RequestKind.Write && request.Period.Until - request.Period.From >= MinHoldSeconds
        && history.StepsDuring(request.Period)
            .Any(step => history.StoreRuns.Exists(run => step.Period.Overlaps(run.Period with { Until = run.Period.From })));

    /// <summary>A version may be served until the end of the step that replaces it.</summary>
    private static bool HasWrongPage(History history, Request request)
    {
        if (request is not { IsForSite: true, Failure: null })
            return false;
        var since = (history.StepsDuring(request.Period).FirstOrDefault()?.Period ?? request.Period).From;
        return !history.Deploys.Skip(history.Deploys.FindLastIndex(deploy => deploy.At < since))
            .Any(deploy => deploy.At <= request.Period.Until && deploy.Page == request.Response);
    }

    /// <summary>Gives each run the earliest minute that can explain it.</summary>
    private static IEnumerable<double> FindRepeatedRuns(History history)
    {
        var used = (long)history.Deploys[0].At / 60;
        foreach (var run in history.JobRuns.Order())
        {
            var minute = (long)run / 60;
            if (minute <= used)
                yield return run;
            else
                used = Math.Max(used + 1, minute - MaxLateMinutes);
        }
    }

    private static IEnumerable<Period> FindMissedRuns(History history)
    {
        double[] times = [.. history.JobRuns.Append(history.Steps[0].Period.From).Append(history.Steps[^1].Period.Until).Order()];
        return times.Zip(times.Skip(1), (from, until) => new Period(from, until)).Where(pause =>
            pause.Until - pause.From > (1 + MaxLateMinutes) * 60 && history.StepsDuring(pause).All(step => step.Impact == Impact.None));
    }
}
