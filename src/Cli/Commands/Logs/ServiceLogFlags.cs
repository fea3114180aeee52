using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>The flags of <c>orch service logs</c> and <c>orch stack logs</c>.</summary>
internal sealed class ServiceLogFlags
{
    private readonly Option<bool> raw = Flags.Switch("--raw", "Do not neatly format logs");
    private readonly Option<bool> noTrunc = Flags.NoTrunc();
    private readonly Option<bool> noResolve = Flags.Switch("--no-resolve", "Do not map IDs to Names in output");
    private readonly Option<bool> noTaskIds = Flags.Switch("--no-task-ids", "Do not include task IDs in output");
    private readonly Option<string?> grep = Flags.Text(
        "--grep", "Show only lines that contain this text (case-insensitive). The nodes search their entire logs", "text");
    private readonly Option<int?> context = Flags.Integer(
        "--grep-context", "With --grep, also show this many lines before and after each match, for example to see a stack trace", "lines");

    internal LogFlags Common { get; init; } = new();

    internal IEnumerable<Option> All => [.. Common.All, grep, context, raw, noTrunc, noResolve, noTaskIds];

    internal bool IsRaw(Invocation call) => call.Get(raw);

    internal string Path(Invocation call, string path, LogFlags? common = null) => EngineClient.Query(
        (common ?? Common).Path(call, path, details: !IsRaw(call)), ("notices", "1"), ("names", IsRaw(call) ? null : "1"),
        ("grep", call.Get(grep) is { Length: > 0 } text ? text : null),
        ("grep-context", call.Get(context)?.ToString(CultureInfo.InvariantCulture)));

    /// <exception cref="CommandException">The context is invalid.</exception>
    internal void Check(Invocation call)
    {
        if (call.Get(context) is not { } lines)
            return;
        if (lines is < 0 or > LogSearch.MaxContext)
            throw new CommandException($"--grep-context: expected a number from 0 to {LogSearch.MaxContext}");
        if (call.Get(grep) is not { Length: > 0 })
            throw new CommandException("--grep-context needs --grep");
    }

    /// <summary>Null without a search.</summary>
    internal SearchResult? BeginSearch(Invocation call) => call.Get(grep) is { Length: > 0 } ? new() : null;

    internal LogNames Names(Invocation call) =>
        new(call) { NoResolve = call.Get(noResolve), NoTrunc = call.Get(noTrunc), NoTaskIds = call.Get(noTaskIds) };
}
