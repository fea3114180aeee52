using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Cli.Commands.History;

/// <summary><c>orch service history</c> and <c>orch stack history</c></summary>
internal static class HistoryCommand
{
    private const int MaxChangesLength = 120;
    private const int ShortCommitLength = 8;

    /// <param name="noun"><c>service</c> or <c>stack</c>.</param>
    internal static Command Create(Shell shell, string noun)
    {
        var (format, noTrunc, quiet) = (Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only display version numbers"));
        var name = Flags.One(noun.ToUpperInvariant());
        return new Command("history", $"Show the version history of a {noun}")
            .WithAction(shell, [format, noTrunc, quiet, name], async (call, stop) =>
        {
            var entries = await call.Client.GetAsync<IReadOnlyList<HistoryEntry>>(
                $"/orch/{noun}s/{EngineClient.Name(call.Get(name))}/history", stop);
            string[] commit = entries.Any(e => e.Commit is not null) ? ["Commit"] : [];

            // Scripts read the columns of released versions from a pipe.
            string[] verdict = call.Shell.IsTerminal && entries.Any(e => e.Kind is not null) ? ["Kind", "Verdict"] : [];
            var listing = new Listing<HistoryEntry>(
                [
                    new("Version", "VERSION", e => e.Number.ToString(CultureInfo.InvariantCulture)),
                    new("CreatedSince", "CREATED", e => Humanized.Ago(e.At, call.Now)) { Brief = Humanized.Abbreviate },
                    new("CreatedAt", "CREATED AT", e => CellFormat.Time(e.At)),
                    new("By", "BY", e => e.By ?? ""),
                    new("Action", "ACTION", Action),
                    new("Kind", "KIND", e => e.HasOnlySettings ? "settings" : e.Kind?.ToWireName() ?? ""),
                    new("Verdict", "VERDICT", e => e.Verdict?.ToWireName() ?? "")
                    {
                        Severity = e => e.Verdict == VersionVerdict.Failed ? Severity.Bad : Severity.Plain,
                    },
                    new("Commit", "COMMIT", e => e.Commit?.Format(call.Get(noTrunc) ? int.MaxValue : ShortCommitLength) ?? ""),
                    new("Changes", "CHANGES", Changes)
                    {
                        InTable = e => call.Get(noTrunc) ? Changes(e) : Truncate(Changes(e)), OnTerminal = e => ShortenDigests(Changes(e)),
                    },
                ],
                ["Version", "CreatedSince", "By", "Action", .. verdict, .. commit, "Changes"])
            {
                Terminal = new() { Optional = ["By"], Sentences = ["Changes"] },
            };
            await call.WriteAsync(listing, entries.Reverse(), call.FormatOf(null, format, quiet, "{{.Version}}"));
            return 0;
        });

        string Changes(HistoryEntry entry) => string.Join("; ", entry.Changes.Select(c => noun == "stack" ? Describe(c) : Settings(c)));
    }

    /// <summary>The flag <c>--to</c> of the rollback commands.</summary>
    internal static Option<string?> ToFlag(string noun, string byDefault) =>
        Flags.Text("--to", $"Version to roll back to, from \"orch {noun} history\" (default: {byDefault})", "uint");

    private static string Action(HistoryEntry entry) => entry.Cause.ToWireName().Replace('_', ' ')
        + (entry.RestoredNumber is { } number ? FormattableString.Invariant($" to {number}") : "");

    private static string Describe(PlannedChange change) => change is { Action: StackAction.Updated, Settings.Count: > 0 }
        ? $"{change.Name}: {Settings(change)}"
        : $"{change.Kind} {change.Name} {PlanText.Word(change.Action)}";

    private static string Settings(PlannedChange change) => string.Join(", ", change.Settings.Select(setting => setting switch
    {
        { Before: { } before, After: { } after } => $"{setting.Key ?? setting.Name} {before} -> {after}",
        { After: { } after } => $"{setting.Key ?? setting.Name} {after} added",
        _ => $"{setting.Key ?? setting.Name} {PlanText.Word(setting.Action)}",
    }));

    private static string Truncate(string changes)
    {
        var text = new StringInfo(ShortenDigests(changes));
        return text.LengthInTextElements <= MaxChangesLength ? text.String : text.SubstringByTextElements(0, MaxChangesLength - 1) + "…";
    }

    private static string ShortenDigests(string changes) => PlanText.LongDigest().Replace(changes, "@${short}");
}
