using System.Globalization;
using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>The command for a client's rollback of a stack, and what that client has to be told about its target.</summary>
internal sealed record StackRollbackPlan(RestoreStack Command, IReadOnlyList<string> Warnings)
{
    /// <param name="history">With its verdicts.</param>
    /// <param name="asked">Null: the last earlier release that worked.</param>
    /// <exception cref="ApiException">400: there is no such release.</exception>
    internal static StackRollbackPlan Create(ClusterState state, StackHistory history, int? asked, DateTimeOffset now)
    {
        history = history with { KeepsSettings = ClusterCapabilities.ServedReleases.IsAvailable(state.NodeIndex.Outdated.Values) };
        var number = asked ?? (history.Revisions.Count > 0 ? RollbackTarget.Find(state, history) : null) ?? throw Refuse(history);

        // The version of a release that runs already can only be meant for its scale and its settings.
        var keepsScale = asked is null || !ReleaseContent.IsSame(history, number, history.NewestNumber);
        var command = new RestoreStack(history.Name, number)
        {
            At = now, KeepsScale = keepsScale && ClusterCapabilities.Releases.IsAvailable(state.NodeIndex.Outdated.Values),
        };
        return new(command, [.. Warn(history, number, isAsked: asked is not null)]);
    }

    private static ApiException Refuse(StackHistory history) => new(400, history.Revisions.Count < 2
        ? $"stack {history.Name} does not have a previous version"
        : $"stack {history.Name} has no earlier release that worked: choose a version from "
            + $"\"orch stack history {ShellQuoting.Quote(history.Name)}\", and name it with --to");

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
            var command = string.Create(CultureInfo.InvariantCulture, $"orch stack rollback {ShellQuoting.Quote(history.Name)} --to {earlier}");
            yield return $"{history.Name} stays at the release that it had before its failed deploy. To go back further: {command}";
        }
    }
}
