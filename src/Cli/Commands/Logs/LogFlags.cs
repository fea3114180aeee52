using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>The flags of <c>orch logs</c> and <c>orch service logs</c>.</summary>
internal sealed record LogFlags
{
    private readonly Option<bool> follow = Flags.Switch("--follow", "Follow log output", "-f");
    private readonly Option<string?> since = Flags.Text(
        "--since", "Show logs since timestamp (e.g. \"2013-01-02T13:23:37Z\") or relative (e.g. \"42m\" for 42 minutes)");
    private readonly Option<string?> until = Flags.Text(
        "--until", "Show logs before a timestamp (e.g. \"2013-01-02T13:23:37Z\") or relative (e.g. \"42m\" for 42 minutes)");
    private readonly Option<string?> tail = Flags.Text("--tail", "Number of lines to show from the end of the logs", "string", "-n");
    private readonly Option<bool> timestamps = Flags.Switch("--timestamps", "Show timestamps", "-t");
    private readonly Option<bool> details = Flags.Switch("--details", "Show extra details provided to logs");

    internal IEnumerable<Option> All => [follow, since, until, tail, timestamps, details];

    /// <summary>Asks the daemon for timestamps even if the user does not.</summary>
    internal bool NeedsTimes { get; init; }

    internal bool Timestamps(Invocation call) => call.Get(timestamps);

    internal bool Follows(Invocation call) => call.Get(follow);

    internal string Path(Invocation call, string path, bool details)
    {
        var lines = call.Get(tail);
        if (lines is not (null or "all") && !ulong.TryParse(lines, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            throw new CommandException($"invalid value '{lines}' for --tail: it must be a whole number or 'all'");
        return EngineClient.Query(
            path,
            ("stdout", "1"),
            ("stderr", "1"),
            ("follow", call.Get(follow) ? "1" : null),
            ("since", TimeFlag.Unix(call.Get(since), call.Now)),
            ("until", TimeFlag.Unix(call.Get(until), call.Now)),
            ("tail", lines),
            ("timestamps", NeedsTimes || call.Get(timestamps) ? "1" : null),
            ("details", details || call.Get(this.details) ? "1" : null));
    }
}
