using System.Globalization;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>The command for a client's rollback of a stack, and what that client has to be told about its target.</summary>
internal sealed record StackRollbackPlan(RestoreStack Command, IReadOnlyList<string> Warnings)
{
    /// <param name="recorded">With its verdicts.</param>
    /// <param name="asked">Null: the last earlier release that worked.</param>
    /// <param name="newId">See <see cref="KeptValuePlan"/>.</param>
    /// <exception cref="ApiException">400: there is no such release.</exception>
    internal static StackRollbackPlan Create(ClusterState state, StackHistory recorded, int? asked, DateTimeOffset now, Func<string> newId)
    {
        recorded = recorded with { KeepsSettings = true };
        var values = new KeptValuePlan(state, recorded, newId);
        var last = LastChange.Find(state, recorded);
        var haveValuesFailed = HaveValuesFailed(values.History);
        var followsNewValues = !haveValuesFailed && last?.HasOnlyValues(values.History) == true;
        var undoesValues = followsNewValues && (asked is null || asked == last!.Previous);
        var keepsValues = !haveValuesFailed && !undoesValues;
        var history = keepsValues ? values.History : recorded;
        var number = asked ?? (undoesValues ? last!.Previous : FindTarget(state, history, last));

        // The version of a release that runs already can only be meant for its scale and its settings.
        var undoesSettings = number == last?.Previous && ReleaseContent.HasOnlySettings(history, last.Revision);
        var keepsScale = asked is null ? !undoesSettings : !ReleaseContent.IsSame(history, number, history.NewestNumber);
        var command = new RestoreStack(history.Name, number)
        {
            At = now, KeepsScale = keepsScale, KeptValues = keepsValues ? values.For(number) : null,
        };
        var ofValues = keepsValues ? values.DescribeKept(number) : values.DescribeStillStored(number);
        var ofProtection = keepsScale ? DescribeKeptProtection(state, history, number) : [];
        return new(command, [.. Warn(history, number, isAsked: asked is not null), .. ofValues, .. ofProtection]);
    }

    /// <summary>A deploy that has changed only stored values, and has failed, shows that these values are the cause.</summary>
    private static bool HaveValuesFailed(StackHistory refilled) => refilled.Revisions is [.., { Stamp.Verdict: VersionVerdict.Failed }]
        && RollbackTarget.FindLastWorked(refilled) is { } worked && ReleaseContent.IsSame(refilled, worked, refilled.NewestNumber);

    /// <summary>Without an earlier release, only the last change can be meant.</summary>
    private static int FindTarget(ClusterState state, StackHistory history, LastChange? last)
    {
        if (history.Revisions.Count > 0 && RollbackTarget.Find(state, history) is { } release)
            return release;
        if (last?.HasOnlyRoutesOrMigrations(history) == true)
            return last.Previous;
        if (history.Revisions.Count < 2)
            throw new ApiException(400, $"stack {history.Name} does not have a previous version");
        var advice = last is null
            ? $"choose a version from \"orch stack history {ShellQuoting.Quote(history.Name)}\", and name it with --to"
            : $"to undo its last change of settings, run \"{CommandFor(history, last.Previous)}\"";
        throw new ApiException(400, $"stack {history.Name} has no earlier release that worked: {advice}");
    }

    private static string CommandFor(StackHistory history, int number) =>
        string.Create(CultureInfo.InvariantCulture, $"orch stack rollback {ShellQuoting.Quote(history.Name)} --to {number}");

    private static IEnumerable<string> DescribeKeptProtection(ClusterState state, StackHistory history, int number)
    {
        var items = history.ItemsAt(number).Values.ToList();
        var settings = new KeptSettings(StackHistory.ReadItems(state, history.Name), items);
        return from spec in items.Select(item => item.Service?.Spec).OfType<ServiceSpec>()
               where !SpecEquivalence.IsSame(spec, settings.Fit(spec) with { TaskTemplate = spec.TaskTemplate })
               select $"{spec.Name} keeps today's protection. To take back the settings too: {CommandFor(history, number)}";
    }

    private static IEnumerable<string> Warn(StackHistory history, int number, bool isAsked)
    {
        var verdict = history.Revisions.FirstOrDefault(revision => revision.Stamp.Number == number)?.Stamp.Verdict;
        if (verdict == VersionVerdict.Unfinished && !isAsked)
            yield return string.Create(CultureInfo.InvariantCulture, $"WARNING: version {number} was replaced before it was known to work");
        if (verdict == VersionVerdict.Failed)
            yield return string.Create(CultureInfo.InvariantCulture, $"WARNING: version {number} has failed before");
        var failed = history.Revisions.Select(revision => revision.Stamp).LastOrDefault(stamp => stamp.FailedBy is not null);
        if (!isAsked && failed?.Number > number)
            yield return string.Create(CultureInfo.InvariantCulture, $"version {failed.Number} has not worked: it had {failed.FailedBy}");
        if (!isAsked && number == history.NewestNumber && RollbackTarget.FindEarlierRelease(history, number) is { } earlier)
        {
            var command = CommandFor(history, earlier);
            yield return $"{history.Name} stays at the release that it had before its failed deploy. To go back further: {command}";
        }
    }
}
