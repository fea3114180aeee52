using System.Text.RegularExpressions;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Changes;

/// <summary>Renders a manager's plan of a change as lines.</summary>
internal static partial class PlanText
{
    /// <param name="changes">All objects of the request, also the unchanged ones.</param>
    /// <param name="plan">Null if the manager has sent none.</param>
    /// <param name="heading">The line of an object.</param>
    internal static IEnumerable<string> Describe(IReadOnlyList<StackChange> changes, ChangePlan? plan, Func<StackChange, string> heading)
    {
        var planned = (plan?.Changes ?? []).ToLookup(change => $"{change.Kind} {change.Name}", StringComparer.Ordinal);
        foreach (var stack in plan?.Changes.Where(change => change.Kind == "stack") ?? [])
            changes = [new(stack.Kind, stack.Name, "", stack.Action), .. changes];
        return (plan?.Mounts ?? []).Concat(
            changes.SelectMany(change => planned[$"{change.Kind} {change.Name}"].SelectMany(ListDetails).Prepend(heading(change))));
    }

    internal static string Heading(StackChange change) => change.Action switch
    {
        StackAction.Created => $"Creating {change.Kind} {change.Name}",
        StackAction.Updated => $"Updating {change.Kind} {change.Name}{(change.Id.Length > 0 ? $" (id: {change.Id})" : "")}",
        StackAction.Removed => $"Removing {change.Kind} {change.Name}",
        _ => $"Unchanged {change.Kind} {change.Name}",
    };

    internal static string DryRunHeading(StackChange change) => change.Action switch
    {
        StackAction.Created => $"Would create {change.Kind} {change.Name}",
        StackAction.Updated => $"Would update {change.Kind} {change.Name}",
        StackAction.Removed => $"Would remove {change.Kind} {change.Name}",
        _ => $"Unchanged {change.Kind} {change.Name}",
    };

    /// <summary>The action on a setting or an object, for a line without values.</summary>
    internal static string Word(StackAction action) => action switch
    {
        StackAction.Created => "added",
        StackAction.Removed => "removed",
        _ => "changed",
    };

    internal static async Task WriteAsync(Invocation call, StackReply reply, TerminalWriter output, CancellationToken stop)
    {
        await WarnAsync(call, reply.Warnings);
        foreach (var line in Summarize(reply, joinsEdits: call.Shell.IsTerminal))
            await output.WriteLineAsync($"{line}");
        await output.FlushAsync(stop);
    }

    internal static async Task WarnAsync(Invocation call, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
            await call.Shell.WriteErrorAsync(ControlCharacters.Escape(warning));
    }

    /// <summary>One line stands for all unchanged objects. A dry run names each.</summary>
    /// <param name="joinsEdits">One line for each edit, however many keys it changes.</param>
    private static IEnumerable<string> Summarize(StackReply reply, bool joinsEdits)
    {
        var joined = reply.Plan?.Changes.Select(change => change with { Settings = [.. EditSummary.Join(change.Settings)] });
        var plan = joinsEdits && reply.Plan is { } sent ? sent with { Changes = [.. joined!] } : reply.Plan;
        var withDetails = (plan?.Changes ?? []).Select(change => $"{change.Kind} {change.Name}").ToHashSet(StringComparer.Ordinal);
        var unchanged = reply.Changes.Where(one => one.Action == StackAction.Unchanged && !withDetails.Contains($"{one.Kind} {one.Name}"))
            .ToList();
        var counts = unchanged.CountBy(change => change.Kind, StringComparer.Ordinal).Select(kind => Humanized.Count(kind.Value, kind.Key));
        var lines = Describe([.. reply.Changes.Except(unchanged)], plan, Heading);
        return unchanged.Count > 0 ? lines.Append($"Unchanged: {string.Join(", ", counts)}") : lines;
    }

    private static IEnumerable<string> ListDetails(PlannedChange change) =>
    [
        .. change.Action == StackAction.Updated ? change.Settings.Select(setting => $"  {setting.Key}: {Values(setting)}") : [],
        .. change.StartsAgain ? ["  it has exited and is restarted"] : Array.Empty<string>(),
        .. change is { ReplacesTasks: true, StartsAgain: false } ? ["  its tasks are replaced"] : Array.Empty<string>(),
    ];

    private static string Values(ChangedSetting setting) => setting is { Before: null, After: null }
        ? Word(setting.Action)
        : LongDigest().Replace($"{setting.Before ?? "(not set)"} -> {setting.After ?? "(not set)"}", " (${short})");

    [GeneratedRegex("@sha256:(?<short>[0-9a-f]{12})[0-9a-f]{52}", RegexOptions.ExplicitCapture)]
    internal static partial Regex LongDigest();
}
