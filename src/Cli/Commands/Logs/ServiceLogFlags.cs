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

    internal LogFlags Common { get; init; } = new();

    internal IEnumerable<Option> All => [.. Common.All, raw, noTrunc, noResolve, noTaskIds];

    internal bool IsRaw(Invocation call) => call.Get(raw);

    internal string Path(Invocation call, string path, LogFlags? common = null) => EngineClient.Query(
        (common ?? Common).Path(call, path, details: !IsRaw(call)), ("notices", "1"), ("names", IsRaw(call) ? null : "1"));

    internal LogNames Names(Invocation call) =>
        new(call) { NoResolve = call.Get(noResolve), NoTrunc = call.Get(noTrunc), NoTaskIds = call.Get(noTaskIds) };
}
