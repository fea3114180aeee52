using System.CommandLine;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>The flags of <c>orch service logs</c> and <c>orch stack logs</c>.</summary>
internal sealed class ServiceLogFlags
{
    private readonly Option<bool> raw = Flags.Switch("--raw", "Do not neatly format logs");
    private readonly Option<bool> noTrunc = Flags.NoTrunc();
    private readonly Option<bool> noResolve = Flags.Switch("--no-resolve", "Do not map IDs to Names in output");
    private readonly Option<bool> noTaskIds = Flags.Switch("--no-task-ids", "Do not include task IDs in output");
    private readonly Option<string?> grep = Flags.Text(
        "--grep", "Show only the lines with this text, in upper or lower case. The nodes search all their logs", "text");

    internal LogFlags Common { get; init; } = new();

    internal IEnumerable<Option> All => [.. Common.All, grep, raw, noTrunc, noResolve, noTaskIds];

    internal bool IsRaw(Invocation call) => call.Get(raw);

    internal string Path(Invocation call, string path, LogFlags? common = null) => EngineClient.Query(
        (common ?? Common).Path(call, path, details: !IsRaw(call)), ("notices", "1"), ("names", IsRaw(call) ? null : "1"),
        ("grep", call.Get(grep) is { Length: > 0 } text ? text : null));

    /// <summary>Null without a search.</summary>
    internal SearchResult? BeginSearch(Invocation call) => call.Get(grep) is { Length: > 0 } ? new() : null;

    internal LogNames Names(Invocation call) =>
        new(call) { NoResolve = call.Get(noResolve), NoTrunc = call.Get(noTrunc), NoTaskIds = call.Get(noTaskIds) };
}
